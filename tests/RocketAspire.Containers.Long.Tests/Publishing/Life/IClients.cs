namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>A producer and push consumers of one topic, which report to a <see cref="Ledger"/>.</summary>
internal interface IClients : IAsyncDisposable
{
    Task SendAsync();

    Task StartAsync(string group);

    Task StopAsync(string group);
}

using System.Collections.Concurrent;
using DotNetCore.CAP.Transport;

namespace RocketAspire.Cap;

internal sealed class RocketMQConsumerClientFactory(IServiceProvider services) : IConsumerClientFactory
{
    private readonly ConcurrentDictionary<RocketMQConsumerClient, bool> _clients = new();
    private readonly CancellationTokenSource _stop = new();

    public ICollection<RocketMQConsumerClient> All => _clients.Keys;

    /// <summary>Ends all clients and waits until CAP has disposed them. CAP doesn't wait for them itself.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_clients.Keys.Select(static client => client.Ended)).ConfigureAwait(false);
    }

    /// <summary>Connects nothing: CAP also creates clients that it uses only for their topics.</summary>
    public Task<IConsumerClient> CreateAsync(string groupName, byte groupConcurrent)
    {
        var client = new RocketMQConsumerClient(groupName, groupConcurrent, services, _stop.Token);
        _clients[client] = true;
        _ = client.Ended.ContinueWith(_ => _clients.TryRemove(client, out bool _), TaskScheduler.Default);
        return Task.FromResult<IConsumerClient>(client);
    }
}

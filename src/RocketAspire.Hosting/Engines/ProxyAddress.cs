using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Connections;

namespace RocketAspire.Hosting.Engines;

/// <summary>
/// Prints the proxy's address for clients of RocketMQ 5 when the proxy answers. With a port offset, users can't guess it.
/// </summary>
internal static class ProxyAddress
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public static void TellWhenReady(IDistributedApplicationBuilder app, IResource proxy, ProxyPlace place, Notices notices) =>
        app.Eventing.Subscribe<BeforeResourceStartedEvent>(proxy, (e, _) =>
        {
            var remotingPort = ProxyRemotingPort.Find(proxy)?.Port;
            HostTask.Start(e.Services, "the wait for the proxy", stopping => TellAsync(place, remotingPort, notices, stopping));
            return Task.CompletedTask;
        });

    private static async Task TellAsync(ProxyPlace place, int? remotingPort, Notices notices, CancellationToken stopping)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        limit.CancelAfter(StartLimit);
        try
        {
            while (!await ProxyClients.AnswersAsync(place.Host, place.Port, limit.Token).ConfigureAwait(false))
                await Task.Delay(Pause, limit.Token).ConfigureAwait(false);
            notices.SayOfPart("proxy for clients of RocketMQ 5: " + place.Address);
            if (remotingPort is { } port) notices.SayOfPart("proxy for remoting clients: " + new ProxyPlace(place.Host, port).Address);
        }
        catch (OperationCanceledException)
        {
            // The proxy's log gives the reason.
        }
    }
}

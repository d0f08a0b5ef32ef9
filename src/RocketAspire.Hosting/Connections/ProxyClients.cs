using System.Net.Sockets;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Production.Targets;

namespace RocketAspire.Hosting.Connections;

/// <summary>
/// A wait for a cluster includes its proxy. The proxy starts when the cluster is ready, and clients of RocketMQ 5 give up when they find
/// no proxy at their start.
/// </summary>
internal static class ProxyClients
{
    private const string Remedy = "name the cluster's own with WithExistingProxy";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>The AppHost starts no proxy for an existing cluster, so it refuses a setting that asks for one.</summary>
    /// <param name="isByCall">Whether <c>WithProxy</c> asks for it. That call may be meant for runs with the AppHost's own nodes.</param>
    public static IEnumerable<string> Problems(ExistingCluster existing, RocketMQSettings settings, bool isByCall)
    {
        if (settings.Containers.Proxy && existing.Proxy is null && !isByCall)
            yield return $"--proxy: the AppHost starts no proxy for an existing cluster; {Remedy}, or leave the setting out";
        if (settings.ProxyRemoting == true)
            yield return "--proxy-remoting: an existing cluster has its own proxy; give its remoting address as the name servers";
    }

    /// <summary>Services in other languages usually have a client of RocketMQ 5.</summary>
    public static void WarnOfMissingProxy(IDistributedApplicationBuilder app, RocketMQClusterResource cluster)
    {
        if (cluster.Existing is not { Proxy: null }) return;
        var others = ServiceConnections.ServicesOf(app, cluster).FindAll(static service => !ServiceConnections.IsDotnet(service));
        if (others.Count == 0) return;
        var names = string.Join(", ", others.Select(static service => service.Name));
        cluster.Notices.Warn($"{cluster.Name}: no proxy address for {names}; for a client of RocketMQ 5, {Remedy}");
    }

    /// <summary>Whether a proxy answers there. An open port is not enough: container engines open it early.</summary>
    public static async Task<bool> AnswersAsync(string host, int port, CancellationToken cancellationToken)
    {
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(host, port, cancellationToken).ConfigureAwait(false);
            var stream = client.GetStream();
            await stream.WriteAsync(ProxyProbe.Preface, cancellationToken).ConfigureAwait(false);
            return await stream.ReadAsync(new byte[1], cancellationToken).ConfigureAwait(false) == 1;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return false;
        }
    }

    /// <summary>Returns when the proxy answers, fails or times out. Some services need no proxy.</summary>
    public static async Task WaitAsync(
        RocketMQClusterResource cluster, ResourceNotificationService notifications, CancellationToken cancellationToken)
    {
        if (cluster.Proxy is not { } proxy || !ClusterBuilder.Of(cluster).HasInModel(proxy.Resource)) return;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        // Apache's proxy is a JVM, and starts as slowly as a node.
        limit.CancelAfter(ClusterBuilder.Of(cluster).ReadyLimit);
        try
        {
            while (
                !(notifications.TryGetCurrentState(proxy.Resource.Name, out var state) && state.Snapshot.HasEnded)
                && !(proxy.IsAllocated && await AnswersAsync(proxy.Host, proxy.Port, limit.Token).ConfigureAwait(false))
            )
            {
                await Task.Delay(Pause, limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The proxy's log gives the reason for the delay.
        }
    }
}

using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Liveness;

/// <summary>
/// Closes connections that died in silence, as they do when a NAT or a load balancer forgets them. A quiet connection gets a probe. When
/// a connection has answered nothing for the request timeout, a spare connection shows whether the connection or the node is at fault:
/// a slow node is slow on both, and keeps its connection.
/// </summary>
/// <remarks>
/// <para>
/// A timeout alone can't tell a dead connection from a slow node or a busy process, each closed connection makes the broker rebalance the
/// client's groups, and TCP keepalive ends at a load balancer. A consumer keeps its queues and their locks on the new connection.
/// </para>
/// <para>
/// The broker keeps its side of the old one for up to two minutes. Meanwhile tools can list the client twice, a member that stops stays in
/// its group, and some checks of transactions go there and are repeated later. Popped messages in transit come again after their invisible
/// time, or at once in ordered queues from RocketMQ 5.1.1 on.
/// </para>
/// </remarks>
internal sealed class ConnectionWatch(
    RemotingClient remoting, RocketMQClientOptions options, Func<RemotingCommand, RemotingCommand> inNamespace, ILogger logger)
    : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // Longer than a pop waits, so that an idle consumer's pops make probes unnecessary.
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // Probes end after this time without use, so that the idle timeout can close the connection.
    private static readonly TimeSpan Unused = TimeSpan.FromMinutes(2);

    // Orchestrators give a health check as little as one second.
    private static readonly TimeSpan HealthWait = TimeSpan.FromMilliseconds(300);

    private readonly ConcurrentDictionary<string, Node> _nodes = new(StringComparer.Ordinal);
    private readonly TimeProvider _time = options.Time;
    private readonly WakeableLoop _loop = new("checking connections", options.Time, logger);

    /// <summary>Raised with the address of a node that accepts connections and answers on none.</summary>
    public event Action<string>? NodeSilent;

    private TimeSpan Limit => options.RequestTimeout > Grace ? options.RequestTimeout : Grace;

    /// <summary>
    /// Probes a node, and returns why it doesn't answer, or null. Only the first call waits for a silent node; later ones return the
    /// result of the last probe.
    /// </summary>
    public async Task<string?> WhyUnreachableAsync(string address, CancellationToken cancellationToken)
    {
        var node = NodeOf(address);
        Task<string?> newest;
        Task<string?>? last;
        lock (node)
        {
            if (node.Reaching is not { IsCompleted: false }) (node.Reached, node.Reaching) = (node.Reaching, ReachAsync(address));
            (newest, last) = (node.Reaching, node.Reached);
        }

        try
        {
            return await newest.WaitAsync(last is null ? Timeout.InfiniteTimeSpan : HealthWait, _time, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return await last!.ConfigureAwait(false);
        }
    }

    public void Start() => _loop.Start(RoundAsync, Interval);

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private Node NodeOf(string address) => _nodes.GetOrAdd(address, static _ => new Node());

    private async Task<string?> ReachAsync(string address)
    {
        try
        {
            return await ProbeAsync(await remoting.ConnectAsync(address, Limit, CancellationToken.None).ConfigureAwait(false))
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is RemotingConnectException or ObjectDisposedException)
        {
            return e.Message;
        }
    }

    private Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        foreach (var (connection, wasUsed) in remoting.TakeUsage())
        {
            var node = NodeOf(connection.PeerAddress);
            if (wasUsed || (node.Probing.IsCompleted && connection.Busy > 0)) node.UsedAt = _time.GetTimestamp();
            if (!node.Comparing.IsCompleted || _time.GetElapsedTime(node.UsedAt) > Unused) continue;
            var silence = _time.GetElapsedTime(connection.LastHeard);
            if (connection.IsUnanswered && silence >= Limit)
            {
                var heard = connection.LastHeard;
                // The unanswered call may have been a slow one, so both connections get the same request.
                node.Probing = ProbeAsync(connection);
                node.Comparing = CompareAsync(connection, heard, cancellationToken);
            }
            else if (silence >= Quiet && node.Probing.IsCompleted)
            {
                node.Probing = ProbeAsync(connection);
            }
        }

        return Task.FromResult(Interval);
    }

    private async Task CompareAsync(RemotingConnection connection, long heard, CancellationToken cancellationToken)
    {
        var (address, began) = (connection.PeerAddress, _time.GetTimestamp());
        try
        {
            if (await IsSilentOnSpareAsync(address).ConfigureAwait(false))
            {
                if (connection.LastHeard == heard) NodeSilent?.Invoke(address);
                return;
            }

            // The slower the node or this process was with the spare connection, the more time the old one gets.
            await Task.Delay(Grace + _time.GetElapsedTime(began), _time, cancellationToken).ConfigureAwait(false);
            if (!connection.IsOpen || connection.HasUnreadData || connection.LastHeard != heard) return;
            var silenceMs = (long)_time.GetElapsedTime(heard).TotalMilliseconds;
            connection.Close($"nothing has arrived for {silenceMs} ms", null);
            Log.ConnectionDead(logger, address, silenceMs);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The client is being disposed.
        }
    }

    /// <summary>False also when the node takes no connection: sends then fail at once, instead of vanishing in the old one.</summary>
    private async Task<bool> IsSilentOnSpareAsync(string address)
    {
        RemotingConnection? spare = null;
        try
        {
            spare = await remoting.OpenSpareAsync(address).ConfigureAwait(false);
            return await ProbeAsync(spare).ConfigureAwait(false) is not null && spare.IsOpen;
        }
        catch (RemotingConnectException)
        {
            return false;
        }
        finally
        {
            spare?.Close();
        }
    }

    /// <summary>Returns why no answer came, or null. A refusal is an answer too.</summary>
    /// <remarks>
    /// An empty check of a client's settings needs no permission and changes nothing. Older name servers don't answer unknown requests, so
    /// a name server's address gets a route query, until the answer shows a newer release or a proxy that checks permissions.
    /// </remarks>
    private async Task<string?> ProbeAsync(RemotingConnection connection)
    {
        var node = NodeOf(connection.PeerAddress);
        var request = !node.AnswersAnyRequest && options.NameServers.Contains(connection.PeerAddress)
            ? RouteCache.RouteRequest(TopicNames.SystemDefault)
            : RemotingCommand.CreateRequest(RequestCode.CheckClientConfig, body: "{}"u8.ToArray());
        try
        {
            var answer = await connection.InvokeAsync(inNamespace(request), Limit, CancellationToken.None).ConfigureAwait(false);
            node.AnswersAnyRequest |= answer.Version >= RocketMQVersion.V5_0_0 || RefusedCodes.AreAboutAccount(answer.Code, answer.Remark);
            return null;
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            // Another node may take over the address.
            node.AnswersAnyRequest = false;
            return e.Message;
        }
    }

    private sealed class Node
    {
        public long UsedAt { get; set; }

        public bool AnswersAnyRequest { get; set; }

        public Task Probing { get; set; } = Task.CompletedTask;

        public Task Comparing { get; set; } = Task.CompletedTask;

        /// <summary>The newest probe for a health check.</summary>
        public Task<string?>? Reaching { get; set; }

        /// <summary>The completed probe before <see cref="Reaching"/>.</summary>
        public Task<string?>? Reached { get; set; }
    }
}

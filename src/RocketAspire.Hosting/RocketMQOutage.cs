using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting;

/// <summary>How a master or leader fails in a <see cref="RocketMQOutage"/>.</summary>
public enum OutageKind
{
    /// <summary>Its process ends, as in a crash. Clients lose their connections at once.</summary>
    Kill,

    /// <summary>Its process freezes, as when its machine hangs. Requests time out, and it may store their messages when it wakes.</summary>
    Silence,
}

/// <summary>
/// Keeps broker groups without a master or leader until it ends. Get one with
/// <see cref="RocketMQClusterHandle.StartOutageAsync(string?, OutageKind, CancellationToken)"/>.
/// </summary>
public sealed class RocketMQOutage : IAsyncDisposable
{
    private readonly RocketMQClusterHandle _cluster;
    private readonly IReadOnlyList<string> _names;
    private readonly CancellationToken _stopping;
    private readonly Lazy<Task> _end;
    private GroupOutage[] _groups = [];

    private RocketMQOutage(RocketMQClusterHandle cluster, IReadOnlyList<string> names, CancellationToken stopping)
    {
        (_cluster, _names, _stopping) = (cluster, names, stopping);
        _end = new(EndOnceAsync);
    }

    /// <summary>The masters or leaders that the outage has killed or silenced, one for each of its groups.</summary>
    public IReadOnlyList<RocketMQNodeHandle> Leaders => [.. _groups.Select(static group => group.Leader)];

    private HashSet<string> Held => _cluster.Resource.GroupsInOutage;

    /// <summary>
    /// Ends the outage, and waits until each of its groups accepts messages. A master returns with its data. In a group that elects its
    /// leader, another node takes over first, and the former leader returns as a follower. A second call has the result of the first.
    /// </summary>
    /// <param name="cancellationToken">Cancels only the wait. The nodes still return.</param>
    /// <exception cref="InvalidOperationException">A node can't return, or the test has stopped one that sends need.</exception>
    /// <exception cref="TimeoutException">A step took longer than <see cref="RocketMQClusterHandle.WaitTimeout"/>.</exception>
    public async Task EndAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            await _end.Value.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            var problems = ClusterReadiness.Of(_cluster.Resource).ProblemsOf(_cluster.Resource.Nodes) ?? "the nodes are well";
            throw new TaskCanceledException($"cancelled while waiting for the outage to end: {problems}", null, cancellationToken);
        }
    }

    /// <summary>
    /// Ends the outage like <see cref="EndAsync"/>. A failure only goes to the cluster's time line, because an exception would hide the
    /// test's own.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (!_stopping.IsCancellationRequested) await _end.Value.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    internal static async Task<RocketMQOutage> StartAsync(
        RocketMQClusterHandle cluster, IReadOnlyList<string> names, OutageKind kind, CancellationToken stopping, CancellationToken token)
    {
        var outage = new RocketMQOutage(cluster, names, stopping);
        outage.Claim();
        try
        {
            var leaders = await Task.WhenAll(names.Select(name => cluster.GetLeaderAsync(name, token))).ConfigureAwait(false);
            token.ThrowIfCancellationRequested();
            outage._groups = [.. names.Zip(leaders, (name, leader) => new GroupOutage(cluster, name, leader, stopping))];
            outage.Say("began");
            await Task.WhenAll(outage._groups.Select(group => group.StartAsync(kind))).ConfigureAwait(false);
            return outage;
        }
        catch
        {
            await outage.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private void Claim()
    {
        lock (Held)
        {
            if (_names.FirstOrDefault(Held.Contains) is { } group)
                throw new InvalidOperationException($"{group} is already in an outage; end that one first");
            Held.UnionWith(_names);
        }
    }

    private async Task EndOnceAsync()
    {
        try
        {
            await Task.WhenAll(_groups.Select(static group => group.EndAsync())).ConfigureAwait(false);
            if (_groups.Length > 0) Say("ended");
        }
        catch (Exception e) when (!_stopping.IsCancellationRequested)
        {
            Say("failed to end", $": {e.Message.ReplaceLineEndings("\n").Split('\n')[0]}");
            throw;
        }
        finally
        {
            lock (Held) Held.ExceptWith(_names);
        }
    }

    private void Say(string what, string cause = "") => _cluster.Resource.Notices.SayInTimeline(
        FormattableString.Invariant($"the outage of {string.Join(", ", _names)} {what} at {DateTimeOffset.Now:HH:mm:ss}{cause}"));
}

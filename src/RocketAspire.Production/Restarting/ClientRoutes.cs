using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Restarting;

/// <summary>Keeps a group in each client's routes that acknowledges messages, while a rolling restart pauses one after the other.</summary>
/// <remarks>Closing and reopening can be repeated, so a node that misses a request only causes another look.</remarks>
internal sealed class ClientRoutes(RoutePolls polls, bool closesTopics, LimitedWait wait, TimeProvider time, Action<string> say)
{
    /// <summary>The groups whose masters have shown no closed topic since this run last closed one.</summary>
    private readonly HashSet<string> _open = [];
    private bool _isClosingComplete;
    private bool _hasAdvised;
    private bool _hasReadPermissions;

    /// <summary>How long the next stop has waited for route polls.</summary>
    private TimeSpan _paused;

    /// <summary>The group whose topics this run has closed, or has begun to close.</summary>
    public string? ClosedGroup { get; private set; }

    /// <summary>The reopened topics that a follower still has as closed, with the next step.</summary>
    public List<string> Unrepaired { get; } = [];

    /// <summary>Notes that clients may have lost a node's group, or with a name server any group.</summary>
    public void NoteRestart(RecordedNode node)
    {
        polls.Forget(node.Group);
        _paused = TimeSpan.Zero;
    }

    /// <summary>Waits for the time that <see cref="PrepareAsync"/> has returned.</summary>
    /// <exception cref="ToolException">The routes keep changing.</exception>
    public async Task AwaitPollsAsync(string next, TimeSpan remaining, CancellationToken token)
    {
        if (_paused > wait.Limit + polls.Wait)
            throw new ToolException(ToolExit.Failed, $"the masters have kept changing for {_paused.TotalSeconds:0} s");
        // A timer may end a moment early, which would cost another look.
        var pause = TimeSpan.FromSeconds(Math.Ceiling(remaining.TotalSeconds));
        say($"waiting {pause.TotalSeconds} s before {next} stops, until all clients have polled their routes");
        await Task.Delay(pause, time, token);
        _paused += pause;
    }

    /// <summary>Reopens the topics that this or an earlier run has closed, on each group that has a master.</summary>
    /// <param name="except">A group that goes on restarting.</param>
    /// <returns>Null when each of these masters has answered; otherwise the first failure.</returns>
    public async Task<string?> WhyNotReopenedAsync(RunningCluster cluster, string? except, CancellationToken token)
    {
        string? why = null;
        foreach (var group in cluster.ReplicaGroups.Where(one => !_open.Contains(one.Name) && one.Name != except))
        {
            var failure = await FailureText.WhyFailedAsync(() => ReopenAsync(cluster, group, token));
            why ??= failure;
        }

        return why;
    }

    /// <summary>Sets the routes for the stop of a node.</summary>
    /// <param name="next">Null when all nodes have restarted.</param>
    /// <returns>The reason for another look; otherwise how long the clients still need to learn the routes.</returns>
    public async Task<(string? WhyNot, TimeSpan Remaining)> PrepareAsync(RunningCluster cluster, RunningNode? next, CancellationToken token)
    {
        var staysClosed = next?.Node.Group == ClosedGroup ? ClosedGroup : null;
        var notReopened = await WhyNotReopenedAsync(cluster, staysClosed, token);
        if (notReopened is not null) return (notReopened, TimeSpan.Zero);
        foreach (var one in cluster.Groups) polls.See(one.Key, cluster.ReplicasOf(one.Key)?.Leader.Registered);
        if (next is not null && !_hasReadPermissions) await NameUnwritableGroupsAsync(cluster, token);

        var group = next?.Node.Group is { } name ? cluster.ReplicasOf(name) : null;
        if (group is null || !GroupPause.IsCausedBy(next!.Name, group)) return (null, TimeSpan.Zero);
        if (!closesTopics && !_hasAdvised && cluster.Groups.Count() > 1)
        {
            say("producers keep sending to a group while it restarts, and some sends can fail; --close-topics avoids that, but moves "
                + "sharding keys");
            _hasAdvised = true;
        }

        var isClosed = ClosedGroup == group.Name && _isClosingComplete;
        string? failure = null;
        if (closesTopics && !isClosed) failure = await FailureText.WhyFailedAsync(() => CloseAsync(cluster, group, token));
        return (failure, polls.RemainingFor(group.Name));
    }

    private static bool IsWritableByItself(ReplicaNode master) =>
        (master.Node.Settings.Get(BrokerConf.BrokerPermission) & PermName.Write) != 0;

    private static async Task<bool> IsKnownAsUnwritableAsync(OperationContext call, ReplicaGroup group)
    {
        try
        {
            return await BrokerOps.IsWritableAsync(call, new("", group.Name, 0, group.Leader.Address)) == false;
        }
        catch (Exception e) when (FailureText.Of(e) is not null)
        {
            return false;
        }
    }

    /// <summary>Only the name servers know of <c>broker writable off</c>, and a registration after a restart replaces it.</summary>
    private async Task NameUnwritableGroupsAsync(RunningCluster cluster, CancellationToken token)
    {
        _hasReadPermissions = true;
        foreach (var group in cluster.ReplicaGroups.Where(static one => IsWritableByItself(one.Leader)))
        {
            if (!await IsKnownAsUnwritableAsync(cluster.Context(token), group)) continue;
            say($"producers return to {group.Name} when its master or a name server restarts, which ends \"broker writable off\"; only "
                + "rocketmq broker drain lasts");
        }
    }

    private async Task ReopenAsync(RunningCluster cluster, ReplicaGroup group, CancellationToken token)
    {
        var notCopied = await new ClosedTopics(cluster, group, wait, say, token).ReopenAsync();
        if (notCopied is not null)
        {
            Unrepaired.Add($"an election in {group.Name} could close its topics again: {notCopied}; rocketmq verify names the cause");
            say(Unrepaired[^1]);
        }

        polls.Forget(group.Name);
        _open.Add(group.Name);
        if (group.Name == ClosedGroup) ClosedGroup = null;
    }

    private async Task CloseAsync(RunningCluster cluster, ReplicaGroup group, CancellationToken token)
    {
        // A failure half way leaves closed topics too.
        ClosedGroup = group.Name;
        _isClosingComplete = false;
        _open.Remove(group.Name);
        var hasClosedTopics = await new ClosedTopics(cluster, group, wait, say, token).CloseAsync();
        if (hasClosedTopics) polls.NoteClosing(group.Name);
        _isClosingComplete = true;
    }
}

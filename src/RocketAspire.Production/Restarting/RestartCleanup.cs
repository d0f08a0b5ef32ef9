using RocketAspire.Client;
using RocketAspire.Clusters.Waits;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Restarting;

/// <summary>Leaves the cluster usable when a rolling restart or a drill fails or is interrupted. Only a second signal ends it.</summary>
internal sealed class RestartCleanup(
    Deployment deployment, RocketMQClientOptions options, ClientRoutes routes, BrokerStop stop, LimitedWait wait, Action<string> say)
{
    /// <summary>After a failure the time limit has passed once already.</summary>
    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(30);

    /// <param name="restarting">The node that may have stopped and not started again.</param>
    public async Task RunAsync(RecordedNode? restarting, bool isInterrupted)
    {
        if (isInterrupted && (restarting is not null || routes.ClosedGroup is not null))
            say("interrupted; the command first leaves the cluster usable, unless you interrupt it again");
        if (isInterrupted && restarting is not null)
        {
            // The same signal has ended the program that was restarting the node.
            var notStarted = await wait.TryAsync(() => deployment.WhyNotStartedAsync(restarting, default), restarting.Name, default);
            if (notStarted is not null) say($"{restarting.Name} may be stopped, and the next restart starts it: {notStarted}");
        }
        else if (restarting is not null)
        {
            say($"if {restarting.Name} has stopped, the next restart starts it");
        }

        var limited = isInterrupted ? wait : wait.AtMost(AfterFailure);
        await stop.FinishAsync(limited);
        if (routes.ClosedGroup is not { } group) return;
        var why = await limited.TryAsync(() => ReopenAsync(group), group, default);
        if (why is not null) say($"topics of {group} stay closed, and the next restart reopens them: {why}");
    }

    /// <returns>Null when the group is open again; otherwise the reason.</returns>
    private async Task<string?> ReopenAsync(string group)
    {
        await using var cluster = await RunningCluster.LookAsync(deployment, options, default);
        var why = await routes.WhyNotReopenedAsync(cluster, except: null, default);
        if (routes.ClosedGroup is null) return null;
        return why ?? $"{group} has no master";
    }
}

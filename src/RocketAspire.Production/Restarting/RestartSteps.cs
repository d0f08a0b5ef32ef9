using RocketAspire.Client;
using RocketAspire.Clusters.Waits;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Restarting;

/// <summary>What a rolling restart, a recovery and a drill do around the stop of a node, so that clients can do without it.</summary>
internal sealed class RestartSteps
{
    /// <summary>After a failure the time limit has passed once already.</summary>
    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(30);

    private readonly Deployment _deployment;
    private readonly RocketMQClientOptions _options;
    private readonly Action<string> _say;

    public RestartSteps(
        Deployment deployment, RocketMQClientOptions options, RestartSettings settings, Action<string> say, bool isDrill = false)
    {
        (_deployment, _options, _say) = (deployment, options, say);
        Wait = new(settings.Limit, options.Time, say);
        Polls = new(settings.RoutePoll, options.Time);
        Routes = new(Polls, settings.ClosesTopics, Wait, options.Time, say);
        Stop = new(deployment, Polls, Wait, say) { IsDrill = isDrill };
    }

    public LimitedWait Wait { get; }

    public RoutePolls Polls { get; }

    public ClientRoutes Routes { get; }

    public BrokerStop Stop { get; }

    /// <summary>What the stops and the reopened topics have left wrong, each with its next step.</summary>
    public IEnumerable<string> Unrepaired => Stop.Unrepaired.Concat(Routes.Unrepaired);

    /// <summary>Leaves the cluster usable when the command fails or is interrupted. Only a second signal ends it.</summary>
    /// <param name="restarting">The node that may have stopped and not started again.</param>
    public async Task CleanUpAsync(RecordedNode? restarting, bool isInterrupted)
    {
        if (isInterrupted && (restarting is not null || Routes.ClosedGroup is not null))
            _say("interrupted; the command first leaves the cluster usable, unless you interrupt it again");
        if (isInterrupted && restarting is not null)
        {
            // The same signal has ended the program that was restarting the node.
            var notStarted = await Wait.TryAsync(() => _deployment.WhyNotStartedAsync(restarting, default), restarting.Name, default);
            if (notStarted is not null) _say($"{restarting.Name} may be stopped, and the next restart starts it: {notStarted}");
        }
        else if (restarting is not null)
        {
            _say($"if {restarting.Name} has stopped, the next restart starts it");
        }

        var limited = isInterrupted ? Wait : Wait.AtMost(AfterFailure);
        await Stop.FinishAsync(limited);
        if (Routes.ClosedGroup is not { } group) return;
        var why = await limited.TryAsync(() => ReopenAsync(group), group, default);
        if (why is not null) _say($"topics of {group} stay closed, and the next restart reopens them: {why}");
    }

    /// <returns>Null when the group is open again; otherwise the reason.</returns>
    private async Task<string?> ReopenAsync(string group)
    {
        await using var cluster = await RunningCluster.LookAsync(_deployment, _options, default);
        var why = await Routes.WhyNotReopenedAsync(cluster, except: null, default);
        if (Routes.ClosedGroup is null) return null;
        return why ?? $"{group} has no master";
    }
}

using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Production.Stores;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Restarting;

/// <summary>Looks at the store of a master before a restart starts it, because the start scripts of 0.4.0 and earlier don't.</summary>
internal static class EmptyMasters
{
    /// <exception cref="ToolException">A master that doesn't answer has no log, and a slave of Apache has one.</exception>
    public static async Task DemandNoneAsync(Deployment deployment, RunningCluster cluster, Action<string> say, CancellationToken token)
    {
        foreach (var group in cluster.Groups)
        {
            var master = group.FirstOrDefault(static one => one is { Failure: not null, Node.Broker.IsMaster: true });
            var slave = group.FirstOrDefault(static one => one.Runtime.LogEnd > 0 && !one.Runtime.DeclaresCapabilities);
            if (master is null || slave is null) continue;
            if (!await IsEmptyAsync(deployment, master.Node, say, token)) continue;
            throw new ToolException(ToolExit.Failed, $"{master.Name} has an empty store, and its slave {slave.Name} has messages that a "
                + $"start would lose; run {deployment.Command("recover")} {master.Name}");
        }
    }

    /// <summary>A rule of sudo may allow only the scripts that a restart needs.</summary>
    private static async Task<bool> IsEmptyAsync(Deployment deployment, RecordedNode master, Action<string> say, CancellationToken token)
    {
        try
        {
            var state = await NodeStore.Of(deployment, master, isRunning: false, token).InspectAsync();
            return state.Log.Count == 0 && state.Queues.Count == 0;
        }
        catch (ToolException e)
        {
            say($"only its start script checks that {master.Name} still has its store: {e.Message}");
            return false;
        }
    }
}

using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Running;

namespace RocketAspire.Production.Restarting;

/// <summary>Asks of the replica that a user wants to elect what a restart asks of its <see cref="Successors"/>.</summary>
internal static class SuccessorCheck
{
    private static readonly TimeSpan ForTimers = TimeSpan.FromSeconds(30);

    /// <summary>An election also replaces a master that hangs, so only the replica must answer.</summary>
    /// <exception cref="ToolException">The replica lacks messages or accounts of its master, or doesn't read its timers.</exception>
    public static async Task DemandAsync(OperationContext call, GroupReplicas group, ReplicaIdentity next)
    {
        if (string.IsNullOrEmpty(group.MasterAddress)) return;
        var master = await NodeAnswer.OfAsync(ReadAsync(call, group.MasterBrokerId, group.MasterAddress));
        if (master.Value is not { } leader)
        {
            NoteUncompared(call, next, master.WhyNot);
            return;
        }

        var replica = await ReadAsync(call, next.BrokerId, next.Address);
        var successors = await Successors.OfAsync(new(leader, [replica], IsComplete: false), call.Connection, call.Token);
        if (successors.WhyNotAll is { } lacking) throw Refusal($"{lacking}; {successors.Advice}");
        if (successors.WhyUnknown is { } unknown)
        {
            await DemandOwnQueuesAsync(call, replica);
            NoteUncompared(call, next, unknown);
        }

        // A replica reads no further than its master, and repeats only the timers that its master has read.
        var isBehindMaster = replica.Runtime.UnreadTimers > (leader.Runtime.UnreadTimers ?? 0);
        var wait = new LimitedWait(ForTimers, call.Connection.Options.Time);
        if (isBehindMaster) await new TimerCatchUp(call.Connection, wait, call.Token).AwaitAsync([replica]);
    }

    private static async Task DemandOwnQueuesAsync(OperationContext call, ReplicaNode replica)
    {
        var alone = await PartialCopies.OfAsync([new(replica, [], IsComplete: false)], call.Connection, call.Token);
        if ((alone.Of(replica)?.Message ?? alone.WhyUnknown) is { } why) throw Refusal(why);
    }

    private static void NoteUncompared(OperationContext call, ReplicaIdentity next, string? why) =>
        call.Note($"replica {next.BrokerId} wasn't compared with its master: {why}");

    private static Task<ReplicaNode> ReadAsync(OperationContext call, long? id, string address) =>
        ReplicaNode.ReadAsync($"replica {id}", address, call.Connection, call.Token);

    private static ToolException Refusal(string why) => new(ToolExit.Failed, "the master stays, because " + why);
}

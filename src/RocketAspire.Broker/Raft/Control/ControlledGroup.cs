using System.Globalization;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Raft.Control;

/// <summary>
/// A group in controller mode, as its master sees it. The nodes elect the master themselves. Controllers only query the group's status and
/// request a change of master.
/// </summary>
internal sealed class ControlledGroup(RaftReplication raft, RaftGroupOptions options, BrokerAddress address, TimeProvider time)
{
    // Less than the three seconds that mqadmin waits for a controller.
    private static readonly TimeSpan HandOverLimit = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(10);

    /// <summary>This node's broker id as a follower. It identifies the node also while it is master.</summary>
    private long SelfId => options.Self.FollowerBrokerId;

    public IReadOnlyList<IRequestProcessor> Processors =>
    [
        Processor.Of(RequestCode.ControllerGetSyncStateData, GetReplicasAsync),
        Processor.Of(RequestCode.ControllerElectMaster, ElectAsync),
    ];

    /// <summary>CONTROLLER_GET_SYNC_STATE_DATA (1006), forwarded by a controller: the master reports its group's replicas.</summary>
    private async ValueTask<RemotingCommand?> GetReplicasAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken) =>
        await DescribeAsync(cancellationToken).ConfigureAwait(false) is { } replicas
            ? request.CreateResponse(
                ResponseCode.Success,
                body: new BrokerReplicasInfo(new(StringComparer.Ordinal) { [address.BrokerName] = replicas }).Encode()
            )
            : request.CreateResponse(ResponseCode.ControllerNotLeader, $"this broker isn't the master of {address.BrokerName}");

    /// <summary>
    /// CONTROLLER_ELECT_MASTER (1002), which a controller passes on: the master hands its lead to the node that is named.
    /// </summary>
    private async ValueTask<RemotingCommand?> ElectAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        var name = address.BrokerName;
        if (!raft.LeadsNow) return request.CreateResponse(ResponseCode.ControllerNotLeader, $"this broker isn't the master of {name}");
        var id = request.ExtFields.GetInt64("brokerId", -1);
        var wanted = "broker " + id.ToString(CultureInfo.InvariantCulture);
        if (options.Peers.FirstOrDefault(peer => peer.FollowerBrokerId == id) is not { } next)
            return Failed(request, $"{name} has no {wanted}");
        if (id == SelfId)
            return request.CreateResponse(ResponseCode.ControllerMasterStillExist, $"{wanted} is the master of {name} already");
        if (await HandOverAsync(next, cancellationToken).ConfigureAwait(false) is not { } term)
            return Failed(request, $"{wanted} didn't take over {name}: it is away, or lacks too much of the log");
        var answer = request.CreateResponse(ResponseCode.Success);
        answer.ExtFields.Add("masterBrokerId", id);
        answer.ExtFields.Add("masterEpoch", term);
        answer.ExtFields.Add("syncStateSetEpoch", term);
        return answer;
    }

    private static RemotingCommand Failed(RemotingCommand request, string why) =>
        request.CreateResponse(ResponseCode.ControllerElectMasterFailed, why);

    /// <summary>The copies as the master sees them; null when this node doesn't lead.</summary>
    /// <remarks>
    /// Other nodes are listed with their peer addresses, the only ones that the master knows. The in-sync set has no epoch of its own, so
    /// it uses the term.
    /// </remarks>
    private async Task<GroupReplicas?> DescribeAsync(CancellationToken cancellationToken)
    {
        var epoch = raft.ServingTerm;
        if (!raft.LeadsNow || epoch == 0) return null;
        var copies = await raft.CopiesAsync().WaitAsync(AnswerLimit, time, cancellationToken).ConfigureAwait(false);
        var (inSync, others) = (new List<ReplicaIdentity>(), new List<ReplicaIdentity>());
        foreach (var copy in copies)
        {
            var peer = options.Peers.First(peer => peer.Id == copy.Id);
            var place = copy.Id == options.SelfId ? address.Text : peer.Address;
            (copy.IsInSync ? inSync : others).Add(new(address.BrokerName, peer.FollowerBrokerId, place, copy.IsAlive));
        }

        return new GroupReplicas
        {
            MasterBrokerId = SelfId,
            MasterAddress = address.Text,
            MasterEpoch = epoch,
            SyncStateSetEpoch = epoch,
            InSync = inSync,
            NotInSync = others,
        };
    }

    /// <returns>The new master's term; null when it didn't take over in time.</returns>
    private async Task<int?> HandOverAsync(RaftPeer to, CancellationToken cancellationToken)
    {
        raft.TransferLeadership(to.Id);
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < HandOverLimit)
        {
            if (raft.Status is { } status && status.LeaderId == to.Id) return status.Term;
            await Task.Delay(BetweenLooks, time, cancellationToken).ConfigureAwait(false);
        }

        return null;
    }
}

using RocketAspire.Broker.Settings;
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

    public BrokerAddress Address => address;

    public bool IsMaster => raft.LeadsNow;

    /// <summary>This node's broker id as a follower. It identifies the node also while it is master.</summary>
    public long SelfId => options.Self.FollowerBrokerId;

    public IReadOnlyList<IRequestProcessor> Processors =>
        [new ControllerGetSyncStateDataProcessor(this), new ControllerElectMasterProcessor(this)];

    /// <summary>The copies as the master sees them; null when this node doesn't lead.</summary>
    /// <remarks>
    /// Other nodes are listed with their peer addresses, the only ones that the master knows. The in-sync set has no epoch of its own, so
    /// it uses the term.
    /// </remarks>
    public async Task<GroupReplicas?> DescribeAsync(CancellationToken cancellationToken)
    {
        var epoch = raft.ServingTerm;
        if (!IsMaster || epoch == 0) return null;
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
    public async Task<int?> HandOverAsync(RaftPeer to, CancellationToken cancellationToken)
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

    public RaftPeer? Find(long brokerId) => options.Peers.FirstOrDefault(peer => peer.FollowerBrokerId == brokerId);
}

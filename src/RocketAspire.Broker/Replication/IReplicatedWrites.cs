using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

/// <summary>What writers need from replication: whether this node accepts writes, and when enough replicas hold them.</summary>
internal interface IReplicatedWrites
{
    /// <summary>
    /// Whether an acknowledgement includes the disks of a majority, so that writers need not wait for this node's own flush.
    /// </summary>
    bool CoversDisk { get; }

    /// <summary>The failure of a write that must succeed before this node replicates again, such as its vote; otherwise null.</summary>
    IOException? BlockingFailure => null;

    /// <summary>True on a slave, whose role lasts until it stops. Nothing needs to ask <see cref="AcceptsWrites"/> again there.</summary>
    internal bool NeverAcceptsWrites => false;

    /// <summary>
    /// False on a slave, and on a master that may lack bytes which its slave confirmed: until it has copied them back,
    /// nothing may be written. A send is then answered with code 14 and the reason.
    /// </summary>
    bool AcceptsWrites(out string reason);

    /// <summary>
    /// Waits until enough other nodes hold what was appended. Of masters only SYNC_MASTER waits; a leader always does.
    /// Cancelling ends the waiting, never the replication.
    /// </summary>
    /// <param name="onlyAnswers">
    /// The caller then only answers a request and never blocks, so it continues on the thread that learns the outcome. Others continue on
    /// the thread pool.
    /// </param>
    ValueTask<ReplicationAck> WaitReplicatedAsync(AppendResult appended, CancellationToken cancellationToken, bool onlyAnswers = false);

    /// <summary>An append that came from a client failed: a leader whose disk fails lets another one lead.</summary>
    void OnAppendFailed(AppendStatus status)
    {
    }
}

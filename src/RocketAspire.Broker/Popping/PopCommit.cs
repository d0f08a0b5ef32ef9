using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Tables;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>
/// Holds an answer back until a majority of a Raft group has the check points and acknowledgements behind it. The next leader would
/// otherwise hand the same messages out again at once.
/// </summary>
internal sealed class PopCommit(IReplicatedWrites writes)
{
    /// <summary>Null when the answer may leave, else the refusal. Outside of Raft groups it may leave at once.</summary>
    /// <param name="written">The last record that belongs to the answer; null when there is none.</param>
    public async ValueTask<Refusal?> WaitAsync(AppendResult? written, CancellationToken cancellationToken)
    {
        if (!writes.CoversDisk || written is not { } last) return null;
        return await writes.WaitReplicatedAsync(last, cancellationToken).ConfigureAwait(false) == ReplicationAck.Ok
            ? null
            : new(ResponseCode.ServiceNotAvailable, "service not available now: no majority of this broker's group answered in time");
    }
}

using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;

namespace RocketAspire.Broker.Popping;

/// <summary>
/// The offsets that consumers and tools learn. A release's offset passes a message when it is popped. The stored one still waits until the
/// message is finished, so that a lost end of the log loses no message.
/// </summary>
/// <remarks>
/// A slave reports the stored offset. Only the deletion of the topic or the group forgets invisible messages under such a release.
/// </remarks>
internal sealed class ReportedOffsets(ConsumerOffsetTable offsets, PopLedger ledger, PopReadiness readiness, ReleaseRules rules)
{
    /// <inheritdoc cref="PulledOffsets.Query"/>
    public long Pulled(string group, string topic, int queueId) => offsets.Pulled.Query(group, topic, queueId);

    /// <inheritdoc cref="ConsumerOffsetTable.Query"/>
    public long Query(string group, string topic, int queueId)
    {
        if (!rules.OffsetsIgnoreInvisibleMessages) return offsets.Query(group, topic, queueId);
        readiness.Load();
        return ledger.PoppedUpTo(group, topic, queueId);
    }
}

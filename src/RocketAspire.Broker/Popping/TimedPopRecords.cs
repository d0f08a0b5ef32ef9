using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Timers;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Popping;

/// <summary>
/// Gives the ledger the check points and acknowledgements of Apache's broker, which wait as timed messages until the invisible time ends.
/// </summary>
/// <remarks>
/// <para>
/// The ledger reads the revive topic only when it loads, so it would miss a record that the timer appended there.
/// </para>
/// <para>
/// The ledger records them without moving the group. Until then it ignores an acknowledgement with Apache's receipt, so that message
/// returns.
/// </para>
/// </remarks>
internal sealed class TimedPopRecords(PopLedger ledger, PopReadiness readiness, DeletedTopics deleted, TimeProvider time, ILogger logger)
    : ITimedReceiver
{
    // The acknowledgements of a check point are due one second after it, also when both are overdue.
    private const long AckWaitMs = TimerProperties.PrecisionMs;

    public string Topic => ledger.ReviveTopic;

    public bool TryTake(MessageRecord waiting)
    {
        if (readiness.WhyNotReady() is not null) return false;
        try
        {
            if (MessageProperties.Get(waiting.Properties.Span, MessageProperties.Tags) == PopCheckPointBody.Tag)
                return TryAdopt(PopCheckPointBody.Decode(waiting.Body.Span), waiting.PhysicalOffset);
            var ack = PopAckBody.Decode(waiting.Body.Span);
            return ledger.TryFinish(new CheckPointKey(ack.Topic, ack.Group, ack.QueueId, ack.StartOffset, ack.PopTime), ack.AckOffsets);
        }
        catch (FastJsonException e)
        {
            Log.PopRecordUnreadable(logger, waiting.PhysicalOffset, e.Message);
            return true;
        }
    }

    private bool TryAdopt(PopCheckPointBody checkPoint, long physicalOffset)
    {
        if (deleted.WasDeletedAfter(checkPoint.Topic, physicalOffset)) return true;
        var leastInvisibleTime = time.GetUtcNow().ToUnixTimeMilliseconds() + AckWaitMs - checkPoint.PopTime;
        return ledger.TryAdopt(checkPoint with { InvisibleTime = Math.Max(checkPoint.InvisibleTime, leastInvisibleTime) });
    }
}

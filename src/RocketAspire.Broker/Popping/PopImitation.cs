using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>Applies the rules of <c>behaveLike</c> under which a group that pops fails without an error, and logs why.</summary>
internal sealed class PopImitation(ReleaseRules rules, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly LogInterval _resets = new(time, Interval);
    private readonly LogInterval _drops = new(time, Interval);
    private readonly LogInterval _answers = new(time, Interval);

    /// <summary>Whether the queue's invisible messages still return after its offset was set. The queue's gate is held.</summary>
    /// <param name="offset">Negative: the topic or the group was deleted.</param>
    public bool KeepsInvisible(PopQueue queue, long offset)
    {
        if (!rules.OffsetsIgnoreInvisibleMessages || offset < 0) return false;
        if (queue.InFlight is > 0 and var count && _resets.TryBegin(out _))
            ReleaseLog.InvisibleAfterReset(logger, queue.Group, queue.Topic, queue.QueueId, offset, count);
        return true;
    }

    /// <summary>What a pop takes from one of its group's retry topics; null: everything.</summary>
    /// <param name="subscription">The pop's filter for its normal topic.</param>
    /// <param name="own">Leaves out the retries of other groups.</param>
    public IQueueFilter? FilterOfRetries(PopMessageRequestHeader header, IQueueFilter? subscription, IQueueFilter? own) =>
        rules.FiltersPoppedRetries && subscription is not null ? new SubscribedRetries(this, header, subscription, own) : own;

    public void CheckSize(PopMessageRequestHeader header, PopBatch batch)
    {
        if (batch.Bytes > RemotingFrame.MaxLength && !rules.LimitsBytesOfPop && _answers.TryBegin(out _))
            ReleaseLog.LargePopAnswer(logger, header.ConsumerGroup, header.Topic, batch.Bytes);
    }

    private void Dropped(PopMessageRequestHeader header)
    {
        if (_drops.TryBegin(out _)) ReleaseLog.RetryFilteredOut(logger, header.ConsumerGroup, header.Topic, header.Exp);
    }

    private sealed class SubscribedRetries(PopImitation owner, PopMessageRequestHeader header, IQueueFilter subscription, IQueueFilter? own)
        : IQueueFilter
    {
        public bool ReadsRecords => subscription.ReadsRecords || own is not null;

        public bool MatchesTagsCode(long tagsCode) => Noted(subscription.MatchesTagsCode(tagsCode));

        public bool NearlyMatchesTagsCode(long tagsCode) => subscription.NearlyMatchesTagsCode(tagsCode);

        public bool MatchesRecord(ReadOnlySpan<byte> record) =>
            (own is null || own.MatchesRecord(record)) && Noted(subscription.MatchesRecord(record));

        private bool Noted(bool matches)
        {
            if (!matches) owner.Dropped(header);
            return matches;
        }
    }
}

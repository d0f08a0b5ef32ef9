using RocketAspire.Operations;
using RocketAspire.Operations.Pops;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Messages;

/// <summary>Counts the messages of a topic that one broker will give a group again, although its offsets have passed them.</summary>
internal sealed class PendingRetries(BrokerReading broker, string topic, string group)
{
    /// <summary>A timer that is this late has no successor because its topic was deleted, not because the broker is slow.</summary>
    private static readonly TimeSpan LongestLateness = TimeSpan.FromMinutes(10);

    /// <param name="sources">The topic and the group's retry topics.</param>
    /// <param name="retries">The part of the group's retry topic that the caller counts itself.</param>
    public async Task<long> CountAsync(string[] sources, List<QueueRange> retries)
    {
        var setup = await broker.Setup.ConfigureAwait(false);
        // A consumer sends a failed message back before it acknowledges it, so the acknowledgements are read first.
        // The offsets of the embedded engine pass a popped message only when it is finished.
        var popped = setup.IsEngine ? 0 : await CountPoppedAsync(setup, sources).ConfigureAwait(false);
        return popped + await CountDelayedAsync(setup).ConfigureAwait(false) + await CountTimedAsync(retries).ConfigureAwait(false);
    }

    private static string? Property(MessageRecord record, string name) => MessageProperties.Get(record.Properties.Span, name);

    private static bool IsRecent(MessageRecord timed) => WaitingQueues.Number(Property(timed, MessageProperties.TimerOutMs))
        > (DateTimeOffset.UtcNow - LongestLateness).ToUnixTimeMilliseconds();

    private static (string? Id, long Born, int Attempt) AttemptOf(MessageRecord record) =>
        (Property(record, MessageProperties.UniqKey), record.BornTimestamp, record.ReconsumeTimes);

    private bool IsRetry(MessageRecord record) => Property(record, MessageProperties.RealTopic) == TopicNames.Retry(group)
        && (Property(record, MessageProperties.RetryTopic) ?? topic) == topic;

    private async Task<long> CountDelayedAsync(BrokerSetup setup)
    {
        var levels = WaitingQueues.DelayLevelsOf(setup.Settings);
        var runtime = await broker.Runtime.ConfigureAwait(false);
        var waiting = await WaitingQueues.DelayedAsync(broker.Call, broker.Address, levels, runtime).ConfigureAwait(false);
        var queues = waiting.Select(static one => new QueueRange(TopicNames.Schedule, one.Level - 1, one.From, one.To));
        return (await broker.ReadAsync(queues, IsRetry).ConfigureAwait(false)).Count(static isRetry => isRetry);
    }

    /// <summary>No offset says which timers have fired, so a timer counts until its message is in the retry topic.</summary>
    private async Task<long> CountTimedAsync(List<QueueRange> retries)
    {
        var timed = await broker.ReadAsync(TopicNames.Timer, record =>
            (IsOurs: IsRetry(record) && IsRecent(record), Attempt: AttemptOf(record))).ConfigureAwait(false);
        var waiting = timed.Where(static one => one.IsOurs).Select(static one => one.Attempt).ToHashSet();
        if (waiting.Count > 0) waiting.ExceptWith(await broker.ReadAsync(retries, AttemptOf).ConfigureAwait(false));
        return waiting.Count;
    }

    /// <summary>
    /// Check points and acknowledgements wait in the timer and then go to the revive log; those that are already due go there directly.
    /// </summary>
    private async Task<long> CountPoppedAsync(BrokerSetup setup, string[] sources)
    {
        var log = PopTopics.ReviveLog(setup.Settings.GetValueOrDefault(BrokerConf.BrokerClusterName.Name, ""));
        var settled = (await broker.Offsets.ConfigureAwait(false)).GetValueOrDefault((log, PopTopics.ReviveGroup)) ?? [];
        var pops = new OpenPops((popping, source) => popping == group && sources.Contains(source));
        // A renewal writes its check point before the old one's acknowledgement. The second round finds it in either topic.
        for (var round = 0; round < 2 && pops.Count == 0; round++)
        {
            await broker.ReadAsync(TopicNames.Timer, record =>
                Property(record, MessageProperties.RealTopic) == log && IsRecent(record) && pops.Add(record, isSettled: false))
                .ConfigureAwait(false);
            await broker.ReadAsync(log, record => pops.Add(record, record.QueueOffset <= settled.GetValueOrDefault(record.QueueId, -1)))
                .ConfigureAwait(false);
        }

        return pops.Count;
    }
}

using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>Says which retry topics a popping group writes and reads, so that no group receives the retries of another.</summary>
/// <remarks>
/// <para>
/// The older name, <c>%RETRY%group_topic</c>, is ambiguous: it can also be that of another group and topic, or of a group that pulls.
/// Where that is so, new retries get the newer name, and only a group that has an offset in the older topic goes on reading it.
/// </para>
/// <para>
/// Clients before 5.2.0 don't know the newer name, <c>%RETRY%group+topic</c>, so the broker uses it only where it must. Retries under the
/// older name still reach a second group that read them before, that pulls, or that comes after the first was deleted with its offsets.
/// </para>
/// <para>
/// With <c>enableRetryTopicV2</c>, Apache's broker alternates between both names, so one of its pops can miss a retry that the next one
/// gets.
/// </para>
/// </remarks>
internal sealed class PopRetryTopics(ReplicatedTables tables, LiveOptions liveOptions)
{
    private static readonly IQueueFilter WithoutSendBacks = new SendBackFilter();

    /// <summary>Where the next retry of a message goes.</summary>
    /// <param name="from">The topic from which the message was popped: the normal one, or one of its retry topics.</param>
    public string ToWrite(string from, string group)
    {
        var normal = PopTopics.Normal(from, group);
        // A group may pop the retry topic of pulling clients. Its messages return to it, as at Apache's brokers.
        if (normal == from && PopTopics.IsRetry(from)) return from;
        var isV2 = normal == from ? liveOptions.Current.Pop.EnableRetryTopicV2 : PopTopics.IsRetryV2(from);
        return PopTopics.StoredRetry(normal, group, isV2 || IsContested(PopTopics.StoredRetry(normal, group, v2: false), group));
    }

    /// <summary>The topics that can hold the group's retries. They need not exist.</summary>
    public string[] ToRead(string topic, string group)
    {
        var (older, newer) = (PopTopics.StoredRetry(topic, group, v2: false), PopTopics.StoredRetry(topic, group, v2: true));
        if (liveOptions.Current.Pop is { EnableRetryTopicV2: true, RetrieveMessageFromPopRetryTopicV1: false }) return [newer];
        var isOwn = tables.Topics.Find(older) is null
            || HasOffset(tables.ConsumerOffsets, older, group)
            || !(IsOfPullingGroup(older) || IsReadByAnother(tables.ConsumerOffsets, older, group));
        return isOwn ? [older, newer] : [newer];
    }

    /// <summary>
    /// Creates the topics of stored retries and dead letters again that a crash or a full disk has kept out of the table. The broker
    /// created them itself, and no client would.
    /// </summary>
    public void RestoreMissing(MessageStore store)
    {
        foreach (var queues in store.Queues.GroupBy(static queue => queue.Topic, static queue => queue.QueueId))
        {
            var isOwn = PopTopics.IsRetry(queues.Key) || queues.Key.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal);
            if (isOwn && queues.Any(queueId => store.QueueBounds(queues.Key, queueId) is var (min, max) && max > min))
                tables.Topics.GetOrCreate(queues.Key, queues.Max() + 1, PermName.ReadWrite, 0);
        }
    }

    /// <summary>What a pop passes over in one of these topics; null: nothing.</summary>
    public IQueueFilter? FilterOf(string retry) => IsOfPullingGroup(retry) ? WithoutSendBacks : null;

    /// <summary>Whether another group, whose retry topic has the same older name, has an offset in it.</summary>
    public static bool IsReadByAnother(ConsumerOffsetTable offsets, string older, string group) =>
        HasOffset(offsets, older, older[TopicNames.RetryPrefix.Length..])
        || OtherReadings(older, group).Any(other => HasOffset(offsets, older, other.Group));

    private bool IsContested(string older, string group) =>
        IsOfPullingGroup(older)
        || IsReadByAnother(tables.ConsumerOffsets, older, group)
        || OtherReadings(older, group)
            .Any(other => tables.Groups.Peek(other.Group) is not null && tables.Topics.Find(other.Topic) is not null);

    private bool IsOfPullingGroup(string retry) => tables.Groups.Peek(retry[TopicNames.RetryPrefix.Length..]) is not null;

    private static bool HasOffset(ConsumerOffsetTable offsets, string retry, string group) => offsets.Query(group, retry, 0) >= 0;

    private static IEnumerable<(string Group, string Topic)> OtherReadings(string older, string group)
    {
        var start = TopicNames.RetryPrefix.Length;
        for (var at = older.IndexOf('_', start); at >= 0; at = older.IndexOf('_', at + 1))
        {
            if (at != start + group.Length) yield return (older[start..at], older[(at + 1)..]);
        }
    }

    /// <summary>Leaves out what the consumers of a pulling group have sent back.</summary>
    private sealed class SendBackFilter : IQueueFilter
    {
        public bool ReadsRecords => true;

        public bool MatchesTagsCode(long tagsCode) => true;

        public bool MatchesRecord(ReadOnlySpan<byte> record) =>
            MessageRecordView.Read(record, record.Length, out _, out var view) != RecordStatus.Ok
            || MessageProperties.Get(view.Properties, MessageProperties.RetryTopic) is null
            || MessageProperties.Get(view.Properties, MessageProperties.FirstPopTime) is not null;
    }
}

using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Topics;

/// <summary>Removes a topic with its offsets, its queues and the retry topics of the groups that pop it.</summary>
/// <remarks>
/// <para>
/// No request can create the topic again until its old queues are gone. A new topic would otherwise read them, and keep that progress.
/// </para>
/// <para>
/// The steps are: reserve the name, remove the topic from the table, wait for the requests that have found it (<c>TopicUses</c>), remove
/// offsets, queues and retry topics, and free the name. After a failure, the name stays reserved for as long as the store may still drop
/// the queues. Meanwhile a send that would create the topic gets TOPIC_NOT_EXIST, and an administrator's creation waits up to 5 s.
/// </para>
/// </remarks>
internal sealed class TopicRemover(
    ReplicatedTables tables, TableCommits commits, MessageStore store, MessageWriter writer, IReplicatedWrites writes,
    LiveOptions liveOptions, TimeProvider time)
{
    // Covers the confirmation of the record and the deletion of one folder for each queue.
    private static readonly TimeSpan DeletionWait = TimeSpan.FromSeconds(5);

    /// <summary>Waits some seconds for the end of a deletion of this topic, if one runs.</summary>
    public async ValueTask WaitAsync(string topic, CancellationToken cancellationToken) =>
        await tables.Topics.DeletionOf(topic).WaitAsync(DeletionWait, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Takes each step also when the topic is unknown, because an earlier request may have ended after any of them.</summary>
    public async ValueTask<Refusal?> RemoveAsync(string topic, CancellationToken cancellationToken)
    {
        await WaitAsync(topic, cancellationToken).ConfigureAwait(false);
        if (commits.Topics.Begin(out var ticket) is { } notHere) return notHere;
        if (commits.ConsumerOffsets.Begin(out var offsetsTicket) is { } offsetsNotHere) return offsetsNotHere;
        // A master that waits for its slave may yet get the topic's messages back.
        if (!writes.AcceptsWrites(out var reason)) return new(ResponseCode.ServiceNotAvailable, reason);
        if (!tables.Topics.TryBeginDeletion(topic))
            return new(ResponseCode.SystemError, $"an earlier deletion of the topic {topic} has not ended: try again");
        AppendResult? record = null;
        try
        {
            tables.Topics.Remove(topic);
            await tables.Topics.Uses.DrainAsync().ConfigureAwait(false);
            if (await commits.Topics.CommitAsync(ticket).ConfigureAwait(false) is { } failed) return failed;
            // A new topic of that name would otherwise deliver the old one's retries. The offsets that name them go with the topic.
            var popRetries = PopRetriesOf(topic);
            if (await RemoveOffsetsAsync(topic, offsetsTicket).ConfigureAwait(false) is { } offsetsFailed) return offsetsFailed;
            // The note comes first: behind it, no waiting message reaches the topic's queues any more.
            record = writer.Deleted.Note(topic) is { IsOk: false } refused ? refused : store.Deletion.Begin(topic);
            if (await CompleteAsync(topic, record.Value, cancellationToken).ConfigureAwait(false) is { } queuesFailed) return queuesFailed;
            foreach (var retry in popRetries)
            {
                if (await RemoveAsync(retry, cancellationToken).ConfigureAwait(false) is { } retryRemains) return retryRemains;
            }

            // A ledger that was loaded before the note has restored the old progress.
            return await RemoveOffsetsAsync(topic, offsetsTicket).ConfigureAwait(false);
        }
        finally
        {
            tables.Topics.EndDeletion(topic, IsPending(record) ? () => IsPending(record) : null);
        }
    }

    /// <summary>Also those that an earlier request left, after it had removed the offsets that name the topic's groups.</summary>
    private List<string> PopRetriesOf(string topic)
    {
        var offsets = tables.ConsumerOffsets;
        var (readers, stored) = (offsets.GroupsOf(topic).ToHashSet(), store.Queues.Select(static queue => queue.Topic).ToHashSet());
        var retries = new List<string>();
        foreach (var group in readers.Union(tables.Groups.Names))
        {
            var (older, newer) = (PopTopics.StoredRetry(topic, group, v2: false), PopTopics.StoredRetry(topic, group, v2: true));
            retries.Add(newer);
            // A topic of the older name stays when it holds the retries of another group.
            var isOwn = readers.Contains(group) || offsets.Query(group, older, 0) >= 0 || tables.Topics.Find(older) is null;
            var isOfPullingGroup = tables.Groups.Peek(older[TopicNames.RetryPrefix.Length..]) is not null;
            if (isOwn && !isOfPullingGroup && !PopRetryTopics.IsReadByAnother(offsets, older, group)) retries.Add(older);
        }

        var existing = tables.Topics.Names.Union(stored).ToHashSet();
        return [.. retries.Where(existing.Contains).Union(existing.Where(retry => IsOnlyOf(topic, retry)))];
    }

    /// <summary>Judges by the name, because a group that was deleted with its offsets leaves no other trace of its retries.</summary>
    private bool IsOnlyOf(string topic, string retry)
    {
        var start = TopicNames.RetryPrefix.Length;
        return PopTopics.IsRetry(retry)
            && retry.Length > start + topic.Length + 1
            && retry == PopTopics.Retry(topic, retry[start..^(topic.Length + 1)], PopTopics.IsRetryV2(retry))
            && tables.Groups.Peek(retry[start..]) is null
            && tables.ConsumerOffsets.GroupsOf(retry).All(group => PopTopics.Normal(retry, group) == topic)
            && !tables.Groups.Names.Select(group => PopTopics.Normal(retry, group))
                .Any(other => other != retry && other != topic && tables.Topics.Find(other) is not null);
    }

    /// <summary>Whether the store may yet drop the topic's queues at this record. A later term has either applied or cut it.</summary>
    private bool IsPending(AppendResult? record) =>
        record is { IsOk: true } written
        && store.DispatchedOffset < written.EndOffset
        && !(store.Terms.Entries is [.., var last] && last.Term > written.Term && store.DispatchedOffset >= last.StartOffset);

    /// <summary>A topic of that name that comes later must not begin where this one was left.</summary>
    private ValueTask<Refusal?> RemoveOffsetsAsync(string topic, long ticket)
    {
        if (!liveOptions.Current.Rules.DeletesOffsetsWithTopic) return default;
        tables.ConsumerOffsets.RemoveTopic(topic);
        return commits.ConsumerOffsets.CommitAsync(ticket);
    }

    private async ValueTask<Refusal?> CompleteAsync(string topic, AppendResult record, CancellationToken cancellationToken)
    {
        if (!record.IsOk) return new(ResponseCode.SystemError, $"the topic {topic} is deleted, its queues are not: {record.Status}");
        try
        {
            return await store.Deletion.CompleteAsync(record, DeletionWait, cancellationToken).ConfigureAwait(false)
                ? null
                : new(ResponseCode.SystemError, $"the topic {topic} is deleted, its queues are not yet");
        }
        catch (StoreException e)
        {
            return new(ResponseCode.SystemError, $"the topic {topic} is deleted, its queues are not: {e.Message}");
        }
    }
}

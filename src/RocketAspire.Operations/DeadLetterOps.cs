using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>
/// Resends each dead letter of a group once. All letters before the offset of the tools' group in the topic of dead letters were resent.
/// For the later ones, <see cref="ResentCopies"/> tells.
/// </summary>
internal static class DeadLetterOps
{
    private const int Batch = 32;

    /// <summary>A count looks for the copies of so many letters at most, and takes the others for not resent.</summary>
    private const int MostSearched = 200;

    /// <summary>Makes the checks of <see cref="ResendAsync"/> for the first dead letter, and returns how many it would resend.</summary>
    public static async Task<long> PreviewAsync(OperationContext call, string group, bool toTopic)
    {
        var queues = (await QueuesAsync(call, group).ConfigureAwait(false)).FindAll(static queue => queue.Next < queue.End);
        var total = queues.Sum(static queue => queue.End - queue.Next);
        var (copies, resent, isChecked) = (new ResentCopies(call, Math.Min(total, MostSearched)), 0, false);
        await foreach (var (_, record) in OldestFirstAsync(call, group, queues).Take(MostSearched).ConfigureAwait(false))
        {
            var letter = new StoredMessage(record);
            if (await copies.HasAsync(letter).ConfigureAwait(false))
            {
                resent++;
            }
            else if (!isChecked)
            {
                isChecked = true;
                await CheckAsync(call, letter, toTopic ? null : group).ConfigureAwait(false);
            }
        }

        return total - resent;
    }

    /// <summary>The groups beside <paramref name="group"/> that receive its dead letters if these go through their topics.</summary>
    public static async Task<List<string>> OtherGroupsAsync(OperationContext call, string group, bool withResent = false)
    {
        var queues = await QueuesAsync(call, group).ConfigureAwait(false);
        if (withResent) queues = queues.ConvertAll(static queue => queue with { Next = 0 });
        var topics = await OldestFirstAsync(call, group, queues).Select(static one => new StoredMessage(one.Record).OriginalTopic)
            .ToHashSetAsync(cancellationToken: call.Token).ConfigureAwait(false);
        return await OtherGroupsAsync(call, group, topics).ConfigureAwait(false);
    }

    public static async Task<List<string>> OtherGroupsAsync(OperationContext call, string group, IEnumerable<string> topics)
    {
        SortedSet<string> others = new(StringComparer.Ordinal);
        foreach (var topic in topics)
        {
            if (await call.Admin.GetRouteAsync(topic, call.Token).ConfigureAwait(false) is null) continue;
            others.UnionWith(await call.Admin.Topics.GetConsumerGroupsAsync(topic, call.Token).ConfigureAwait(false));
        }

        return [.. others.Except([group, GroupNames.Tools])];
    }

    /// <summary>Whether any program has resent this message as a dead letter.</summary>
    public static async Task<bool> WasResentAsync(OperationContext call, StoredMessage letter)
    {
        if (letter.DeadLetterGroup is not { } group) return false;
        var (id, offset) = (letter.Record.QueueId, letter.Record.QueueOffset);
        foreach (var queue in (await QueuesAsync(call, group).ConfigureAwait(false)).Where(one => one.Id == id && offset < one.Next))
        {
            // A message doesn't name its broker group, so the one that has it at this offset is its own.
            var same = await ReadAsync(call, group, queue with { Next = offset }).FirstOrDefaultAsync(call.Token).ConfigureAwait(false);
            if (same is not null && ResentCopies.MarkOf(same) == ResentCopies.MarkOf(letter)) return true;
        }

        return await new ResentCopies(call).HasAsync(letter).ConfigureAwait(false);
    }

    /// <summary>Whether the group has dead letters of this message, and has received the last one again.</summary>
    public static async Task<bool> WasLastResentAsync(OperationContext call, string group, string id)
    {
        var (letters, _) = await call.Reader.Messages.SearchIdAsync(TopicNames.Dlq(group), id, call.Token).ConfigureAwait(false);
        return letters is [var last, ..] && await WasResentAsync(call, new(last)).ConfigureAwait(false);
    }

    /// <summary>Resends the dead letters that exist now, the oldest first. After a failure, the next call continues there.</summary>
    /// <param name="toTopic">Sends to the original topics, and so to all their groups, instead of to this group alone.</param>
    /// <param name="beforeEach">May wait. When it throws, the letters so far are confirmed and marked.</param>
    /// <param name="afterEach">Receives each letter that this call has sent, once that is confirmed, or passed over (false).</param>
    /// <param name="wasResent">What the caller knows of a letter beyond the brokers' index; null: a copy may or may not exist.</param>
    /// <returns>How many were resent, and how many were left out because brokers refuse them, or their topic or original is
    /// gone.</returns>
    public static async Task<(int Resent, int LeftOut)> ResendAsync(
        OperationContext call, string group, bool toTopic, Func<Task>? beforeEach = null, Action<StoredMessage, bool>? afterEach = null,
        Func<StoredMessage, bool?>? wasResent = null)
    {
        var queues = (await QueuesAsync(call, group).ConfigureAwait(false)).FindAll(static queue => queue.Next < queue.End);
        var inbox = toTopic || queues.Count == 0 ? null : await GroupInbox.OpenAsync(call, group).ConfigureAwait(false);
        var run = new DeadLetterRun(call, group, inbox, queues) { BeforeEach = beforeEach, AfterEach = afterEach, WasResent = wasResent };
        return await run.RunAsync(OldestFirstAsync(call, group, queues)).ConfigureAwait(false);
    }

    public static void NoteLeftOut(OperationContext call, StoredMessage letter, Exception reason) =>
        call.Note($"dead letter {letter.Id} is left out: {reason.Message}");

    private static IAsyncEnumerable<ExportedRecord> OldestFirstAsync(OperationContext call, string group, List<LetterQueue> queues) =>
        QueueMerge.ReadAsync(queues.Select(queue => (queue.Master, ReadAsync(call, group, queue).Select(static one => one.Record))));

    private static async Task CheckAsync(OperationContext call, StoredMessage letter, string? group)
    {
        try
        {
            await MessageOps.ResendAsync(call, letter, group).ConfigureAwait(false);
        }
        catch (Exception e) when (DeadLetterSends.ConcernsOnly(letter, e))
        {
            NoteLeftOut(call, letter, e);
        }
    }

    /// <summary>A copy that fails again becomes a new dead letter, so reading ends where the queue ended before.</summary>
    public static IAsyncEnumerable<StoredMessage> ReadAsync(OperationContext call, string group, LetterQueue queue) =>
        MessageFinder.ReadQueueAsync(call, queue.Master, (TopicNames.Dlq(group), queue.Id), queue.Next, Batch)
            .TakeWhile(record => record.QueueOffset < queue.End).Select(static record => new StoredMessage(record));

    /// <summary>A stopped broker group is reported as a gap, and doesn't keep the letters of the others from being resent.</summary>
    public static async Task<List<LetterQueue>> QueuesAsync(OperationContext call, string group)
    {
        var topic = TopicNames.Dlq(group);
        List<LetterQueue> queues = [];
        if (await Lookup.RouteAsync(call, topic, needsAll: false).ConfigureAwait(false) is not { } route) return queues;
        foreach (var data in route.QueueDatas)
        {
            var master = Lookup.MasterOf(route, data.BrokerName);
            for (var id = 0; id < data.ReadQueueNums; id++)
            {
                var queue = await new BrokerReader(call, master).QueueAsync(topic, id).ConfigureAwait(false);
                var mark = await call.Admin.Groups.GetOffsetAsync(master, topic, id, GroupNames.Tools, call.Token).ConfigureAwait(false);
                // A mark beyond the end belongs to a log that was lost.
                var left = mark > queue.End ? queue : queue.From(mark);
                queues.Add(new(master, id, left.First, left.End));
            }
        }

        return queues;
    }

    /// <param name="Next">The offset of the first letter that may not have been resent.</param>
    internal sealed record LetterQueue(string Master, int Id, long Next, long End);
}

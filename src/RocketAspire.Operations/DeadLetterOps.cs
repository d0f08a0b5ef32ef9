using RocketAspire.Client;
using RocketAspire.Operations.Pops;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations;

/// <summary>
/// Resends each dead letter of a group once. All letters before the offset of the tools' group in the topic of dead letters were resent.
/// For the later ones, <see cref="ResentCopies"/> tells.
/// </summary>
internal static class DeadLetterOps
{
    private const int Batch = 32;

    /// <summary>So many requests for a popping group wait for one confirmation.</summary>
    private const int MostOpen = 1000;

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
                await TryAsync(call, letter, () => MessageOps.ResendAsync(call, letter, toTopic ? null : group)).ConfigureAwait(false);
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

    /// <summary>The groups beside <paramref name="group"/> that consume one of the topics.</summary>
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
        var (topic, resent, leftOut) = (TopicNames.Dlq(group), 0, 0);
        var queues = (await QueuesAsync(call, group).ConfigureAwait(false)).FindAll(static queue => queue.Next < queue.End);
        var inbox = toTopic || queues.Count == 0 ? null : await GroupInbox.OpenAsync(call, group).ConfigureAwait(false);
        var (revival, copies) = (new PopRevival(call, group), new ResentCopies(call, queues.Sum(static one => one.End - one.Next)));
        var done = queues.ToDictionary(static one => (one.Master, one.Id), static one => one.Next);
        var (marked, gaps, isUnconfirmed) = (done.ToDictionary(), new HashSet<(string, int)>(), false);
        List<StoredMessage> sent = [];
        try
        {
            await foreach (var (master, record) in OldestFirstAsync(call, group, queues).ConfigureAwait(false))
            {
                if (beforeEach is not null) await beforeEach().ConfigureAwait(false);
                var (letter, queue) = (new StoredMessage(record), (master, record.QueueId));
                var known = wasResent is null ? false : wasResent(letter);
                if (known == false && !await copies.HasAsync(letter).ConfigureAwait(false))
                {
                    var isSent = await TryAsync(call, letter, () => SendAsync(call, letter, inbox, revival, copies.Routes))
                        .ConfigureAwait(false);
                    (resent, leftOut) = isSent ? (resent + 1, leftOut) : (resent, leftOut + 1);
                    if (isSent) sent.Add(letter);
                    else gaps.Add(queue);
                    if (revival.OpenCount == 0) ReportSent();
                }
                else
                {
                    afterEach?.Invoke(letter, false);
                    if (known is null || await copies.MayBeUnconfirmedAsync().ConfigureAwait(false)) gaps.Add(queue);
                }

                // The offset stays before a letter that is left out or whose copy may get lost, so that a later call finds it again.
                if (!gaps.Contains(queue)) done[queue] = record.QueueOffset + 1;
                // After a kill, only the index shows the copies that the offset doesn't cover.
                var mostUnmarked = await copies.IsBlindAsync().ConfigureAwait(false) ? 1 : Batch;
                var isDue = done.Values.Sum() - marked.Values.Sum() >= mostUnmarked;
                if (revival.OpenCount >= MostOpen || (revival.OpenCount == 0 && isDue)) await MarkAsync().ConfigureAwait(false);
            }
        }
        catch (OperationException e) when (e.Refusal == Refusals.NotRevived)
        {
            // Unconfirmed letters stay unmarked, so that the next call repeats them.
            isUnconfirmed = true;
            throw;
        }
        finally
        {
            if (!isUnconfirmed) await MarkAsync().ConfigureAwait(false);
        }

        if (leftOut > 0 && resent > 0 && await copies.IsBlindAsync().ConfigureAwait(false))
            call.Note("the brokers' index can't be searched, so the next resend repeats the letters behind one that is left out");
        return (resent, leftOut);

        // A group that pops has a letter only when its broker has confirmed the request.
        void ReportSent()
        {
            sent.ForEach(letter => afterEach?.Invoke(letter, true));
            sent.Clear();
        }

        async Task MarkAsync()
        {
            await revival.ConfirmAsync().ConfigureAwait(false);
            ReportSent();
            // A master that fails must not keep the others from their marks.
            await Task.WhenAll(done.Except(marked).Select(one => call.Admin.Groups
                .SetOffsetAsync(one.Key.Master, topic, one.Key.Id, GroupNames.Tools, one.Value, call.Token))).ConfigureAwait(false);
            marked = done.ToDictionary();
        }
    }

    private static IAsyncEnumerable<ExportedRecord> OldestFirstAsync(OperationContext call, string group, List<LetterQueue> queues) =>
        QueueMerge.ReadAsync(queues.Select(queue => (queue.Master, ReadAsync(call, group, queue).Select(static one => one.Record))));

    /// <summary>Returns false for a refusal that concerns only this letter, so that it doesn't block the later ones for good.</summary>
    private static async Task<bool> TryAsync(OperationContext call, StoredMessage letter, Func<Task> send)
    {
        try
        {
            await send().ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is ArgumentException or RocketMQResponseException { Code: ResponseCode.MessageIllegal }
            or OperationException { Refusal: Refusals.DamagedBody or Refusals.NoOriginal }
            || (e is OperationException { Refusal: Refusals.NoTopic } missing && missing.Values[0] == letter.OriginalTopic))
        {
            call.Note($"dead letter {letter.Id} is left out: {e.Message}");
            return false;
        }
    }

    /// <param name="inbox">Null: the copy goes to the original topic.</param>
    private static async Task SendAsync(
        OperationContext call, StoredMessage letter, GroupInbox? inbox, PopRevival revival, RecentRoutes routes)
    {
        if (inbox is not null && await inbox.PopsAsync(letter).ConfigureAwait(false))
        {
            await revival.RequestAsync(await revival.FindAsync(letter).ConfigureAwait(false)).ConfigureAwait(false);
            return;
        }

        var send = inbox is null
            ? (await MessageOps.SendCopyAsync(call, letter, letter.OriginalTopic, isFirst: true, routes).ConfigureAwait(false)).ApplyAsync
            : await inbox.PlanCopyAsync(letter, isFirst: true, routes).ConfigureAwait(false);
        await send().ConfigureAwait(false);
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

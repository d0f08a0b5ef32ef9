using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>
/// Resends each dead letter of a group once. Brokers can't delete a message, so the offset of the tools' group in the topic of dead
/// letters marks the ones that were resent.
/// </summary>
internal static class DeadLetterOps
{
    private const int Batch = 32;

    /// <summary>So many requests for a popping group wait for one confirmation.</summary>
    private const int MostOpen = 1000;

    /// <summary>Counts the dead letters that <see cref="ResendAsync"/> has not resent.</summary>
    public static async Task<long> CountAsync(OperationContext call, string group) =>
        (await QueuesAsync(call, group).ConfigureAwait(false)).Sum(static queue => queue.End - queue.Next);

    /// <summary>Makes the checks of <see cref="ResendAsync"/> for the first dead letter, and returns how many there are.</summary>
    public static async Task<long> PreviewAsync(OperationContext call, string group, bool toTopic)
    {
        var queues = (await QueuesAsync(call, group).ConfigureAwait(false)).FindAll(static queue => queue.Next < queue.End);
        if (queues is [var (master, id, next, _), ..]
            && await MessageFinder.ReadQueueAsync(call, master, (TopicNames.Dlq(group), id), next, 1)
                .Select(static one => new StoredMessage(one)).FirstOrDefaultAsync(call.Token).ConfigureAwait(false) is { } first)
        {
            await TryAsync(call, first, () => MessageOps.ResendAsync(call, first, toTopic ? null : group)).ConfigureAwait(false);
        }

        return queues.Sum(static queue => queue.End - queue.Next);
    }

    /// <summary>Resends the dead letters that exist now, the oldest first. After a failure, the next call continues there.</summary>
    /// <param name="toTopic">Sends to the original topics, and so to all their groups, instead of to this group alone.</param>
    /// <param name="beforeEach">May wait. When it throws, the letters so far are confirmed and marked.</param>
    /// <returns>How many were resent, and how many were left out because their body is damaged, or their topic or original is
    /// gone.</returns>
    public static async Task<(int Resent, int LeftOut)> ResendAsync(
        OperationContext call, string group, bool toTopic, Func<Task>? beforeEach = null)
    {
        var (topic, resent, leftOut) = (TopicNames.Dlq(group), 0, 0);
        var queues = (await QueuesAsync(call, group).ConfigureAwait(false)).FindAll(static queue => queue.Next < queue.End);
        var inbox = toTopic || queues.Count == 0 ? null : await GroupInbox.OpenAsync(call, group).ConfigureAwait(false);
        var revival = new PopRevival(call, group);
        foreach (var (master, id, next, end) in queues)
        {
            var (marked, done) = (next, next);
            try
            {
                await foreach (var record in MessageFinder.ReadQueueAsync(call, master, (topic, id), next, Batch).ConfigureAwait(false))
                {
                    // A copy that fails again becomes a new dead letter.
                    if (record.QueueOffset >= end) break;
                    if (beforeEach is not null) await beforeEach().ConfigureAwait(false);
                    var letter = new StoredMessage(record);
                    if (await TryAsync(call, letter, () => SendAsync(call, letter, inbox, revival)).ConfigureAwait(false)) resent++;
                    else leftOut++;
                    done = record.QueueOffset + 1;
                    if (revival.OpenCount is 0 or >= MostOpen) await MarkAsync().ConfigureAwait(false);
                }
            }
            catch (OperationException e) when (e.Refusal == Refusals.NotRevived)
            {
                // Unconfirmed letters stay unmarked, so that the next call repeats them.
                done = marked;
                throw;
            }
            finally
            {
                await MarkAsync().ConfigureAwait(false);
            }

            async Task MarkAsync()
            {
                if (done == marked) return;
                await revival.ConfirmAsync().ConfigureAwait(false);
                await call.Admin.Groups.SetOffsetAsync(master, topic, id, GroupNames.Tools, done, call.Token).ConfigureAwait(false);
                marked = done;
            }
        }

        return (resent, leftOut);
    }

    /// <summary>Returns false for a refusal that concerns only this letter, so that it doesn't block the later ones for good.</summary>
    private static async Task<bool> TryAsync(OperationContext call, StoredMessage letter, Func<Task> send)
    {
        try
        {
            await send().ConfigureAwait(false);
            return true;
        }
        catch (OperationException e) when (e.Refusal is Refusals.DamagedBody or Refusals.NoOriginal
            || (e.Refusal == Refusals.NoTopic && e.Fill("{0}") == letter.OriginalTopic))
        {
            call.Note($"dead letter {letter.Id} is left out: {e.Message}");
            return false;
        }
    }

    /// <param name="inbox">Null: the copy goes to the original topic.</param>
    private static async Task SendAsync(OperationContext call, StoredMessage letter, GroupInbox? inbox, PopRevival revival)
    {
        if (inbox is not null && await inbox.PopsAsync(letter).ConfigureAwait(false))
        {
            await revival.RequestAsync(await revival.FindAsync(letter).ConfigureAwait(false)).ConfigureAwait(false);
            return;
        }

        var send = inbox is null
            ? (await MessageOps.ResendAsync(call, letter, null).ConfigureAwait(false)).ApplyAsync
            : await inbox.PlanCopyAsync(letter).ConfigureAwait(false);
        if (await send().ConfigureAwait(false) is { IsAcknowledged: false } sent)
            throw new OperationException(Refusals.MayBeStored, letter.OriginalTopic, $"the broker said {sent.Status}");
    }

    private static async Task<List<(string Master, int Id, long Next, long End)>> QueuesAsync(OperationContext call, string group)
    {
        var topic = TopicNames.Dlq(group);
        List<(string, int, long, long)> queues = [];
        if (await call.Admin.GetRouteAsync(topic, call.Token).ConfigureAwait(false) is not { } route) return queues;
        foreach (var data in route.QueueDatas)
        {
            var master = Lookup.MasterOf(route, data.BrokerName);
            for (var id = 0; id < data.ReadQueueNums; id++)
            {
                var first = await call.Admin.GetMinOffsetAsync(master, topic, id, call.Token).ConfigureAwait(false);
                var end = await call.Admin.GetMaxOffsetAsync(master, topic, id, call.Token).ConfigureAwait(false);
                var mark = await call.Admin.Groups.GetOffsetAsync(master, topic, id, GroupNames.Tools, call.Token).ConfigureAwait(false);
                // A mark beyond the end belongs to a log that was lost.
                queues.Add((master, id, mark is { } next && next >= first && next <= end ? next : first, end));
            }
        }

        return queues;
    }
}

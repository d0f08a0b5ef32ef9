using RocketAspire.Client;
using RocketAspire.Operations.Pops;

namespace RocketAspire.Operations;

/// <summary>
/// Sends several dead letters at a time, and hands out their results in the order in which they were added. A letter waits for the earlier
/// ones of its order, and isn't sent when one of them fails.
/// </summary>
/// <param name="inbox">Null: the copies go to the original topics.</param>
internal sealed class DeadLetterSends(OperationContext call, GroupInbox? inbox, PopRevival revival, RecentRoutes routes)
{
    public const int MostAtOnce = 32;

    private readonly Queue<DeadLetterSend> _open = [];
    private readonly Dictionary<string, bool> _hasOneQueue = [];

    // What fails for one letter mostly fails for all, so the letters go alone until a copy has arrived.
    private volatile bool _hasSentCopy;

    /// <summary>Whether the result of a send is ready, or the caller must wait for one before it adds another letter.</summary>
    public bool IsDue => _open.Count >= (_hasSentCopy ? MostAtOnce : 1)
        || (_open.TryPeek(out var oldest) && oldest.Refusal.IsCompleted)
        || _open.Any(static send => send.Refusal.IsFaulted);

    public bool IsEmpty => _open.Count == 0;

    /// <summary>Returns the oldest send, which may still run.</summary>
    public DeadLetterSend Take() => _open.Dequeue();

    public async Task AddAsync(string master, StoredMessage letter)
    {
        try
        {
            if (inbox is not null && await inbox.PopsAsync(letter).ConfigureAwait(false))
            {
                await revival.RequestAsync(await revival.FindAsync(letter).ConfigureAwait(false)).ConfigureAwait(false);
                _open.Enqueue(new(master, letter, null, Task.FromResult<Exception?>(null)));
                return;
            }

            var send = inbox is null
                ? (await MessageOps.SendCopyAsync(call, letter, letter.OriginalTopic, isFirst: true, routes).ConfigureAwait(false))
                    .ApplyAsync
                : await inbox.PlanCopyAsync(letter, isFirst: true, routes).ConfigureAwait(false);
            var order = await OrderOfAsync(letter).ConfigureAwait(false);
            var earlier = order is null ? null : _open.LastOrDefault(open => open.Order == order);
            _open.Enqueue(new(master, letter, order, SendAsync(letter, send, earlier?.Refusal ?? Task.CompletedTask)));
        }
        catch (Exception e) when (ConcernsOnly(letter, e))
        {
            _open.Enqueue(new(master, letter, null, Task.FromResult<Exception?>(e)));
        }
    }

    /// <summary>Whether a refusal concerns only this letter, and so must not block the later ones for good.</summary>
    public static bool ConcernsOnly(StoredMessage letter, Exception e) =>
        e is ArgumentException or RocketMQResponseException { Code: ResponseCode.MessageIllegal }
            or OperationException { Refusal: Refusals.DamagedBody or Refusals.NoOriginal }
        || (e is OperationException { Refusal: Refusals.NoTopic } missing && missing.Values[0] == letter.OriginalTopic);

    private async Task<Exception?> SendAsync(StoredMessage letter, Func<Task<SendResult>> send, Task earlier)
    {
        await earlier.ConfigureAwait(false);
        try
        {
            await send().ConfigureAwait(false);
            _hasSentCopy = true;
            return null;
        }
        catch (Exception e) when (ConcernsOnly(letter, e))
        {
            return e;
        }
    }

    /// <summary>Names the letters that keep their order among each other; null: the letter has none.</summary>
    private async Task<string?> OrderOfAsync(StoredMessage letter)
    {
        var topic = letter.OriginalTopic;
        // A letter doesn't tell the queue that its producer has chosen.
        var isTopicInOrder = await HasOneQueueAsync(topic).ConfigureAwait(false)
            || (inbox is not null && await inbox.MayBeOrderedAsync().ConfigureAwait(false));
        if (isTopicInOrder) return topic;
        return (letter.Received.LiteTopic ?? letter.Received.ShardingKey) is { Length: > 0 } key ? $"{topic} {key}" : null;
    }

    private async Task<bool> HasOneQueueAsync(string topic)
    {
        if (_hasOneQueue.TryGetValue(topic, out var known)) return known;
        var route = await call.Admin.GetRouteAsync(topic, call.Token).ConfigureAwait(false);
        return _hasOneQueue[topic] = route is null || MessageOps.WritableQueues(topic, route).Count <= 1;
    }
}

/// <param name="Master">The master that has the letter.</param>
/// <param name="Refusal">Ends with null when the letter is sent, and with the reason when it is left out.</param>
internal sealed record DeadLetterSend(string Master, StoredMessage Letter, string? Order, Task<Exception?> Refusal);

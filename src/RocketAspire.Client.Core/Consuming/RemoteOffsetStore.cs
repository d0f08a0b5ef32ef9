using System.Collections.Concurrent;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <remarks>
/// While a group changes to or from pop, both kinds of members move the same offset, and each step back would bring the popping members all
/// later messages again. So a member reads the stored progress before it writes its own, and leaves a later one alone. Its pulls commit an
/// offset only if it has changed, and never while the stored one is ahead. Its first write in a queue, a reset and a correction always
/// count.
/// </remarks>
/// <param name="yields">
/// The store leaves a progress alone that others have moved beyond its own. Members that pop do so while a group changes its way of
/// consuming, and each step back would bring them all later messages again.
/// </param>
internal sealed class RemoteOffsetStore(ConsumerGroupCalls calls, TailWatches tails, FailureLog failures, bool yields) : IOffsetStore
{
    private readonly ConcurrentDictionary<MessageQueue, Progress> _noted = new();

    public ValueTask<long> LoadAsync(MessageQueue queue, CancellationToken cancellationToken) =>
        calls.QueryOffsetAsync(queue, cancellationToken);

    public void Note(MessageQueue queue, long offset)
    {
        if (offset < 0) return;
        // A step back is a reset or a correction, which the broker must take.
        if (_noted.TryGetValue(queue, out var known) && offset >= known.Offset) known.Offset = offset;
        else _noted[queue] = new() { Offset = offset };
    }

    public long Noted(MessageQueue queue) => _noted.GetValueOrDefault(queue)?.Offset ?? -1;

    public long TakeForPull(MessageQueue queue) =>
        _noted.GetValueOrDefault(queue) is { IsOvertaken: false } known && known.Offset != known.Sent ? known.Sent = known.Offset : -1;

    public bool IsPersisted(MessageQueue queue) =>
        _noted.GetValueOrDefault(queue) is { IsStored: true, Confirmed: { } confirmed } known
        && confirmed == new Confirmation(known.Offset, ContactOf(queue));

    public void Forget(MessageQueue queue) => _noted.TryRemove(queue, out _);

    public async ValueTask<FailedCommit[]> PersistAsync(IReadOnlyCollection<MessageQueue> queues, CancellationToken cancellationToken)
    {
        var commits = queues.GroupBy(static queue => queue.BrokerName).Select(broker => PersistAsync(broker, cancellationToken));
        return [.. (await Task.WhenAll(commits).ConfigureAwait(false)).OfType<FailedCommit>()];
    }

    private async Task<FailedCommit?> PersistAsync(IGrouping<string, MessageQueue> broker, CancellationToken cancellationToken)
    {
        Exception? failure = null;
        foreach (var queue in broker)
        {
            if (!_noted.TryGetValue(queue, out var known)) continue;
            try
            {
                var contact = ContactOf(queue);
                known.Confirmed = null;
                var stored = yields && known.IsStored ? await LoadAsync(queue, cancellationToken).ConfigureAwait(false) : -1;
                var offset = known.Offset;
                known.IsOvertaken = stored > offset;
                // Brokers also answer 0 when they have stored nothing.
                var isAhead = stored > 0 && stored >= offset && !await HasLostTailAsync(queue, cancellationToken).ConfigureAwait(false);
                if (isAhead) Confirm(queue, known, new(offset, contact));
                if (isAhead || _noted.GetValueOrDefault(queue) != known) continue;
                // A pull with an older offset may arrive after this request. The next round reads what the broker has kept.
                var mayBeSetBack = yields && known.Sent > 0 && known.Sent != offset;
                await calls.UpdateOffsetAsync(queue, offset, cancellationToken, tail: tails.Find(queue)).ConfigureAwait(false);
                (known.IsStored, known.Sent) = (true, offset);
                if (!mayBeSetBack) Confirm(queue, known, new(offset, contact));
                // The consumer has gone back meanwhile, and this request may have overtaken the one with its new progress.
                if (_noted.GetValueOrDefault(queue) is { } later && later != known) (later.IsStored, later.Sent) = (false, -1);
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                failure = e;
                if (Failures.IsTransient(e)) tails.Interrupted(broker);
                // The broker's other queues would each wait for the same timeout.
                if (Failures.IsTransport(e)) break;
            }
        }

        var work = FailureLog.Storing(calls.Group, broker.Key);
        if (failure is null) failures.Ended(work);
        else failures.RequestFailed(work, failure);
        return failure is null ? null : new(broker.Key, failure);
    }

    private async ValueTask<bool> HasLostTailAsync(MessageQueue queue, CancellationToken cancellationToken) =>
        await tails.TryCompareAsync(queue, cancellationToken).ConfigureAwait(false) && tails.Find(queue) is { IsBeyondLoss: true };

    private Contact? ContactOf(MessageQueue queue) =>
        calls.AnsweringMasterOf(queue.BrokerName) is { } master ? new(master, tails.Find(queue)?.Interruptions ?? 0) : null;

    /// <summary>When the contact has changed during the requests, another node may have answered them.</summary>
    private void Confirm(MessageQueue queue, Progress known, Confirmation confirmation)
    {
        if (confirmation.Contact is { } before && before == ContactOf(queue)) known.Confirmed = confirmation;
    }

    /// <summary>It changes when a master restarts or is replaced: by its connection or, behind a proxy, by a failed request.</summary>
    private sealed record Contact(NodeConnection Master, int Interruptions);

    private sealed record Confirmation(long Offset, Contact? Contact);

    private sealed class Progress
    {
        public long Offset { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        /// <summary>The offset that went to the broker last.</summary>
        public long Sent { get; set; } = -1;

        /// <summary>The broker has taken an offset since the last step back.</summary>
        public bool IsStored { get; set; }

        public bool IsOvertaken { get; set; }

        /// <summary>The master had at least this offset during that contact.</summary>
        public Confirmation? Confirmed { get; set; }
    }
}

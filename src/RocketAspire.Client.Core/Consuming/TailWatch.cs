using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Notices that a queue has lost messages that this consumer has passed, after a power cut or when a lagging slave became the master. New
/// messages take those offsets, and the consumer would skip them. So a position is valid on a connection only after the consumer has
/// compared it with that node's queue. A healthy connection needs no further comparison.
/// </summary>
/// <remarks>
/// <para>
/// If the last message before the position differs or is missing, the consumer goes back to the first one with a later store time. With a
/// filter it also searches the offsets that it passed last without a message, because a message that the filter selects there must be new.
/// </para>
/// <para>
/// A broker whose clock goes back by more than the length of its outage can hide some new messages from the search. Behind a proxy, a
/// paused member misses a restart that begins and ends between two of its commits.
/// </para>
/// </remarks>
internal sealed class TailWatch(MessageQueue queue, ConsumerGroupCalls calls, TimeProvider time, ILogger logger)
{
    // The broker's clock may run a little slower than this machine's.
    private const double SlowestClock = 0.99;

    // This machine's clock is taken to be less than this ahead of the broker's.
    private static readonly TimeSpan LargestClockLead = TimeSpan.FromMinutes(10);

    private readonly QueueRestartWatch _restarts = new(queue, calls, time);
    private readonly Lock _gate = new();

    // All under _gate. The fetcher moves the position; commits and the rebalancer only compare it.
    private ReadPosition? _position;
    private NodeConnection? _validAtMaster;
    private NodeConnection? _validAtSlave;
    private TailLoss? _loss;
    private long? _reset;

    /// <summary>The loss whose new messages the consumer has yet to finish; null: none.</summary>
    public TailLoss? Loss
    {
        get
        {
            lock (_gate) return _loss;
        }
    }

    /// <summary>Whether the consumer has found a loss, and hasn't gone back since.</summary>
    public bool IsBeyondLoss
    {
        get
        {
            lock (_gate) return _loss is not null && _loss.Position == _position;
        }
    }

    /// <summary>When a rebalance last took the queue from this consumer, as a timestamp of the monotonic clock.</summary>
    public long ReleasedAt { get; set; }

    /// <summary>Whether the consumer may use and commit its position on this connection without a comparison.</summary>
    public bool IsValidAt(NodeConnection node)
    {
        lock (_gate) return _position is null || (IsNotedAt(node) && calls.Lasts(node));
    }

    public int Interruptions { get; private set; }

    /// <summary>A request has failed. Behind a proxy, that is the only sign of a broker's restart.</summary>
    public void Interrupted()
    {
        lock (_gate) (_validAtMaster, _validAtSlave, Interruptions) = (null, null, Interruptions + 1);
    }

    /// <summary>Replaces a loss, unless the consumer has found another one meanwhile.</summary>
    public void ReplaceLoss(TailLoss known, TailLoss? rest)
    {
        lock (_gate) _loss = _loss == known ? rest : _loss;
    }

    /// <summary>The position has moved on purpose, so the old one says nothing about it.</summary>
    public void Forget()
    {
        lock (_gate) (_position, _reset) = (null, null);
    }

    /// <summary>
    /// Learns the message before an offset that the consumer hasn't reached by reading. Returns the offset at which it continues, which
    /// is an earlier one when the queue has lost what this consumer read at an earlier assignment.
    /// </summary>
    public async ValueTask<long> BeginAsync(NodeConnection node, long offset, CancellationToken cancellationToken)
    {
        var earlier = Position();
        if (earlier?.Offset == offset) return TakeReset() ?? offset;
        // An offset before the position may also be one of a deleted topic, which Apache 4.9 keeps.
        if (earlier is { } old && (offset < old.Offset || !IsValidAt(node)))
        {
            var found = await CompareAsync(node, cancellationToken).ConfigureAwait(false);
            if (found < old.Offset) offset = Math.Min(offset, found.Value);
        }

        if (await LearnAsync(node, offset, cancellationToken).ConfigureAwait(false) is { } position)
        {
            lock (_gate)
            {
                (_position, _validAtMaster, _validAtSlave) = (position, null, null);
                if (position.UnseenFrom == offset) NoteValid(node);
            }
        }

        return TakeReset() ?? offset;
    }

    /// <summary>Examines a node's answer to a pull. Returns the offset that the consumer must pull instead, or null.</summary>
    public async ValueTask<long?> CheckAsync(NodeConnection node, long asked, PullResult answer, CancellationToken cancellationToken)
    {
        if (Position() is not { } position || position.Offset != asked) return null;
        var needsComparison = !IsValidAt(node) || answer.MaxOffset < position.Offset
            || await _restarts.HasRestartedAsync(node.Address, position, answer, cancellationToken).ConfigureAwait(false);
        var next = needsComparison ? await CompareAsync(node, cancellationToken).ConfigureAwait(false) : null;
        return TakeReset() ?? (next < position.Offset ? next : null);
    }

    /// <summary>The consumer has taken a node's answer to a pull.</summary>
    /// <param name="askedAt">When it sent the pull, as a timestamp of the monotonic clock.</param>
    /// <param name="standsIn">The node is a slave that the master hasn't suggested, so it may have messages that the master lacks.</param>
    public void Pass(NodeConnection node, long asked, PullResult answer, SubscriptionData filter, long askedAt, bool standsIn)
    {
        lock (_gate)
        {
            var hasAdvanced = answer.Messages.Count > 0 || answer.NextBeginOffset != asked;
            if (!hasAdvanced || _position is not { } position || position.Offset != asked) return;
            if (answer.Messages is [.., var message])
            {
                position = ReadPosition.After(SeenMessage.Of(message, time.GetTimestamp()));
            }
            else if (node.IsMaster)
            {
                position = position with { UnseenUntilMs = Math.Max(position.UnseenUntilMs, BrokerTimeMs(position.Last, askedAt)) };
            }

            _position = position with { Offset = answer.NextBeginOffset, Filter = filter };
            if (standsIn) _validAtMaster = null;
        }
    }

    /// <summary>Returns what the master may store as the group's progress. The next owner of the queue can't tell a wrong one.</summary>
    public async ValueTask<long> LimitAsync(NodeConnection master, long progress, CancellationToken cancellationToken)
    {
        long? next = null;
        try
        {
            if (!IsValidAt(master)) next = await CompareAsync(master, cancellationToken).ConfigureAwait(false);
        }
        catch (RocketMQResponseException e) when (!e.IsTransient)
        {
            // A broker that refuses the group's pulls still stores its progress.
        }

        lock (_gate) return _reset ?? Math.Min(progress, next ?? progress);
    }

    /// <summary>Compares the position with a node's queue, and notes the result. Returns where the consumer continues, or null.</summary>
    public async ValueTask<long?> CompareAsync(NodeConnection node, CancellationToken cancellationToken)
    {
        if (Position() is not { } position) return null;
        if (await position.CompareAsync(Probe(node), node, cancellationToken).ConfigureAwait(false) is not { } next) return null;
        lock (_gate)
        {
            if (_position != position) return next;
            var isIntact = next >= position.Offset;
            if (isIntact) NoteValid(node);
            if (isIntact || _loss?.Position == position) return next;
            (_loss, _validAtMaster, _validAtSlave) = (new TailLoss(position, position.Offset, time.GetTimestamp()), null, null);
        }

        Report(position, next);
        return next;
    }

    /// <summary>Returns a time that the broker's clock had passed when the consumer sent a pull.</summary>
    private long BrokerTimeMs(SeenMessage? last, long askedAt)
    {
        var byOwnClock = (time.GetUtcNow() - time.GetElapsedTime(askedAt) - LargestClockLead).ToUnixTimeMilliseconds();
        if (last is not { } seen) return byOwnClock;
        var sinceSeenMs = time.GetElapsedTime(seen.SeenAt, askedAt).TotalMilliseconds * SlowestClock;
        return Math.Max(byOwnClock, seen.StoredMs + (long)sinceSeenMs);
    }

    /// <summary>Null: the node is a slave that shows no messages.</summary>
    private async ValueTask<ReadPosition?> LearnAsync(NodeConnection node, long offset, CancellationToken cancellationToken)
    {
        if (offset == 0) return ReadPosition.AtBeginning(offset);
        var answer = await TryReadAsync(node, offset - 1, cancellationToken).ConfigureAwait(false);
        if (answer is null)
        {
            // A proxy gives the same error for a broker that it can't reach. This request then fails too, and the consumer tries again.
            await calls.MaxOffsetAsync(queue, cancellationToken).ConfigureAwait(false);
            answer = await TryReadAsync(node, offset - 1, cancellationToken).ConfigureAwait(false);
        }

        // The message is damaged, which must not stop a consumer that has passed it.
        if (answer is null) return ReadPosition.AtBeginning(offset);
        if (QueueProbe.MessageAt(offset - 1, answer) is { } last) return ReadPosition.After(SeenMessage.Of(last, time.GetTimestamp()));
        if (offset <= answer.MaxOffset) return node.IsMaster || offset <= answer.MinOffset ? ReadPosition.AtBeginning(offset) : null;
        // The offset lies beyond the queue. Whether the node lags or has lost the tail, what it stores from now on is new to the group.
        return new ReadPosition(offset, null, 0, time.GetUtcNow().ToUnixTimeMilliseconds());
    }

    /// <summary>Null: the node answers with a general error.</summary>
    private async ValueTask<PullResult?> TryReadAsync(NodeConnection node, long offset, CancellationToken cancellationToken)
    {
        try
        {
            return await Probe(node).ReadAsync(offset, cancellationToken).ConfigureAwait(false);
        }
        catch (RocketMQResponseException e) when (e is { Code: ResponseCode.SystemError, IsTransient: true })
        {
            return null;
        }
    }

    private void Report(ReadPosition position, long next)
    {
        if (position is { Last: null, Filter: null }) Log.OffsetBeyondQueue(logger, calls.Group, position.Offset, queue, next);
        else if (next == 0) Log.QueueRestarted(logger, queue, position.Offset);
        else Log.TailLost(logger, queue, next, position.Offset);
    }

    private QueueProbe Probe(NodeConnection node) => new(calls, node.Address, queue, offset =>
    {
        lock (_gate) _reset = offset;
    });

    private ReadPosition? Position()
    {
        lock (_gate) return _position;
    }

    private long? TakeReset()
    {
        lock (_gate)
        {
            var reset = _reset;
            if (reset is not null) (_position, _reset) = (null, null);
            return reset;
        }
    }

    private bool IsNotedAt(NodeConnection node) => node == (node.IsMaster ? _validAtMaster : _validAtSlave);

    private void NoteValid(NodeConnection node)
    {
        if (node.IsMaster) _validAtMaster = node;
        else _validAtSlave = node;
    }
}

/// <summary>Messages that another member of the group would skip.</summary>
/// <param name="Position">The queue has lost messages before it.</param>
/// <param name="End">No member skips a message from this offset on.</param>
/// <param name="FoundAt">A timestamp of the monotonic clock.</param>
internal sealed record TailLoss(ReadPosition Position, long End, long FoundAt);

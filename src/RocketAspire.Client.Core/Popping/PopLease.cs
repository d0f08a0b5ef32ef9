using RocketAspire.Client.Common;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Popping;

/// <summary>
/// A popped message with its current receipt. Each change of the invisible time replaces the receipt, and brokers answer an old one with
/// success and ignore it. So the lease sends one request at a time, and none after its time has ended.
/// </summary>
/// <remarks>
/// The invisible time counts from the broker's time of the pop, so a late answer shortens the lease. When the answer to a renewal or a
/// settlement is lost, the message can come again although it was finished.
/// </remarks>
internal sealed class PopLease
{
    // A new leader takes over within this time. A longer wait would keep workers from the messages of other brokers.
    private static readonly TimeSpan FailoverTime = TimeSpan.FromSeconds(5);

    // The client replaces a dead connection within this time. Without its acknowledgement an ordered queue would stay locked.
    private static readonly TimeSpan DeadConnectionTime = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan GiveBackDelay = TimeSpan.FromMilliseconds(100);

    // Apache's broker lets an acknowledgement wait this long for a thread. Repeating it sooner would only lengthen that line.
    private static readonly TimeSpan BrokerQueueTime = TimeSpan.FromSeconds(3);

    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly RocketMQClient _client;
    private readonly string _group;
    private ReceiptHandle _handle;
    private volatile bool _isSettled;

    // A timestamp of the monotonic clock, because the broker's clock may differ from this machine's.
    private long _until;

    // Real time, because the broker's clock runs also when a test holds the client's.
    private long _receiptAt;

    /// <param name="pop">Identifies the answer that contained the message.</param>
    /// <param name="age">How much of the invisible time may have passed before this answer arrived.</param>
    public PopLease(PopSession session, PopSource source, object pop, RocketMQReceivedMessage message, ReceiptHandle handle, TimeSpan age)
    {
        (Session, Source, Pop, Message, _handle) = (session, source, pop, message, handle);
        (_client, _group) = (session.Client, session.Settings.Group);
        _receiptAt = _client.SystemTime.GetTimestamp();
        _until = After(session.InvisibleTime - age);
        DueAt = After(TimeSpan.Zero);
        message.Lease = this;
    }

    public PopSession Session { get; }

    public PopSource Source { get; }

    public object Pop { get; }

    /// <summary>The member consumed in order when it popped the message. It may have found its group ordered since.</summary>
    public bool IsInOrder { get; init; }

    public RocketMQReceivedMessage Message { get; }

    /// <summary>In order only: the messages that the same pop has brought from its queue or Lite topic, including this one.</summary>
    public List<PopLease>? Run { get; set; }

    /// <summary>A broker has stored a copy of the message as a dead letter.</summary>
    public bool HasDeadLetter { get; set; }

    /// <summary>How long the message stays hidden; negative after that.</summary>
    public TimeSpan Left => _client.Time.GetElapsedTime(_client.Time.GetTimestamp(), Volatile.Read(ref _until));

    public DateTimeOffset InvisibleUntil => _client.Time.GetUtcNow() + Left;

    public bool IsExpired => Left <= TimeSpan.Zero;

    public bool IsSettled => _isSettled;

    /// <summary>An ordered pop has brought an earlier message of the same queue. The broker counts that one's failures for both.</summary>
    public bool FollowsAnother { get; set; }

    /// <summary>The broker's time of the current receipt, in Unix milliseconds.</summary>
    public long PopTime => _handle.Receipt.PopTime;

    /// <summary>The receipt is that of a retry's original, see <see cref="SlowRetries"/>.</summary>
    public bool IsMoved { get; private set; }

    /// <summary>The topics in which the broker may hide the message.</summary>
    public string[] Topics => [Source.Topic, Message.WireTopic];

    /// <summary>Since when the message may go to a handler, as a timestamp of the monotonic clock. A retry's delay puts it off.</summary>
    public long DueAt { get; private set; }

    private string Topic => IsMoved ? Message.WireTopic : Source.Topic;

    /// <summary>A batch passes over a queue that the topic has lost, where a single acknowledgement reports it.</summary>
    private bool MayJoinBatch => !IsInOrder && !Source.IsOfRetries && Source.Queues.Contains(Message.Queue);

    /// <summary>A request for the message is under way.</summary>
    public bool IsBusy => _turn.CurrentCount == 0;

    /// <param name="first">Runs before the acknowledgement, while the lease is known to be valid.</param>
    /// <param name="hasTime">Whether the caller can still wait for a slow or busy broker; null: it can't.</param>
    /// <exception cref="RocketMQReceiptExpiredException">The invisible time has ended.</exception>
    public Task AcknowledgeAsync(Func<ValueTask>? first = null, Func<bool>? hasTime = null) => InTurnAsync(async () =>
    {
        if (first is not null) await first().ConfigureAwait(false);
        var fields = _handle.ToAcknowledgement(Topic, _group).ToExtFields();
        await AskAsync(RequestCode.AckMessage, fields, hasTime, MayJoinBatch).ConfigureAwait(false);
        _isSettled = true;
    });

    /// <summary>Hides the message for this time from now, and keeps it in hand.</summary>
    /// <inheritdoc cref="AcknowledgeAsync" path="/exception"/>
    public Task RenewAsync(TimeSpan time) => ChangeAsync(time, isPutOff: false, settles: false);

    /// <summary>Lets the group receive the message again after this time.</summary>
    /// <inheritdoc cref="AcknowledgeAsync" path="/exception"/>
    public Task RetryAsync(TimeSpan after) => ChangeAsync(after, isPutOff: false, settles: true);

    /// <summary>Returns a message that the application hasn't seen. Apache's brokers count this as a failed delivery.</summary>
    /// <inheritdoc cref="AcknowledgeAsync" path="/exception"/>
    public Task GiveBackAsync()
    {
        var early = -_client.Time.GetElapsedTime(DueAt);
        return ChangeAsync(early > GiveBackDelay ? early : GiveBackDelay, isPutOff: true, settles: true);
    }

    public void PutOff(TimeSpan time) => DueAt = After(time);

    /// <summary>Hides a retry's original for the rest of the invisible time, and only then acknowledges the retry.</summary>
    /// <inheritdoc cref="AcknowledgeAsync" path="/exception"/>
    public Task MoveToAsync(MessageRecord original) => InTurnAsync(async () =>
    {
        var (retry, offset) = (_handle, original.QueueOffset);
        // Brokers write the new checkpoint without looking for the old one.
        var receipt = new PopReceipt(offset, PopTime, 1, 0, 0, Source.BrokerName, original.QueueId, offset);
        await ReplaceAsync(new(receipt, original.PhysicalOffset), original.Topic, Left, isPutOff: false).ConfigureAwait(false);
        IsMoved = true;
        await AskAsync(RequestCode.AckMessage, retry.ToAcknowledgement(Source.Topic, _group).ToExtFields()).ConfigureAwait(false);
    });

    /// <summary>A request failed because of the cluster, or because the lease or its client has ended meanwhile.</summary>
    public static bool IsFailure(Exception e) => Failures.IsCluster(e) || e is InvalidOperationException;

    private Task ChangeAsync(TimeSpan time, bool isPutOff, bool settles) => InTurnAsync(async () =>
    {
        await ReplaceAsync(_handle, Topic, time, isPutOff).ConfigureAwait(false);
        _isSettled = settles;
    });

    private async Task ReplaceAsync(ReceiptHandle handle, string topic, TimeSpan time, bool isPutOff)
    {
        const int Code = RequestCode.ChangeMessageInvisibletime;
        await WaitForNextTickAsync().ConfigureAwait(false);
        var until = After(time);
        var header = handle.ToChange(topic, _group, Math.Max(1, (long)time.TotalMilliseconds), isPutOff);
        var answer = await AskAsync(Code, header.ToExtFields()).ConfigureAwait(false);
        if (!RequestHeader.TryRead<ChangeInvisibleTimeResponseHeader>(answer.ExtFields, out var changed, out _) || changed.PopTime <= 0)
        {
            // Apache's broker answers with success and a receipt of zeros when the group's offset has passed an ordered message.
            Volatile.Write(ref _until, _client.Time.GetTimestamp());
            throw new RocketMQReceiptExpiredException(Message.MessageId);
        }

        (_handle, _receiptAt) = (handle.After(changed), _client.SystemTime.GetTimestamp());
        Volatile.Write(ref _until, until);
    }

    private async Task WaitForNextTickAsync()
    {
        if (_client.SystemTime.GetElapsedTime(_receiptAt) >= ReceiptHandle.LeastAge) return;
        await Task.Delay(ReceiptHandle.LeastAge, _client.SystemTime).ConfigureAwait(false);
        if (IsExpired) throw new RocketMQReceiptExpiredException(Message.MessageId);
    }

    // No request is cancelled: the broker might carry it out, and its new receipt would be lost.
    private async Task InTurnAsync(Func<Task> request)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_turn).ConfigureAwait(false);
        if (_isSettled) throw new InvalidOperationException($"message {Message.MessageId} is already settled");
        if (IsExpired) throw new RocketMQReceiptExpiredException(Message.MessageId);
        await request().ConfigureAwait(false);
    }

    /// <summary>Asks the master of the message's broker group, and its successor when it fails.</summary>
    /// <param name="joinsBatch">The first attempt may be a part of a batch of acknowledgements.</param>
    private async Task<RemotingCommand> AskAsync(int code, ExtFields fields, Func<bool>? hasTime = null, bool joinsBatch = false)
    {
        var (broker, started) = (Source.BrokerName, _client.Time.GetTimestamp());
        var timeout = _client.Connection.Options.RequestTimeout + (hasTime is null ? TimeSpan.Zero : BrokerQueueTime);
        fields.For(broker);
        for (; ; joinsBatch = false)
        {
            try
            {
                var address = _client.Routes.MasterOf(broker) ?? throw new RocketMQBrokerNotFoundException(broker);
                var answer = joinsBatch ? await Source.Batches.TrySendAsync(address, _handle.Receipt, timeout).ConfigureAwait(false) : null;
                answer ??= await _client.Connection.AskAsync(address, Session.Request(code, fields), CancellationToken.None, timeout)
                    .ConfigureAwait(false);
                answer.Demand(address, code);
                Source.NoteSettlement(Message.Queue, null);
                return IsExpired ? throw new RocketMQReceiptExpiredException(Message.MessageId) : answer;
            }
            catch (RocketMQResponseException e) when (RefusedCodes.AreAboutAccount(e.Code, e.Remark))
            {
                Source.NoteSettlement(Message.Queue, e);
                throw;
            }
            catch (Exception e) when (Failures.IsTransient(e) && Left > RetryDelay
                && _client.Time.GetElapsedTime(started) < LimitAfter(e, hasTime?.Invoke() == true))
            {
                _client.Routes.RefreshSoon();
                await Task.Delay(RetryDelay, _client.Time).ConfigureAwait(false);
            }
        }
    }

    private TimeSpan LimitAfter(Exception failure, bool hasTime) => failure switch
    {
        RocketMQResponseException { Code: ResponseCode.SystemBusy } when hasTime => TimeSpan.MaxValue,
        RemotingTimeoutException or RemotingSendException when hasTime || IsInOrder || Source.IsOfRetries => DeadConnectionTime,
        _ => FailoverTime,
    };

    private long After(TimeSpan time) => _client.Time.GetTimestamp() + (long)(time.TotalSeconds * _client.Time.TimestampFrequency);
}

using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// How many messages a queue buffers, and how they are requested. <c>NotesProgress</c>: finished messages change the progress without a
/// commit by the application. <c>CommitsByPull</c>: pulls carry the progress to the broker.
/// </summary>
internal sealed record FetchSettings(
    string Group,
    string? Namespace,
    int BatchSize,
    int MaxCount,
    long MaxBytes,
    long MaxTotalBytes,
    int MaxSpan,
    TimeSpan PollTimeout,
    bool NotesProgress,
    bool CommitsByPull,
    ConsumeFromWhere? ChosenStart,
    DateTimeOffset FromTime
)
{
    public ConsumeFromWhere From => ChosenStart ?? ConsumeFromWhere.FirstOffset;

    /// <summary>Null: one handler or reader gets all messages.</summary>
    public IHandlerRoutes? Routes { get; init; }

    /// <summary>
    /// Pulls carry an SQL expression too, which the broker then compiles each time. Otherwise it takes the group's from the last heartbeat
    /// of any member, which suits only members that share their queues.
    /// </summary>
    public bool SendsSql { get; init; }

    /// <summary>Whether the application gets a message that a broker has returned. Brokers compare only the hash codes of tags.</summary>
    public bool Selects(SubscriptionData subscription, RocketMQReceivedMessage message) =>
        subscription is { IsTagType: true, Tags.Count: > 0 }
            ? subscription.Tags.Contains(message.Tag)
            : Routes is null || PopTopics.IsRetry(subscription.Topic) || !Routes.Skips(message);
}

/// <summary>
/// Fetches one queue's messages until the queue is dropped: waits for room, pulls (the broker holds the pull while it has no messages), and
/// retries after failures.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/client/src/main/java/org/apache/rocketmq/client/impl/consumer/DefaultMQPushConsumerImpl.java
/// </remarks>
internal sealed class QueueFetcher(
    RocketMQClient client, FetchSettings settings, SubscriptionData subscription, QueueCursor cursor, QueueIntake intake,
    Func<ConsumerQueue, bool> mayFetch, ILogger logger)
{
    private static readonly TimeSpan FailureDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PausedDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RedirectDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan FirstAvoidance = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestAvoidance = TimeSpan.FromSeconds(30);

    // Apache's brokers look for expired pulls only this often. A pull that the client has given up would take an operator's reset.
    private static readonly TimeSpan LatestExpiry = TimeSpan.FromSeconds(5);

    // A broker needs longer for a restart.
    private static readonly TimeSpan LongestSafeBreak = TimeSpan.FromSeconds(5);

    private readonly ConsumerQueue _queue = cursor.Queue;
    private readonly MessageQueue _name = cursor.Queue.Queue;

    // The broker id to read from, and the address of the broker that failed. It is avoided for a period that doubles with each failure,
    // because the next leader of a DLedger group may soon answer at the same address.
    private long _brokerId = BrokerData.MasterId;
    private string _reading = "";
    private long _readingId;
    private string? _avoided;
    private long _avoidedSince;
    private TimeSpan _avoidance = FirstAvoidance;
    private bool _hasFailed;
    private NodeConnection? _lockedAt;
    private bool _wasInterrupted;
    private long _answeredAt = client.Time.GetTimestamp();

    public required GroupOrder Order { get; init; }

    /// <summary>Asks the master for the queue's lock again. False: the queue is dropped. Null: the queue needs no lock.</summary>
    public required Func<ConsumerQueue, CancellationToken, ValueTask<bool>>? ConfirmLock { get; init; }

    private string Work => FailureLog.Reading(settings.Group, _name.Topic, _name.BrokerName);

    public async Task RunAsync()
    {
        await FetchAsync().ConfigureAwait(false);
        EndFailure();
    }

    private async Task FetchAsync()
    {
        var stop = _queue.Fetching.Token;
        while (!_queue.IsDropped)
        {
            try
            {
                if (_queue.NextOffset < 0) await Order.LearnAsync(_name.BrokerName).WaitAsync(stop).ConfigureAwait(false);
                var mayBegin = mayFetch(_queue);
                // Also in a paused queue, so that messages which arrive during the pause aren't before the start of a new group.
                if (mayBegin && _queue.NextOffset < 0) await cursor.BeginAsync(stop).ConfigureAwait(false);
                if (mayBegin) _queue.SetStarted();
                if (!mayBegin || _queue.IsPaused || _queue.IsPausedByConsumer || !_queue.HasShare())
                {
                    if (_queue.Refusal is null) EndFailure();
                    await Task.Delay(PausedDelay, client.Time, stop).ConfigureAwait(false);
                    continue;
                }

                var maxSpan = _queue.IsOrdered ? int.MaxValue : settings.MaxSpan;
                var room = _queue.WaitForRoomAsync(settings.MaxCount, settings.MaxBytes, maxSpan);
                if (!room.IsCompleted) await room.ConfigureAwait(false);
                else if (!_queue.IsDropped) await PullWithRoomAsync(stop).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (_queue.IsDropped)
            {
                return;
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                // A start at the first message misses nothing, however late the broker answers.
                var isLate = Failures.IsTransport(e) || e is RocketMQResponseException { Code: ResponseCode.SubscriptionGroupNotExist };
                if (e is OffsetAtMasterException || (isLate && settings.From == ConsumeFromWhere.FirstOffset)) _queue.SetStarted();
                if (!await RecoverAsync(e, stop).ConfigureAwait(false)) return;
            }
            catch (Exception e) when (!_queue.IsDropped)
            {
                NoteFailure(e);
                await Task.Delay(Jitter.Of(FailureDelay), client.Time, CancellationToken.None).ConfigureAwait(false);
            }
        }
    }

    private async ValueTask PullWithRoomAsync(CancellationToken cancellationToken)
    {
        // A broker that doesn't answer must not keep room from the others.
        if (!_hasFailed) intake.Reserve();
        try
        {
            await PullAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            intake.Release();
        }
    }

    private async ValueTask PullAsync(CancellationToken cancellationToken)
    {
        var node = ChooseNode();
        if (node.IsMaster && !await HasLockAtAsync(node, cancellationToken).ConfigureAwait(false)) return;
        // A proxy hides a broker's restart from a consumer that sends it neither pulls nor commits meanwhile.
        var wasAbsent = !settings.CommitsByPull && !_hasFailed && client.Time.GetElapsedTime(_answeredAt) > LongestSafeBreak;
        if (wasAbsent && await client.Connection.Proxies.IsProxyAsync(node.Address, cancellationToken).ConfigureAwait(false))
            cursor.Tail.Interrupted();
        var asked = _queue.NextOffset;
        var start = await cursor.Tail.BeginAsync(node, asked, cancellationToken).ConfigureAwait(false);
        if (start != asked)
        {
            await cursor.MoveAsync(asked, start, cancellationToken).ConfigureAwait(false);
            return;
        }

        _queue.LastPullMs = client.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var started = client.Time.GetTimestamp();
        var timeout = settings.PollTimeout + LatestExpiry + client.Connection.Options.RequestTimeout;
        var request = Request(asked, cursor.TakeProgress(node));
        var answer = await client.Connection.AskAsync(node.Address, request, timeout, client.SilentBrokers.ForPull(), cancellationToken)
            .ConfigureAwait(false);
        var result = MessagePuller.Read(node.Address, answer);
        _answeredAt = client.Time.GetTimestamp();
        var standsIn = !node.IsMaster && _brokerId == BrokerData.MasterId;
        _brokerId = result.SuggestedBrokerId;
        _queue.BrokerEnd = result.MaxOffset;
        var isPassedOn = result.Status == PullStatus.NoMatchedMessage && result.NextBeginOffset == asked;
        var back = isPassedOn || result.IsReset
            ? null
            : await cursor.Tail.CheckAsync(node, asked, result, cancellationToken).ConfigureAwait(false);
        _queue.Refusal = null;
        EndFailure();
        if (_avoided is null) _avoidance = FirstAvoidance;
        if (back is { } next)
            await cursor.MoveAsync(asked, next, cancellationToken).ConfigureAwait(false);
        else if (isPassedOn && result.SuggestedBrokerId != _readingId)
            await FollowAsync(cancellationToken).ConfigureAwait(false);
        else if (result.Status == PullStatus.OffsetIllegal)
            await CorrectAsync(asked, result, cancellationToken).ConfigureAwait(false);
        else if (intake.Take(asked, result, client.Time.GetElapsedTime(started)) is { } taken)
            cursor.Tail.Pass(node, asked, taken, subscription, started, standsIn);
    }

    /// <summary>A master that has restarted or changed knows no locks, and may have given this one to another member.</summary>
    private async ValueTask<bool> HasLockAtAsync(NodeConnection master, CancellationToken cancellationToken)
    {
        var isInDoubt = _wasInterrupted || master != (_lockedAt ?? master);
        if (isInDoubt && ConfirmLock is not null && !await ConfirmLock(_queue, cancellationToken).ConfigureAwait(false)) return false;
        (_lockedAt, _wasInterrupted) = (master, false);
        return true;
    }

    private NodeConnection ChooseNode()
    {
        if (_avoided is not null && client.Time.GetElapsedTime(_avoidedSince) > _avoidance) _avoided = null;
        // Only a failure of the slave is a reason to try a master that keeps heartbeats waiting.
        if (!_hasFailed && client.Routes.MasterOf(_name.BrokerName) is { } master && client.Heartbeats.HasJustTimedOut(master))
            _avoided = master;
        var node = client.Routes.ReaderOf(_name.BrokerName, _brokerId, _avoided) ?? throw new RocketMQResponseException(
            _name.BrokerName, RequestCode.PullMessage, ResponseCode.BrokerNotExist, "no route contains a broker of this group");
        (_reading, _readingId) = node;
        return cursor.ConnectionTo(node);
    }

    /// <param name="progress">The offset that the broker stores for the group; -1: none.</param>
    private RemotingCommand Request(long offset, long progress)
    {
        var hasFilter = subscription.IsTagType || settings.SendsSql;
        var header = new PullMessageRequestHeader
        {
            ConsumerGroup = settings.Group,
            Topic = _name.Topic,
            QueueId = _name.QueueId,
            QueueOffset = offset,
            MaxMsgNums = settings.BatchSize,
            // The request contains the tags, so that a broker without this client's heartbeat can filter. After a failure the broker
            // answers at once, which ends the report.
            SysFlag =
                (_hasFailed ? 0 : PullSysFlag.Suspend)
                | (progress > 0 ? PullSysFlag.CommitOffset : 0)
                | (hasFilter ? PullSysFlag.Subscription : 0),
            CommitOffset = Math.Max(0, progress),
            SuspendTimeoutMillis = (long)settings.PollTimeout.TotalMilliseconds,
            Subscription = hasFilter ? subscription.SubString : null,
            SubVersion = subscription.SubVersion,
            ExpressionType = subscription.ExpressionType,
        };
        return client.Connection.Request(RequestCode.PullMessage, header.ToExtFields().For(_name.BrokerName));
    }

    /// <summary>
    /// Follows a broker that returned no messages and suggested another broker. The route may lack that one: followers of a DLedger group
    /// answer like this while the group has no leader, or one that the route doesn't contain yet.
    /// </summary>
    private async ValueTask FollowAsync(CancellationToken cancellationToken)
    {
        await client.Routes.RefreshBrokersAsync(_name.Topic, cancellationToken).ConfigureAwait(false);
        if (client.Routes.ReaderOf(_name.BrokerName, _brokerId, _avoided)?.Address == _reading)
            await Task.Delay(RedirectDelay, client.Time, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Handles an offset outside the queue: the broker has deleted the messages, or the queue was created again.</summary>
    private async ValueTask CorrectAsync(long asked, PullResult result, CancellationToken cancellationToken)
    {
        if (result.IsReset) Log.OffsetsReset(logger, settings.Group, 1, _name.Topic);
        else if (asked < result.MinOffset) Log.MessagesExpired(logger, settings.Group, result.MinOffset - asked, _name, result.MinOffset);
        else Log.OffsetCorrected(logger, _name, asked, result.NextBeginOffset, result.MinOffset, result.MaxOffset);
        if (result.NextBeginOffset == asked)
        {
            await Task.Delay(Jitter.Of(FailureDelay), client.Time, cancellationToken).ConfigureAwait(false);
            return;
        }

        await cursor.MoveAsync(asked, result.NextBeginOffset, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The consumer waits for a missing topic without a report, as it does at its start.</summary>
    private void NoteFailure(Exception failure)
    {
        if (failure is RocketMQResponseException { Code: ResponseCode.TopicNotExist }) return;
        _hasFailed = true;
        client.FailureLog.RequestFailed(Work, failure);
        if (failure is RocketMQResponseException { IsTransient: false } refusal) _queue.Refusal = refusal;
    }

    private void EndFailure()
    {
        if (_hasFailed) client.FailureLog.Ended(Work);
        _hasFailed = false;
    }

    private void Avoid(string address)
    {
        (_avoided, _avoidedSince) = (address, client.Time.GetTimestamp());
        _avoidance = _avoidance * 2 < LongestAvoidance ? _avoidance * 2 : LongestAvoidance;
    }

    /// <summary>Prepares the next attempt after a failure. False: the queue was dropped.</summary>
    private async ValueTask<bool> RecoverAsync(Exception failure, CancellationToken stop)
    {
        try
        {
            if (Failures.IsTransient(failure)) cursor.Tail.Interrupted();
            _wasInterrupted |= Failures.IsTransient(failure);
            NoteFailure(failure);
            var first = _avoided is null;
            if (Failures.IsTransport(failure)) Avoid(_reading);
            if (
                failure is RocketMQResponseException
                {
                    Code: ResponseCode.SubscriptionNotExist
                        or ResponseCode.SubscriptionNotLatest
                        or ResponseCode.FilterDataNotExist
                        or ResponseCode.FilterDataNotLatest
                }
            )
            {
                client.Heartbeats.SendSoon();
            }
            if (Failures.IsTransient(failure)) await client.Routes.RefreshBrokersAsync(_name.Topic, stop).ConfigureAwait(false);
            else await client.Routes.RefreshAsync(_name.Topic, stop).ConfigureAwait(false);
            // The first attempt at another broker of the group starts without a delay.
            if (
                first
                && _avoided is { } avoided
                && client.Routes.ReaderOf(_name.BrokerName, _brokerId, _avoided) is { } other
                && other.Address != avoided
            )
            {
                return true;
            }
            await Task.Delay(Jitter.Of(FailureDelay), client.Time, stop).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (_queue.IsDropped)
        {
            return false;
        }
        catch (RocketMQException)
        {
            // The name servers don't answer either.
            await Task.Delay(Jitter.Of(FailureDelay), client.Time, CancellationToken.None).ConfigureAwait(false);
            return !_queue.IsDropped;
        }
    }
}

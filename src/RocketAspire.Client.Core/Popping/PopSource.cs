using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Popping;

/// <summary>One topic at one broker group. It sends one pop at a time, and keeps how the last one ended.</summary>
/// <remarks>
/// A connection that dies during the answer to an unordered pop leaves its messages hidden for their invisible time. The answer to a pop
/// that timed out is still taken for two minutes, but a stop doesn't wait for it. A stop does wait for an ordered pop, and so can take
/// about 3 s longer in an ordered group or with retries in progress.
/// </remarks>
internal sealed class PopSource(PopSession session, string topic, string brokerName)
{
    /// <summary>Brokers refuse a pop for more messages.</summary>
    public const int MaxMessages = 32;

    /// <summary>
    /// Apache's brokers notice a message that returns, or an ordered queue that a crashed member frees, only when a waiting pop ends.
    /// </summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(3);

    // Apache's brokers limit the bytes of each queue, but not those of a whole answer. So the client reads answers of up to 144 MiB. It
    // asks for fewer messages after large ones, and for one after a failed connection.
    private const int WantedBytes = 8 * 1024 * 1024;

    private static readonly TimeSpan FailureDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan EarlyAnswerDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LateAnswerTime = TimeSpan.FromMinutes(2);

    // Apache's synchronous master waits for a dead slave once for each queue in the answer.
    private static readonly TimeSpan SlowPopTime = TimeSpan.FromMilliseconds(800);
    private static readonly TimeSpan SlowPopDelay = TimeSpan.FromMilliseconds(200);

    private readonly RocketMQClient _client = session.Client;
    private readonly PopClock _clock = new(session.Client.Time);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _retired = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Task? _starting;
    private volatile SubscriptionData? _popped;
    private volatile Refused? _refusedSettlement;
    private (long Since, TimeSpan Time) _rest;
    private int _fitting = MaxMessages;
    private int _earlyAnswers;

    // By queue, the ordered attempt whose answer was lost.
    private readonly Dictionary<int, string> _lostAttempts = [];

    /// <summary>The topic including its namespace.</summary>
    public string Topic => topic;

    public string BrokerName => brokerName;

    public AcknowledgementBatches Batches { get; } = new(session, topic, brokerName);

    /// <summary>
    /// A retry topic is always popped in order, which writes no checkpoints. Apache's broker takes the name in a checkpoint for
    /// <c>%RETRY%GROUP_TOPIC</c>: at any other retry topic it fails for ever, and then returns no group's expired messages.
    /// </summary>
    /// <remarks>
    /// In 5.3.3, <c>KeyBuilder.parseNormalTopic</c> throws at the shorter name, and the broker never passes that checkpoint of its revive
    /// queue.
    /// </remarks>
    public bool IsOfRetries { get; } = PopTopics.IsRetry(topic);

    /// <summary>
    /// Whether a stop waits for a pop that waits. A wait for a notification ends at once, and an ordered answer could otherwise lock a
    /// queue for the invisible time. A member that leaves ends its Lite subscriptions first, so that such a pop takes no message.
    /// </summary>
    public bool IsAwaitedAtStop => session.Lite is null;

    public IReadOnlyList<MessageQueue> Queues { get; set; } = [];

    /// <summary>The route or the subscriptions no longer contain it.</summary>
    public bool IsRetired => _retired.Task.IsCompleted;

    /// <summary>The group's start in each queue is fixed.</summary>
    public bool IsStarted => _starting?.IsCompletedSuccessfully == true;

    /// <summary>Messages probably wait at the broker, so that the next pop needn't wait.</summary>
    public bool HasMore { get; private set; } = true;

    /// <summary>The number of messages that the last pop has left at the broker.</summary>
    public long Backlog { get; private set; }

    /// <summary>The broker counts a Lite message that a member gives back as an attempt, as Apache's do.</summary>
    public bool CountsLiteGiveBacks { get; private set; }

    /// <summary>Why the last pop failed; null: it didn't, or the broker doesn't have the topic yet.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>A failure that doesn't pass by itself.</summary>
    public RocketMQException? Refusal => Failure is RocketMQException { IsTransient: false } refusal ? refusal : null;

    /// <summary>The account may pop messages, but not settle them, so that they come again and again.</summary>
    public RocketMQException? SettlementRefusal => _refusedSettlement?.Reason;

    /// <summary>How long the next pop should be put off, after a failure, a slow pop, or an early answer without messages.</summary>
    public TimeSpan RestLeft => _rest.Time == TimeSpan.Zero ? TimeSpan.Zero : _rest.Time - _client.Time.GetElapsedTime(_rest.Since);

    private string Work => FailureLog.Reading(session.Settings.Group, topic, brokerName);

    public void Retire()
    {
        _retired.TrySetResult();
        _client.FailureLog.Ended(Work);
    }

    /// <summary>Returns messages that are now hidden from the group's other members; none after a failure.</summary>
    /// <param name="wait">How long the broker holds the pop while it has no message.</param>
    /// <param name="queueId">-1: all queues.</param>
    /// <param name="ofOneQueue">In order only: the other queues stay free for other members.</param>
    public async Task<List<PopLease>> PopAsync(int max, TimeSpan wait, int queueId = -1, bool ofOneQueue = false)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_turn).ConfigureAwait(false);
        try
        {
            // The start of a new group waits long for a broker that is down, and a stop waits for this pop.
            await (await Task.WhenAny(StartAsync(), _retired.Task).ConfigureAwait(false)).ConfigureAwait(false);
            await (await Task.WhenAny(session.Order.LearnAsync(brokerName), _retired.Task).ConfigureAwait(false)).ConfigureAwait(false);
            var (began, asked) = (_client.Time.GetTimestamp(), _clock.IsKnown ? wait : TimeSpan.Zero);
            if (asked > TimeSpan.Zero && !session.IsInOrder) wait = await WaitForMessageAsync(wait).ConfigureAwait(false);
            if (IsRetired || (_popped = session.SubscriptionOf(topic)) is not { } subscription)
            {
                Rest(EarlyAnswerDelay);
                return [];
            }

            var isInOrder = session.IsInOrder;
            var isOrdered = isInOrder || IsOfRetries;
            var ask = new Ask(subscription, Math.Min(max, _fitting), wait, queueId);
            var needsTwoSteps = ofOneQueue && queueId < 0 && Queues.Count > 1;
            var (popped, age) = await (isOrdered ? AskInOrderAsync(ask, needsTwoSteps) : AskAsync(ask)).ConfigureAwait(false);
            // One early answer is usual: another member was quicker, or the message had another tag.
            _earlyAnswers = popped.Count == 0 && _client.Time.GetElapsedTime(began) < asked / 2 ? Math.Min(_earlyAnswers + 1, 20) : 0;
            if (_earlyAnswers > 1 && RestLeft <= TimeSpan.Zero) Rest(EarlyAnswerDelay * _earlyAnswers / 20);
            if (Failure is not null) _client.FailureLog.Ended(Work);
            Failure = null;
            return Select(subscription, popped, age, isInOrder);
        }
        catch (Exception e)
        {
            // The answer may have been too large for the connection or the timeout.
            if (Failures.IsTransport(e)) _fitting = 1;
            Fail(e);
            return [];
        }
    }

    /// <summary>Fixes the group's start, and waits for the end of a pop that carries a former filter. False: the broker failed.</summary>
    public async Task<bool> ReadyAsync()
    {
        try
        {
            await StartAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Fail(e);
            return e is OffsetAtMasterException;
        }

        if (_popped is not { } used || session.SubscriptionOf(topic)?.SelectsSame(used) != false) return true;
        await _turn.WaitAsync().ConfigureAwait(false);
        _turn.Release();
        return true;
    }

    /// <param name="refusal">Null: the broker has accepted a request for a message of this queue.</param>
    public void NoteSettlement(MessageQueue queue, RocketMQException? refusal)
    {
        if (refusal is not null) _refusedSettlement = new(queue.Topic, refusal);
        else if (_refusedSettlement?.Topic == queue.Topic) _refusedSettlement = null;
    }

    /// <summary>All callers share one attempt. After a failure the next caller makes another.</summary>
    private Task StartAsync()
    {
        lock (_gate) return _starting is { IsFaulted: false } known ? known : _starting = Failures.Observed(Task.Run(StoreStartsAsync));
    }

    /// <summary>
    /// A pop can only ask for the first or the last message. So the consumer stores the starts of a new group as one with queues does, and
    /// always asks for the first message, which also suits queues that are added later.
    /// </summary>
    private async Task<bool> StoreStartsAsync()
    {
        await session.Order.TryLearnAsync(Queues).ConfigureAwait(false);
        if (session.Lite is not null || IsOfRetries) return true;
        var startsAtFirst = session.Settings.Fetch.From == ConsumeFromWhere.FirstOffset;
        await Task.WhenAll(Queues.Select(queue => startsAtFirst ? session.Starts.ReportWaitingAsync(queue) : StoreAsync(queue)))
            .ConfigureAwait(false);
        return true;

        async Task StoreAsync(MessageQueue queue)
        {
            if (await session.Starts.FindAsync(queue, CancellationToken.None).ConfigureAwait(false) is ( > 0 and var start, false))
                await session.Calls.UpdateOffsetAsync(queue, start, CancellationToken.None, needsMaster: true).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Waits for a notification, which takes no message. A pop that waits in a dead or closing connection would hide its message for the
    /// invisible time. Returns how long the pop itself must wait.
    /// </summary>
    private async Task<TimeSpan> WaitForMessageAsync(TimeSpan wait)
    {
        if (IsRetired || session.SubscriptionOf(topic) is not { } subscription) return TimeSpan.Zero;
        var address = _client.Routes.MasterOf(brokerName) ?? throw new RocketMQBrokerNotFoundException(brokerName);
        var header = new NotificationRequestHeader
        {
            ConsumerGroup = session.Settings.Group,
            Topic = topic,
            PollTime = (long)wait.TotalMilliseconds,
            BornTime = _clock.Now(TimeSpan.Zero),
            ExpType = subscription.ExpressionType,
            Exp = subscription.SubString,
        };
        var request = session.Request(RequestCode.Notification, header.ToExtFields().For(brokerName));
        var answer = Failures.Observed(_client.Connection
            .AskAsync(address, request, CancellationToken.None, wait + _client.Connection.Options.RequestTimeout).AsTask());
        await Task.WhenAny(answer, _retired.Task).ConfigureAwait(false);
        if (IsRetired) return TimeSpan.Zero;
        var notification = await answer.ConfigureAwait(false);
        // Apache's brokers report the messages of a locked queue at once, and send no notification when it becomes free.
        var mayBeLocked = IsOfRetries && notification.ExtFields["hasMsg"] == "true";
        return notification.Code != ResponseCode.Success || mayBeLocked ? wait : TimeSpan.Zero;
    }

    /// <summary>
    /// A pop whose answer was lost blocks its queues for the invisible time, except for the same attempt. So this first repeats such an
    /// attempt, once in each queue.
    /// </summary>
    private async Task<(List<PoppedMessage> Popped, TimeSpan Age)> AskInOrderAsync(Ask ask, bool needsTwoSteps)
    {
        var queueIds = Queues.Select(static queue => queue.QueueId).Where(id => ask.QueueId < 0 || id == ask.QueueId);
        // One pop covers all Lite topics.
        if (session.Lite is not null) queueIds = [0];
        foreach (var id in queueIds.Where(_lostAttempts.ContainsKey))
        {
            var again = await AskAsync(ask with { Wait = TimeSpan.Zero, QueueId = id, AttemptId = _lostAttempts[id] })
                .ConfigureAwait(false);
            _lostAttempts.Remove(id);
            HasMore = true;
            if (again.Popped.Count > 0) return again;
        }

        ask = ask with { AttemptId = Guid.NewGuid().ToString("N") };
        try
        {
            return await (needsTwoSteps ? AskOneQueueAsync(ask) : AskAsync(ask)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RemotingTimeoutException or RemotingSendException)
        {
            foreach (var id in queueIds) _lostAttempts[id] = ask.AttemptId;
            throw;
        }
    }

    /// <summary>
    /// Lets the broker choose a free queue by asking for one message, and then repeats this attempt for more of that queue. Brokers neither
    /// block nor count a repeated attempt. Those before 5.1.1 know none, and answer it without messages.
    /// </summary>
    /// <remarks>A single pop for a batch would lock several queues.</remarks>
    private async Task<(List<PoppedMessage> Popped, TimeSpan Age)> AskOneQueueAsync(Ask ask)
    {
        var first = await AskAsync(ask with { Max = 1 }).ConfigureAwait(false);
        if (first.Popped is not [var head] || Backlog == 0 || ask.Max == 1 || IsRetired) return first;
        var (backlog, started) = (Backlog, _client.Time.GetTimestamp());
        // However the second pop fails, the first one has locked the queue.
        _lostAttempts[head.Record.QueueId] = ask.AttemptId!;
        var more = await AskAsync(ask with { Wait = TimeSpan.Zero, QueueId = head.Record.QueueId, Repeated = 1 }).ConfigureAwait(false);
        _lostAttempts.Remove(head.Record.QueueId);
        Backlog = Math.Max(0, backlog - Math.Max(0, more.Popped.Count - 1));
        HasMore = Backlog > 0;
        return more.Popped.Count > 0 ? more : (first.Popped, first.Age + _client.Time.GetElapsedTime(started));
    }

    // The pop isn't cancelled: the broker might hand out messages whose receipts then reach no member.
    private async Task<(List<PoppedMessage> Popped, TimeSpan Age)> AskAsync(Ask ask)
    {
        var address = _client.Routes.MasterOf(brokerName) ?? throw new RocketMQBrokerNotFoundException(brokerName);
        var wait = _clock.IsKnown ? ask.Wait : TimeSpan.Zero;
        var (request, started) = (Request(ask, (long)wait.TotalMilliseconds), _client.Time.GetTimestamp());
        var answer = await SendAsync(address, request, wait + _client.Connection.Options.RequestTimeout, ask).ConfigureAwait(false);
        var (took, knewTime) = (_client.Time.GetElapsedTime(started), _clock.IsKnown);
        var age = _clock.AgeOf(answer, took);
        _clock.Learn(answer);
        if (knewTime && PopClock.IsOverdue(answer)) return await AskAsync(ask).ConfigureAwait(false);
        (HasMore, Backlog) = (false, answer.ExtFields.GetInt64("restNum", 0));
        if (answer.Code is ResponseCode.PollingTimeout or ResponseCode.PollingFull or ResponseCode.PullNotFound) return ([], age);
        if (answer.Code == ResponseCode.TopicNotExist)
        {
            Rest(FailureDelay);
            RefreshOwnRoute();
            return ([], age);
        }

        if (answer.Code != ResponseCode.Success)
        {
            throw (RocketMQException?)PopSupport.WhyNot(brokerName, request.Code, answer)
                ?? new RocketMQResponseException(address, request.Code, answer.Code, answer.Remark);
        }

        var popped = (session.Lite is null
                ? PopAnswer.Read(answer, brokerName, ask.IsOrdered, out var problem)
                : PopAnswer.ReadLite(answer, brokerName, out problem))
            ?? throw new RocketMQResponseException(address, request.Code, ResponseCode.SystemError, problem);
        Batches.Learn(address, answer);
        HasMore = popped.Count > 0 && (Backlog > 0 || session.Lite is not null);
        CountsLiteGiveBacks = session.Lite is not null && ApacheRelease.OfHeader(answer.Version)?.HasLiteTopics == true;
        session.Counters.Pulled(topic, popped.Count - ask.Repeated, took);
        _fitting = Math.Clamp(WantedBytes / popped.Select(static one => one.Record.Body.Length).Append(1).Max(), 1, MaxMessages);
        // Handlers get a moment to free their places, so that the next slow pop asks for more messages.
        if (HasMore && wait == TimeSpan.Zero && took > SlowPopTime) Rest(SlowPopDelay);
        return (popped, age);
    }

    /// <summary>
    /// A pop that has timed out may still hide messages, so its answer stays welcome. An ordered attempt is repeated instead.
    /// </summary>
    private async Task<RemotingCommand> SendAsync(string address, RemotingCommand request, TimeSpan limit, Ask ask)
    {
        if (ask.IsOrdered)
            return await _client.Connection.AskAsync(address, request, CancellationToken.None, limit).ConfigureAwait(false);
        var started = _client.Time.GetTimestamp();
        var answer = _client.Connection.AskAsync(address, request, CancellationToken.None, limit + LateAnswerTime).AsTask();
        try
        {
            return await answer.WaitAsync(limit, _client.Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            _ = TakeLateAsync(answer, ask.Subscription, started);
            throw new RemotingTimeoutException(address, request.Code, limit);
        }
    }

    private async Task TakeLateAsync(Task<RemotingCommand> late, SubscriptionData asked, long started)
    {
        try
        {
            var answer = await late.ConfigureAwait(false);
            var age = _client.Time.GetElapsedTime(started);
            if (answer.Code != ResponseCode.Success || age >= session.InvisibleTime) return;
            if (PopAnswer.Read(answer, brokerName, false, out _) is not { } popped) return;
            session.Counters.Pulled(topic, popped.Count, age);
            session.TakeLate(Select(session.SubscriptionOf(topic) ?? asked, popped, age, isInOrder: false));
        }
        catch (Exception e) when (PopLease.IsFailure(e))
        {
            // The timeout has been reported. Any messages come again after their invisible time.
        }
    }

    private RemotingCommand Request(Ask ask, long waitMs)
    {
        var invisibleMs = (long)session.InvisibleTime.TotalMilliseconds;
        var bornMs = _clock.Now(waitMs > 0 ? TimeSpan.Zero : _client.Connection.Options.RequestTimeout);
        if (session.Lite is { } lite)
        {
            var ofLite = new PopLiteMessageRequestHeader
            {
                ClientId = lite.ClientId,
                ConsumerGroup = session.Settings.Group,
                Topic = topic,
                MaxMsgNum = ask.Max,
                InvisibleTime = invisibleMs,
                PollTime = waitMs,
                BornTime = bornMs,
                AttemptId = ask.AttemptId,
            };
            return session.Request(RequestCode.PopLiteMessage, ofLite.ToExtFields().For(brokerName));
        }

        var header = new PopMessageRequestHeader
        {
            ConsumerGroup = session.Settings.Group,
            Topic = topic,
            QueueId = ask.QueueId,
            MaxMsgNums = ask.Max,
            InvisibleTime = invisibleMs,
            PollTime = waitMs,
            BornTime = bornMs,
            ExpType = ask.Subscription.ExpressionType,
            Exp = ask.Subscription.SubString,
            Order = ask.IsOrdered,
            AttemptId = ask.AttemptId,
        };
        return session.Request(RequestCode.PopMessage, header.ToExtFields().For(brokerName));
    }

    private List<PopLease> Select(SubscriptionData subscription, List<PoppedMessage> popped, TimeSpan age, bool isInOrder)
    {
        var (leases, pop) = (new List<PopLease>(popped.Count), new object());
        foreach (var (record, handle, reconsumeTimes) in popped)
        {
            var message = new RocketMQReceivedMessage(record, brokerName, session.Settings.Fetch.Namespace, group: session.Settings.Group)
            {
                Queue = new(handle.RealTopic(topic, session.Settings.Group), brokerName, record.QueueId),
                ReconsumeTimes = reconsumeTimes,
            };
            var lease = new PopLease(session, this, pop, message, handle, age) { IsInOrder = isInOrder };
            if (session.Settings.Fetch.Selects(subscription, message)) leases.Add(lease);
            else session.Returns.Skip(lease);
        }

        if (isInOrder || IsOfRetries) FormRuns(leases);
        if (IsOfRetries && !isInOrder) leases.ForEach(session.SlowRetries.Watch);
        return leases;
    }

    private void FormRuns(List<PopLease> leases)
    {
        foreach (var members in leases.GroupBy(lease => session.Lite is null ? lease.Message.Queue : (object?)lease.Message.LiteTopic))
        {
            var run = members.ToList();
            run.ForEach(lease => (lease.Run, lease.FollowsAnother) = (lease.IsInOrder ? run : null, lease != run[0]));
        }
    }

    private void Fail(Exception failure)
    {
        (Failure, HasMore) = (failure, false);
        Rest(Jitter.Of(FailureDelay));
        if (!IsRetired) _client.FailureLog.RequestFailed(Work, failure);
        if (Failures.IsTransient(failure)) _client.Routes.RefreshSoon();
        else RefreshOwnRoute();
        session.Lite?.RepeatSoon();
    }

    /// <summary>A topic can move or lose a permission alone, which the routes of other topics don't show.</summary>
    private void RefreshOwnRoute() => _ = Failures.Observed(_client.Routes.RefreshAsync(topic, CancellationToken.None).AsTask());

    private void Rest(TimeSpan time) => _rest = (_client.Time.GetTimestamp(), time);

    /// <param name="Repeated">How many of the messages an earlier pop of this attempt has brought.</param>
    private sealed record Ask(
        SubscriptionData Subscription, int Max, TimeSpan Wait, int QueueId, string? AttemptId = null, int Repeated = 0)
    {
        public bool IsOrdered => AttemptId is not null;
    }

    private sealed record Refused(string Topic, RocketMQException Reason);
}

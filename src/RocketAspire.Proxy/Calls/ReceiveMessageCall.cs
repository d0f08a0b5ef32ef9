using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Client.Popping;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.Messages;
using RocketAspire.Proxy.V2;
using Status = RocketAspire.Proxy.V2.Status;

namespace RocketAspire.Proxy.Calls;

/// <summary>ReceiveMessage: pops messages, waiting until some come. What can't be handed over is visible again after a second.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/consumer/ReceiveMessageActivity.java
/// </remarks>
internal sealed class ReceiveMessageCall(
    ClusterKnowledge cluster,
    ClientTable clients,
    PoppedMessages popped,
    ReceiptRenewal renewal,
    Arrivals arrivals,
    ProxyOptions options,
    ILogger logger
)
{
    /// <summary>Clients since this version know ILLEGAL_POLLING_TIME.</summary>
    private const string KnowsPollingTime = "5.0.3";
    private const int AtTheEnd = 1;
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LiteTurn = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LastWait = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan AnswerReserve = TimeSpan.FromSeconds(2);

    private int _turn = Random.Shared.Next();
    private int _hasExplained;

    private sealed record Pop(
        CallContext Call,
        ReceiveMessageRequest Request,
        string Group,
        string Topic,
        SubscriptionData Filter,
        long InvisibleMs,
        long PollMs,
        bool IsOrdered,
        int MaxAttempts,
        bool AutoRenew,
        bool Anywhere,
        bool IsLite
    )
    {
        /// <summary>What the client gets. All copies of a pop share this list.</summary>
        public List<PoppedMessage> Messages { get; } = [];
    }

    /// <summary>Returns the status that was sent.</summary>
    public async Task<Status> AnswerAsync(
        CallContext call,
        ReceiveMessageRequest request,
        IServerStreamWriter<ReceiveMessageResponse> writer
    )
    {
        Status status;
        Pop? pop = null;
        try
        {
            (status, pop) = await CheckAsync(call, request).ConfigureAwait(false);
            if (pop is not null && options.BehaveLike == ImitatedRelease.V5_3 && options.AccessOfCluster is not null)
                status = await FindNothingAsync(pop).ConfigureAwait(false);
            else if (pop is not null)
                status = await PopAsync(pop).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            status = Statuses.Of(e);
        }

        await HandOverAsync(call, writer, status, pop).ConfigureAwait(false);
        return status;
    }

    /// <summary>The release reports no error either, so the log says why.</summary>
    private async Task<Status> FindNothingAsync(Pop pop)
    {
        if (Interlocked.Exchange(ref _hasExplained, 1) == 0) Log.ReleaseRejectsPops(logger, pop.Group);
        await Task.Delay(TimeSpan.FromMilliseconds(pop.PollMs), options.Time, pop.Call.Ended).ConfigureAwait(false);
        return Statuses.Of(Code.MessageNotFound, "no new message");
    }

    private async Task<(Status Wrong, Pop? Pop)> CheckAsync(CallContext call, ReceiveMessageRequest request)
    {
        var settings = clients.Find(call.ClientId)?.Settings;
        if (PollingTime(call, request, settings, out var pollMs) is { } late) return (late, null);
        if ((Checks.Topic(request.MessageQueue?.Topic) ?? Checks.Group(request.Group)) is { } wrong) return (wrong, null);
        var autoRenew = request.AutoRenew;
        var limits = options.Limits;
        var invisibleMs = autoRenew ? (long)limits.DefaultInvisibleTime.TotalMilliseconds : Milliseconds(request.InvisibleDuration);
        var leastMs = (long)limits.MinReceiveInvisibleTime.TotalMilliseconds;
        if (!autoRenew && Checks.InvisibleTime(invisibleMs, leastMs, limits) is { } wrongTime) return (wrongTime, null);
        var topic = request.MessageQueue!.Topic.Name;
        if (ConsumerHeartbeats.SubscriptionOf(request.MessageQueue.Topic, request.FilterExpression ?? new()) is not { } filter)
            return (Statuses.Of(Code.IllegalFilterExpression, "subString split error"), null);
        var config = await cluster.GroupAsync(request.Group.Name, call.Ended).ConfigureAwait(false);
        var isOrdered = config?.ConsumeMessageOrderly ?? settings?.Subscription?.Fifo ?? false;
        var maxAttempts = (config ?? new SubscriptionGroupConfig()).RetryMaxTimes + 1;
        return (
            Statuses.Ok,
            new Pop(
                call,
                request,
                request.Group.Name,
                topic,
                filter,
                invisibleMs,
                pollMs,
                isOrdered,
                maxAttempts,
                autoRenew,
                settings?.ClientType is ClientType.SimpleConsumer or ClientType.LiteSimpleConsumer,
                // Also for a client whose settings another proxy has.
                settings is null
                    ? (await cluster.KindsAsync(topic, call.Ended).ConfigureAwait(false)).IsLite
                    : LiteSession.IsLite(settings.ClientType)
            )
        );
    }

    private Status? PollingTime(CallContext call, ReceiveMessageRequest request, Settings? settings, out long pollMs)
    {
        var remaining = call.RemainingMs;
        var (minMs, maxMs) = ((long)options.Limits.MinPollingTime.TotalMilliseconds, (long)options.Limits.MaxPollingTime.TotalMilliseconds);
        pollMs = request.LongPollingTimeout is { } wanted ? Milliseconds(wanted)
            : remaining is { } left ? left - (Milliseconds(settings?.RequestTimeout) / 2) : maxMs;
        pollMs = Math.Clamp(pollMs, minMs, maxMs);
        if (remaining is not { } deadline || pollMs <= deadline) return null;
        pollMs = deadline;
        if (deadline >= minMs) return null;
        var code =
            call.ClientVersion is { } version && string.CompareOrdinal(KnowsPollingTime, version) <= 0
                ? Code.IllegalPollingTime
                : Code.BadRequest;
        return Statuses.Of(code, "The deadline time remaining is not enough for polling, please check network condition");
    }

    private async Task<Status> PopAsync(Pop pop)
    {
        var started = options.Time.GetTimestamp();
        if (await PickAsync(pop).ConfigureAwait(false) is not { } target)
        {
            var others = (await cluster.RouteAsync(pop.Topic, pop.Call.Ended).ConfigureAwait(false)).ReadBrokers;
            return others.Count > 0
                ? Statuses.Of(Code.MessageNotFound, "no new message")
                : Statuses.Of(Code.Forbidden, "no readable queue");
        }

        var left = pop with { PollMs = Math.Max(0, pop.PollMs - (long)options.Time.GetElapsedTime(started).TotalMilliseconds) };
        if (!pop.Anywhere || (await cluster.RouteAsync(pop.Topic, pop.Call.Ended).ConfigureAwait(false)).ReadBrokers.Count == 1)
        {
            var status = await PopAsync(target, left).ConfigureAwait(false);
            // Brokers hold a thousand pops of a group at most. Further ones wait here.
            if (status.Code != Code.TooManyRequests || pop.IsLite) return status;
        }

        return await WaitAndPopAsync(target, left).ConfigureAwait(false);
    }

    /// <summary>
    /// A simple consumer asks one broker after the other, and would wait at the first while the second has messages. So this pops from all
    /// brokers, the named one first, and then from any that announces messages. Other consumers get only the named broker's.
    /// </summary>
    private async Task<Status> WaitAndPopAsync(QueueTarget named, Pop pop)
    {
        var started = options.Time.GetTimestamp();
        var line = new Arrivals.Key(
            pop.Group, pop.Topic, pop.IsOrdered, pop.Anywhere ? null : named.BrokerName, pop.Filter.ExpressionType, pop.Filter.SubString);
        var isWoken = false;
        var heldMs = 0L;
        try
        {
            while (true)
            {
                var route = await cluster.RouteAsync(pop.Topic, pop.Call.Ended).ConfigureAwait(false);
                List<QueueTarget> brokers =
                [
                    .. route
                        .ReadBrokers.Where(broker => pop.Anywhere || broker.BrokerName == named.BrokerName)
                        .OrderBy(broker => broker.BrokerName != named.BrokerName),
                ];
                if (brokers.Count == 0) brokers.Add(named);
                var turn = pop with { PollMs = heldMs };
                var (status, failure) = await LookAsync(brokers, turn).ConfigureAwait(false);
                if (status is not null && status.Code is not (Code.MessageNotFound or Code.TooManyRequests)) return status;
                var left = TimeSpan.FromMilliseconds(pop.PollMs) - options.Time.GetElapsedTime(started);
                if (left <= LastWait) return status ?? throw failure!;
                if (status?.Code == Code.TooManyRequests || pop.IsLite)
                {
                    // Brokers send no notification when they become ready after a start, or for lite topics. Each broker therefore holds
                    // the next request for a moment.
                    if (pop.IsLite) heldMs = (long)Math.Min(LiteTurn.TotalMilliseconds, left.TotalMilliseconds / brokers.Count);
                    await Task.Delay(LastWait, options.Time, pop.Call.Ended).ConfigureAwait(false);
                    continue;
                }

                isWoken = false;
                isWoken = await arrivals.WaitAsync(line, brokers, left, pop.Call.Ended).ConfigureAwait(false);
            }
        }
        finally
        {
            if (isWoken || pop.Messages.Count > 0) arrivals.Pass(line, pop.Messages.Count > 0);
        }
    }

    /// <summary>
    /// Returns the best result: messages, else "no messages", else the last refusal (a broker that has just started asks for a retry). The
    /// status is null when all brokers failed.
    /// </summary>
    private async Task<(Status? Status, Exception? Failure)> LookAsync(IEnumerable<QueueTarget> brokers, Pop pop)
    {
        Status? last = null;
        Exception? failure = null;
        foreach (var broker in brokers)
        {
            try
            {
                var status = await PopAsync(broker, pop).ConfigureAwait(false);
                if (status.Code == Code.Ok) return (status, null);
                if (last?.Code != Code.MessageNotFound) last = status;
            }
            catch (Exception e) when (ClusterFailure.Matches(e))
            {
                failure = e;
            }
        }

        return (last, failure);
    }

    private async Task<Status> PopAsync(QueueTarget target, Pop pop)
    {
        // The pop isn't cancelled with the call, because messages that the broker hands out must then be returned. A stopping proxy closes
        // its connections, and the broker keeps its messages.
        var timeout = TimeSpan.FromMilliseconds(pop.PollMs) + AnswerReserve;
        RemotingCommand answer;
        try
        {
            var answering = cluster.AskAsync(target.Address, CreateRequest(target, pop), timeout, CancellationToken.None).AsTask();
            answer = await answering.WaitAsync(pop.Call.Stopping).ConfigureAwait(false);
        }
        catch (RemotingConnectException)
        {
            await cluster.RouteAsync(pop.Topic, pop.Call.Ended, isFresh: true).ConfigureAwait(false);
            throw;
        }

        switch (answer.Code)
        {
            case ResponseCode.Success:
                return await JudgeAsync(answer, target, pop).ConfigureAwait(false);
            case ResponseCode.PollingFull:
                return Statuses.Of(Code.TooManyRequests, "polling full");
            case ResponseCode.PollingTimeout or ResponseCode.PullNotFound:
                return Statuses.Of(Code.MessageNotFound, "no new message");
            default:
                return Statuses.Of(answer.Code, answer.Remark);
        }
    }

    private RemotingCommand CreateRequest(QueueTarget target, Pop pop)
    {
        var (most, now) =
            (Math.Clamp(pop.Request.BatchSize, 1, FixedLimits.ReceiveBatchSize), options.Time.GetUtcNow().ToUnixTimeMilliseconds());
        var attemptId = pop.Request.HasAttemptId ? pop.Request.AttemptId : null;
        if (pop.IsLite)
        {
            var lite = new PopLiteMessageRequestHeader
            {
                ClientId = pop.Call.ClientId,
                ConsumerGroup = pop.Group,
                Topic = pop.Topic,
                MaxMsgNum = most,
                InvisibleTime = pop.InvisibleMs,
                PollTime = pop.PollMs,
                BornTime = now,
                AttemptId = attemptId,
            };
            return RemotingCommand.CreateRequest(RequestCode.PopLiteMessage, lite.ToExtFields());
        }

        var header = new PopMessageRequestHeader
        {
            ConsumerGroup = pop.Group,
            Topic = pop.Topic,
            QueueId = target.QueueId,
            MaxMsgNums = most,
            InvisibleTime = pop.InvisibleMs,
            PollTime = pop.PollMs,
            BornTime = now,
            InitMode = AtTheEnd,
            ExpType = pop.Filter.ExpressionType,
            Exp = pop.Filter.SubString,
            Order = pop.IsOrdered,
            AttemptId = attemptId,
        };
        return RemotingCommand.CreateRequest(RequestCode.PopMessage, header.ToExtFields());
    }

    /// <summary>Another message's tag may have the same hash, and what was tried too often goes to the dead letters.</summary>
    private async Task<Status> JudgeAsync(RemotingCommand answer, QueueTarget target, Pop pop)
    {
        var all = pop.IsLite
            ? PopAnswer.ReadLite(answer, target.BrokerName, out var problem)
            : PopAnswer.Read(answer, target.BrokerName, pop.IsOrdered, out problem);
        if (all is null) return Statuses.Of(Code.InternalServerError, problem);
        foreach (var message in all)
        {
            var tag = MessageProperties.Get(message.Record.Properties.Span, MessageProperties.Tags);
            if (pop.Filter.Tags.Count > 0 && (tag is null || !pop.Filter.Tags.Contains(tag)))
                await popped.AcknowledgeAsync(pop.Group, pop.Topic, message.Handle, CancellationToken.None).ConfigureAwait(false);
            else if (message.ReconsumeTimes < pop.MaxAttempts || !await TryGiveUpAsync(pop, message).ConfigureAwait(false))
                pop.Messages.Add(message);
        }

        return pop.Messages.Count > 0 ? Statuses.Ok : Statuses.Of(Code.MessageNotFound, "no match message");
    }

    /// <summary>
    /// False when the broker stores no dead letter. The consumer then gets the message again: unseen, it would block an ordered queue.
    /// </summary>
    private async Task<bool> TryGiveUpAsync(Pop pop, PoppedMessage message)
    {
        var id = IdOf(message.Record);
        Status status;
        try
        {
            status = await popped.GiveUpAsync(pop.Group, pop.Topic, message.Handle, id, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            status = Statuses.Of(e);
        }

        if (status.Code != Code.Ok) Log.NotGivenUp(logger, id, pop.Group, status.Message);
        return status.Code == Code.Ok;
    }

    /// <summary>
    /// Waits while the topic's brokers have no master, or while the topic awaits its first message, because clients would retry at once or
    /// give up. Returns null when the wait ends without a broker.
    /// </summary>
    private async Task<QueueTarget?> PickAsync(Pop pop)
    {
        var started = options.Time.GetTimestamp();
        for (var isFresh = false; ; isFresh = true)
        {
            var route = await cluster.RouteAsync(pop.Topic, pop.Call.Ended, isFresh).ConfigureAwait(false);
            var named = pop.Request.MessageQueue.Broker?.Name;
            if (!route.IsTemplate && Pick(route, named, orAnother: !pop.AutoRenew) is { } target) return target;
            if (!route.MayBeRead || options.Time.GetElapsedTime(started).TotalMilliseconds + LookAgain.TotalMilliseconds > pop.PollMs)
                return null;
            await Task.Delay(LookAgain, options.Time, pop.Call.Ended).ConfigureAwait(false);
        }
    }

    /// <param name="brokerName">The one that the client named; null or empty: any.</param>
    /// <param name="orAnother">
    /// False for a push consumer, which asks each broker separately. It soon forgets a broker that is gone, and the C++ client then drops
    /// the messages that arrive for it. Another broker's messages would stay reserved for that client until it ends, as they do with
    /// Apache's proxy.
    /// </param>
    private QueueTarget? Pick(TopicRoute route, string? brokerName, bool orAnother)
    {
        var brokers = route.ReadBrokers;
        if (brokers.FirstOrDefault(broker => broker.BrokerName == brokerName) is { } named) return named;
        if (brokers.Count == 0 || !(orAnother || string.IsNullOrEmpty(brokerName))) return null;
        return brokers[(int)((uint)Interlocked.Increment(ref _turn) % (uint)brokers.Count)];
    }

    private async Task HandOverAsync(CallContext call, IServerStreamWriter<ReceiveMessageResponse> writer, Status status, Pop? pop)
    {
        var messages = pop?.Messages ?? [];
        var handed = 0;
        try
        {
            await writer.WriteAsync(new() { Status = status }, call.Gone).ConfigureAwait(false);
            foreach (var message in messages)
            {
                var attempt = message.ReconsumeTimes + 1;
                var content = MessageToClient.Create(pop!.Topic, message.Record, message.Handle.ToString(), attempt, options.Time);
                var id = content.SystemProperties.MessageId;
                if (pop.AutoRenew) renewal.Add(call.ClientId, pop.Group, pop.Topic, id, message.Handle, message.ReconsumeTimes);
                await writer.WriteAsync(new() { Message = content }, call.Gone).ConfigureAwait(false);
                handed++;
            }

            await writer
                .WriteAsync(new() { DeliveryTimestamp = Timestamp.FromDateTimeOffset(options.Time.GetUtcNow()) }, call.Gone)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or InvalidOperationException or IOException or RpcException)
        {
            foreach (var message in messages.Skip(handed)) await GiveBackAsync(pop!, message).ConfigureAwait(false);
        }
    }

    private async Task GiveBackAsync(Pop pop, PoppedMessage message)
    {
        if (pop.AutoRenew)
            await renewal.TakeAsync(pop.Call.ClientId, pop.Group, IdOf(message.Record), message.Handle).ConfigureAwait(false);
        try
        {
            await popped.ChangeAsync(pop.Group, pop.Topic, message.Handle, FixedLimits.GiveBackMs, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            // It comes again when its time is over.
        }
    }

    private static string IdOf(MessageRecord record) =>
        MessageProperties.Get(record.Properties.Span, MessageProperties.UniqKey)
        ?? MessageId.Create(record.StoreHost, record.PhysicalOffset);

    internal static long Milliseconds(Duration? duration) =>
        duration is null ? 0 : unchecked((duration.Seconds * 1000) + (duration.Nanos / 1_000_000));
}

using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Sending;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>Plans the sending of single messages, without the heartbeats and background work of a producer.</summary>
/// <remarks>
/// A copy has the body, compression, tag, keys, sharding key, priority, trace and the application's properties. The client's list decides
/// which properties belong to RocketMQ, so that consumers receive the same message from the console, the tool and <c>ToMessage</c>.
/// </remarks>
internal static class MessageOps
{
    /// <summary>Each application sends the message once, to the next queue. The preview lists the groups that would receive it.</summary>
    public static async Task<PlannedChange<IReadOnlyCollection<string>, SendResult>> SendAsync(
        OperationContext call, RocketMQMessage message, bool compresses = false, RecentRoutes? routes = null)
    {
        routes ??= new(call);
        var route = await routes.OfAsync(message.Topic).ConfigureAwait(false);
        var queues = WritableQueues(message.Topic, route);
        if (queues.Count == 0) throw new OperationException(Refusals.NotWritable, message.Topic);
        await SendRules.CheckAsync(call, message, route, queues).ConfigureAwait(false);
        var sender = new MessageSender(call.Connection, call.ProducerGroup) { Compresses = compresses };
        var turn = Random.Shared.Next(queues.Count);
        var lite = message.LiteTopic ?? message.Properties.GetValueOrDefault(MessageProperties.LiteTopic);
        var bound = QueueOf(queues, message.ShardingKey, lite);
        if (queues.FindAll(one => !routes.IsAway(Lookup.MasterOf(route, one.BrokerName))) is [_, ..] reachable) queues = reachable;
        return new(() => call.Admin.Topics.GetConsumerGroupsAsync(message.Topic, call.Token), SendOnceAsync);

        async Task<SendResult> SendOnceAsync()
        {
            var queue = bound ?? queues[turn++ % queues.Count];
            var master = route.BrokerDatas.First(broker => broker.BrokerName == queue.BrokerName).MasterAddress!;
            try
            {
                return Acknowledged(await sender.SendAsync(master, queue, message, call.Token).ConfigureAwait(false));
            }
            catch (RemotingConnectException) when (bound is null && queues.Exists(one => one.BrokerName != queue.BrokerName))
            {
                // The message never left, and no key or lite topic binds it to this broker.
                routes.NoteAway(master);
                queues.RemoveAll(one => one.BrokerName == queue.BrokerName);
                return await SendOnceAsync().ConfigureAwait(false);
            }
            catch (Exception e) when (e is RemotingTimeoutException or RemotingSendException)
            {
                throw new OperationException(Refusals.MayBeStored, message.Topic, e.Message);
            }
        }
    }

    /// <exception cref="OperationException">The master has the message, but its disk or its slave has not confirmed it.</exception>
    public static SendResult Acknowledged(SendResult sent) => sent.IsAcknowledged
        ? sent
        : throw new OperationException(Refusals.NotAcknowledged, sent.Queue.Topic, sent.Queue.BrokerName, $"{sent.Status}");

    /// <summary>Sends a copy to the message's original topic, or hands the message to one group again.</summary>
    /// <remarks>The preview lists the groups that would receive it, with the state of the original where that is known.</remarks>
    public static async Task<PlannedChange<IEnumerable<(string Group, TrackState? State)>, SendResult>> ResendAsync(
        OperationContext call, StoredMessage message, string? group)
    {
        if (message.WaitsFor is not null) await CheckPlaceAsync(call, message).ConfigureAwait(false);
        var isFirst = await IsFirstResendAsync(call, message, group).ConfigureAwait(false);
        var send = group is null
            ? await SendCopyAsync(call, message, message.OriginalTopic, isFirst).ConfigureAwait(false)
            : await SendToGroupAsync(call, message, group, isFirst).ConfigureAwait(false);
        return new(PreviewAsync, send.ApplyAsync);

        async Task<IEnumerable<(string Group, TrackState? State)>> PreviewAsync()
        {
            // The groups of an internal topic, such as that of dead letters, are not those that receive the copy.
            var isInOwnTopic = message.OriginalTopic == message.Record.Topic;
            var states = isInOwnTopic ? await call.Admin.Messages.TrackAsync(message.Record, call.Token).ConfigureAwait(false) : null;
            var receivers = await send.PreviewAsync().ConfigureAwait(false);
            return receivers.Select(receiver => (receiver, StateOf(receiver)));

            TrackState? StateOf(string receiver) => states is not null && states.TryGetValue(receiver, out var state) ? state : null;
        }
    }

    /// <summary>Plans a copy in the message's original topic or in a retry topic.</summary>
    /// <remarks>
    /// The copy of a dead letter keeps its id, so that the inboxes of groups that have handled the message skip it. Other copies get a new
    /// id, because they are meant to be handled again.
    /// </remarks>
    /// <param name="isFirst">The copy marks a dead letter as resent.</param>
    public static Task<PlannedChange<IReadOnlyCollection<string>, SendResult>> SendCopyAsync(
        OperationContext call, StoredMessage message, string topic, bool isFirst, RecentRoutes? routes = null)
    {
        // The stored bytes would reach consumers without the flag that marks them as compressed.
        if (message.Problem is { } problem) throw new OperationException(Refusals.DamagedBody, message.Id, problem);
        var copy = message.Received.ToMessage(topic);
        var properties = copy.Properties.ToDictionary();
        // Priority and lite topic travel as plain properties: older brokers take them for the application's, and the client would refuse.
        if (message.Received.Property(MessageProperties.Priority) is { } priority) properties[MessageProperties.Priority] = priority;
        if (message.Received.LiteTopic is { } lite) properties[MessageProperties.LiteTopic] = lite;
        // Clients read the original topic of a retry from this property.
        if (topic != message.OriginalTopic) properties[MessageProperties.RetryTopic] = message.OriginalTopic;
        if (message.Received.Property(ClientTelemetry.TraceParent) is { } trace) properties[ClientTelemetry.TraceParent] = trace;
        if (isFirst) properties[SystemProperties.ResentLetter] = ResentCopies.MarkOf(message);
        var id = message.DeadLetterGroup is null ? null : message.Id;
        copy = copy with { Priority = null, LiteTopic = null, Properties = properties, MessageId = id };
        return SendAsync(call, copy, message.IsCompressed, routes);
    }

    /// <summary>Makes a connected client consume the message. The preview lists the clients; the result is the answer as JSON.</summary>
    public static async Task<PlannedChange<ConsumerConnections?, string>> DeliverAsync(
        OperationContext call, MessageRecord message, string group, string? client)
    {
        await Lookup.GroupAsync(call, group).ConfigureAwait(false);
        var clients = await call.Admin.Groups.GetConnectionsAsync(group, call.Token).ConfigureAwait(false);
        if (clients?.Connections.Any(one => client is null || one.ClientId == client) != true)
            throw new OperationException(Refusals.NoClient, group, client ?? "");
        return new(
            () => Task.FromResult<ConsumerConnections?>(clients),
            () => call.Admin.Messages.ConsumeDirectlyAsync(message, group, client, call.Token));
    }

    /// <summary>Whether the message is a dead letter that returns to its group for the first time. A repetition gets a note.</summary>
    private static async Task<bool> IsFirstResendAsync(OperationContext call, StoredMessage message, string? group)
    {
        var returnsToOwner = message.DeadLetterGroup is { } owner && (group is null || group == owner);
        if (!returnsToOwner) return false;
        var wasResent = await new ResentCopies(call).HasAsync(message).ConfigureAwait(false);
        if (wasResent) call.NoteThat(Notes.ResentBefore, message.Id);
        return !wasResent;
    }

    private static async Task<PlannedChange<IReadOnlyCollection<string>, SendResult>> SendToGroupAsync(
        OperationContext call, StoredMessage message, string group, bool isFirst)
    {
        var inbox = await GroupInbox.OpenAsync(call, group).ConfigureAwait(false);
        var send = await inbox.PlanAsync(message, isFirst).ConfigureAwait(false);
        return new(() => Task.FromResult<IReadOnlyCollection<string>>([group]), send);
    }

    /// <exception cref="OperationException">A copy would reach consumers although the producer may roll back, or has done so.</exception>
    private static async Task CheckPlaceAsync(OperationContext call, StoredMessage message)
    {
        var note = (await MessagePlaces.ReadAsync(call, message).ConfigureAwait(false)).Kind switch
        {
            PlaceKind.Delayed => Notes.StillWaits,
            PlaceKind.Recalled => Notes.WasRecalled,
            PlaceKind.GivenUp => Notes.NeverCommitted,
            PlaceKind.Undecided or PlaceKind.RolledBack or PlaceKind.Unknown =>
                throw new OperationException(Refusals.NotCommitted, message.Id),
            _ => null,
        };
        if (note is not null) call.NoteThat(note, message.Id);
    }

    /// <summary>Returns the queues by broker name, then by id. Producers of all languages number them in this order.</summary>
    public static List<MessageQueue> WritableQueues(string topic, TopicRouteData route) =>
        [.. route.QueueDatas
            .Where(queue => (queue.Perm & PermName.Write) != 0
                && route.BrokerDatas.Any(broker => broker.BrokerName == queue.BrokerName && broker.MasterAddress is not null))
            .SelectMany(queue => Enumerable.Range(0, queue.WriteQueueNums).Select(id => new MessageQueue(topic, queue.BrokerName, id)))
            .Order()];

    /// <summary>
    /// Returns the queue that a producer chooses for a sharding key or a lite topic; null without them, or without a queue.
    /// </summary>
    public static MessageQueue? QueueOf(IReadOnlyList<MessageQueue> queues, string? key, string? liteTopic = null) =>
        liteTopic is not null ? QueueChoice.OfLiteTopic(liteTopic, queues) : string.IsNullOrEmpty(key) ? null
            : QueueChoice.OfKey(key, queues);
}

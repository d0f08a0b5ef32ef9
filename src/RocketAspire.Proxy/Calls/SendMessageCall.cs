using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.Messages;
using RocketAspire.Proxy.Transactions;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Calls;

/// <summary>
/// SendMessage: one message or several of one topic, with a result for each. With <see cref="ProxyOptions.BehaveLike"/>, several messages
/// are one batch with one result, the properties of the first message and any queue, as behind Apache's proxy.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/producer/SendMessageActivity.java
/// </remarks>
internal sealed class SendMessageCall(
    ClusterKnowledge cluster, ClientTable clients, ProducerHeartbeats heartbeats, TransactionIds transactions,
    ProxyOptions options, ILogger logger)
{
    private readonly MessageRouter _router = new(cluster, options);

    public async Task<SendMessageResponse> AnswerAsync(CallContext call, SendMessageRequest request)
    {
        if (request.Messages.Count == 0) return Refuse(Statuses.Of(Code.MessageCorrupted, "no message to send"));
        var topic = request.Messages[0].Topic;
        if (Checks.Topic(topic) is { } wrongTopic) return Refuse(wrongTopic);
        var messages = new List<MessageFromClient>(request.Messages.Count);
        foreach (var message in request.Messages)
        {
            if (!topic.Equals(message.Topic)) return Refuse(Statuses.Of(Code.MessageCorrupted, "topic in message is not same"));
            if (MessageFromClient.TryCreate(call, message, options, out var outgoing) is { } wrong) return Refuse(wrong);
            messages.Add(outgoing);
        }

        await cluster.EnsureTopicAsync(topic.Name, messages[0].Type, call.Ended).ConfigureAwait(false);
        for (var i = 0; options.ChecksMessageType && i < messages.Count; i++)
        {
            if (
                (i == 0 || messages[i].Type != messages[i - 1].Type)
                && await RefuseKindAsync(topic.Name, messages[i].Type, call.Ended).ConfigureAwait(false) is { } refused
            )
            {
                return Refuse(refused);
            }
        }

        if (messages.Exists(static message => message.Type == MessageType.Transaction))
            await NoteTransactionAsync(call, topic.Name).ConfigureAwait(false);
        var response = new SendMessageResponse();
        if (options.BehaveLike is not null && messages.Count > 1)
            response.Entries.Add(await SendAsOneAsync(call, topic.Name, messages).ConfigureAwait(false));
        else if (CanCombine(messages)) response.Entries.Add(await SendAsync(call, topic.Name, messages).ConfigureAwait(false));
        else foreach (var message in messages) response.Entries.Add(await SendAsync(call, topic.Name, [message]).ConfigureAwait(false));
        response.Status = Statuses.Over(response.Entries.Select(static entry => entry.Status), "send status is empty");
        // Clients report the overall status, so it needs the broker's reason.
        if (response.Status.Code == Code.BadRequest) response.Status = response.Entries[0].Status;
        return response;
    }

    private static SendMessageResponse Refuse(Status status) => new() { Status = status };

    /// <summary>A topic's kind may have changed since it was looked up: before a refusal it is looked up again.</summary>
    private async Task<Status?> RefuseKindAsync(string topic, MessageType type, CancellationToken cancellationToken) =>
        (await cluster.KindsAsync(topic, cancellationToken).ConfigureAwait(false)).Refuse(type) is null
            ? null
            : (await cluster.KindsAsync(topic, cancellationToken, isFresh: true).ConfigureAwait(false)).Refuse(type);

    private async Task NoteTransactionAsync(CallContext call, string topic)
    {
        if (clients.Find(call.ClientId) is { } session && session.AddTransactionTopic(topic))
            await heartbeats.TellAsync(call.Ended).ConfigureAwait(false);
    }

    /// <summary>Brokers take neither timed messages nor transactions in a batch, and a batch goes to one queue.</summary>
    private static bool CanCombine(List<MessageFromClient> messages) =>
        messages.TrueForAll(message =>
            message.Type is MessageType.Normal or MessageType.Fifo
            && message.Group == messages[0].Group
            && message.SysFlag == messages[0].SysFlag
        );

    private async Task<SendResultEntry> SendAsOneAsync(CallContext call, string topic, List<MessageFromClient> messages)
    {
        Log.SentAsOne(logger, messages.Count, topic);
        messages[0].RoutingKey = "";
        var entry = (await SendAsync(call, topic, messages).ConfigureAwait(false))[0];
        if (entry.Status.Code == Code.Ok) entry.MessageId = string.Join(',', messages.Select(static message => message.MessageId));
        return entry;
    }

    private async Task<List<SendResultEntry>> SendAsync(CallContext call, string topic, List<MessageFromClient> messages)
    {
        Status status;
        try
        {
            var first = messages[0];
            var (target, answer) = await _router
                .SendAsync(call, topic, first, target => CreateRequest(topic, messages, target))
                .ConfigureAwait(false);
            if (target is null)
                status = Statuses.Of(Code.Forbidden, "no writable queue");
            else if (StatusOf(answer!) is { } unsafely)
                status = unsafely;
            else if (!RequestHeader.TryRead<SendMessageResponseHeader>(answer!.ExtFields, out var stored, out var problem))
                status = Statuses.Of(Code.InternalServerError, problem);
            else
                return [.. messages.Select((message, index) => Stored(topic, message, index, stored, target))];
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            status = Statuses.Of(e);
        }

        return [.. messages.Select(_ => new SendResultEntry { Status = status.Clone() })];
    }

    private SendResultEntry Stored(string topic, MessageFromClient message, int index, SendMessageResponseHeader stored, QueueTarget target)
    {
        var entry = new SendResultEntry
        {
            Status = Statuses.Ok,
            MessageId = message.MessageId,
            TransactionId = message.MessageId,
            Offset = stored.QueueOffset + index,
            RecallHandle = stored.RecallHandle ?? "",
        };
        if (message.Type == MessageType.Transaction && MessageId.TryParse(stored.MsgId, out _, out var logOffset))
        {
            entry.TransactionId = transactions.Give(
                topic, new(target.BrokerName, stored.QueueOffset, logOffset, stored.TransactionId ?? message.MessageId));
        }
        return entry;
    }

    /// <summary>Null when the broker holds the message as safely as promised.</summary>
    private static Status? StatusOf(RemotingCommand answer) => answer.Code switch
    {
        ResponseCode.Success => null,
        ResponseCode.FlushDiskTimeout => Statuses.Of(Code.MasterPersistenceTimeout, "send message failed, sendStatus=FLUSH_DISK_TIMEOUT"),
        ResponseCode.FlushSlaveTimeout => Statuses.Of(Code.SlavePersistenceTimeout, "send message failed, sendStatus=FLUSH_SLAVE_TIMEOUT"),
        ResponseCode.SlaveNotAvailable => Statuses.Of(Code.HaNotAvailable, "send message failed, sendStatus=SLAVE_NOT_AVAILABLE"),
        // Apache's proxy answers INTERNAL_SERVER_ERROR, although the message is at fault, usually by its size.
        ResponseCode.MessageIllegal => Statuses.Of(Code.BadRequest, answer.Remark),
        _ => Statuses.Of(answer.Code, answer.Remark),
    };

    private RemotingCommand CreateRequest(string topic, List<MessageFromClient> messages, QueueTarget target)
    {
        var first = messages[0];
        var header = new SendMessageRequestHeader
        {
            ProducerGroup = topic,
            Topic = topic,
            QueueId = target.QueueId,
            SysFlag = first.SysFlag,
            BornTimestamp = first.BornTimestamp,
            // Apache's brokers give the properties of a batch to each of its messages, where they replace its id, tag and keys.
            Properties = messages.Count == 1 || options.BehaveLike is not null ? first.JoinProperties() : "",
            ReconsumeTimes = 0,
            Batch = messages.Count > 1,
            BrokerName = target.BrokerName,
        };
        return header.Batch
            ? RemotingCommand.CreateRequest(
                RequestCode.SendBatchMessage,
                header.ToExtFieldsV2(),
                BatchMessageCodec.Encode([
                    .. messages.Select(static message => new BatchMessage(0, message.Body, message.EncodeProperties())),
                ])
            )
            : RemotingCommand.CreateRequest(RequestCode.SendMessageV2, header.ToExtFieldsV2(), first.Body);
    }
}

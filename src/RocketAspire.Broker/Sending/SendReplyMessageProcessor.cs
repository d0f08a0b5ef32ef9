using System.Text;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Sending;

/// <summary>
/// SEND_REPLY_MESSAGE (324) and SEND_REPLY_MESSAGE_V2 (325): forwards a reply to the requesting client (PUSH_REPLY_MESSAGE_TO_CLIENT, 326).
/// The answer says whether that client took it. The stored copy serves only later queries.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/ReplyMessageProcessor.java
/// </remarks>
internal sealed class SendReplyMessageProcessor(
    int code,
    SendCheck check,
    MessageWriter writer,
    ProducerTable producers,
    BrokerAddress address,
    LiveOptions liveOptions,
    TimeProvider time
) : IRequestProcessor
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    public int Code => code;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        if (!SendMessageRequestHeader.TryRead(request, out var header, out var problem))
            return request.CreateResponse(ResponseCode.SystemError, problem);
        if (check.Check(connection, header, out var topic, out var queueId) is { } refusal)
            return SendParts.Answer(request, refusal.Code, refusal.Remark, liveOptions.Current);
        var properties = header.Properties is { Length: > 0 } text ? Encoding.UTF8.GetBytes(text) : [];
        var failure = await PushAsync(connection, request, header, properties, cancellationToken).ConfigureAwait(false);
        var options = liveOptions.Current;
        var response = SendParts.Answer(request, failure is null ? ResponseCode.Success : ResponseCode.SystemError, failure, options);

        // Java's client reads the id of any success.
        var answer = new SendMessageResponseHeader { MsgId = "0", QueueId = queueId };
        var record = SendParts.Record(
            connection, header, topic.TopicName, queueId, new(header.Flag, request.Body, properties), address.Host);
        if (options.StoreReplyMessageEnable && RecordCheck.Check(record, topic, options.Store.MaxMessageSizeBytes) is null)
        {
            var result = writer.Append(record);
            if (result.IsOk)
                answer = answer with { MsgId = MessageId.Create(address.Host, result.PhysicalOffset), QueueOffset = result.QueueOffset };
        }

        answer.AddTo(response.ExtFields);
        return response;
    }

    /// <summary>Null when the client took the reply, else why it has not.</summary>
    private async ValueTask<string?> PushAsync(
        RemotingConnection connection,
        RemotingCommand request,
        SendMessageRequestHeader header,
        byte[] properties,
        CancellationToken cancellationToken
    )
    {
        if (MessageProperties.Get(properties, MessageProperties.ReplyToClient) is not { } clientId)
            return $"reply message properties[{MessageProperties.ReplyToClient}] is null";

        if (producers.FindClient(clientId) is not { } client) return $"push reply message fail, channel of <{clientId}> not found.";
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var stamped = MessageProperties.With(properties, MessageProperties.PushReplyTime, now);
        var push = new ReplyMessageRequestHeader
        {
            ProducerGroup = header.ProducerGroup,
            Topic = header.Topic,
            DefaultTopic = header.DefaultTopic,
            DefaultTopicQueueNums = header.DefaultTopicQueueNums,
            QueueId = header.QueueId,
            SysFlag = header.SysFlag,
            BornTimestamp = header.BornTimestamp,
            Flag = header.Flag,
            Properties = Encoding.UTF8.GetString(stamped),
            ReconsumeTimes = header.ReconsumeTimes,
            UnitMode = header.UnitMode,
            BornHost = connection.RemoteAddress,
            StoreHost = address.Text,
            StoreTimestamp = now,
        };
        try
        {
            var answer = await client
                .Connection.InvokeAsync(
                    RemotingCommand.CreateRequest(RequestCode.PushReplyMessageToClient, push.ToExtFields(), request.Body),
                    CallTimeout,
                    cancellationToken
                )
                .ConfigureAwait(false);
            if (answer.Code == ResponseCode.Success) return null;
        }
        catch (Exception e) when (e is RemotingTimeoutException or RemotingSendException)
        {
            // The requesting client is gone or too busy, and its own timeout will end its wait.
        }

        return $"push reply message to {clientId}fail.";
    }
}

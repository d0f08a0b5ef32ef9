using System.Globalization;
using System.Net;
using System.Text;
using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Callbacks;

/// <summary>PUSH_REPLY_MESSAGE_TO_CLIENT (326): delivers the reply to a request of this client.</summary>
internal sealed class PushReplyMessageToClientProcessor(PendingReplies replies, ILogger logger)
    : ImmediateProcessor<ReplyMessageRequestHeader>(RequestCode.PushReplyMessageToClient)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, ReplyMessageRequestHeader header)
    {
        var properties = Encoding.UTF8.GetBytes(header.Properties ?? "");
        properties = MessageProperties.With(properties, MessageProperties.ArriveTime, replies.NowMs.ToString(CultureInfo.InvariantCulture));
        var reply = new RocketMQReceivedMessage(
            new MessageRecord
            {
                Topic = header.Topic,
                QueueId = header.QueueId,
                Flag = header.Flag,
                SysFlag = header.SysFlag,
                BornTimestamp = header.BornTimestamp,
                BornHost = Endpoint(header.BornHost),
                StoreTimestamp = header.StoreTimestamp,
                StoreHost = Endpoint(header.StoreHost),
                ReconsumeTimes = header.ReconsumeTimes ?? 0,
                Body = request.Body,
                Properties = properties,
            },
            brokerName: "");
        var correlation = reply.Property(MessageProperties.CorrelationId);
        if (correlation is null || !replies.Complete(correlation, reply)) Log.LateReply(logger, correlation);
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>Java writes some addresses as /1.2.3.4:5.</summary>
    private static IPEndPoint Endpoint(string text) =>
        IPEndPoint.TryParse(text.TrimStart('/'), out var endpoint) ? endpoint : new IPEndPoint(IPAddress.None, 0);
}

using System.Net;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Sending;

/// <summary>What sends and replies have in common.</summary>
internal static class SendParts
{
    public static MessageRecord Record(
        RemotingConnection connection, SendMessageRequestHeader header, string topic, int queueId, BatchMessage message, IPEndPoint host) =>
        new()
        {
            Topic = topic,
            QueueId = queueId,
            Flag = message.Flag,
            SysFlag = header.SysFlag,
            BornTimestamp = header.BornTimestamp,
            BornHost = connection.RemoteEndPoint,
            StoreHost = host,
            ReconsumeTimes = header.ReconsumeTimes ?? 0,
            Body = message.Body,
            Properties = message.Properties,
        };

    public static RemotingCommand Answer(RemotingCommand request, int code, string? remark, BrokerOptions options)
    {
        var response = request.CreateResponse(code, remark);
        response.ExtFields.Add(MessageProperties.MsgRegion, options.RegionId);
        response.ExtFields.Add(MessageProperties.TraceSwitch, options.TraceOn);
        return response;
    }
}

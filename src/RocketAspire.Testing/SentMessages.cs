using System.Net;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Testing;

internal static class SentMessages
{
    private static readonly IPEndPoint NoHost = new(IPAddress.Loopback, 0);

    /// <summary>Empty for a damaged batch, which the broker refuses.</summary>
    public static List<MessageRecord> Of(SendMessageRequestHeader header, RemotingCommand request)
    {
        List<BatchMessage> messages = [new(header.Flag, request.Body, Encoding.UTF8.GetBytes(header.Properties ?? ""))];
        if (header.Batch && !BatchMessageCodec.TryDecode(request.Body, int.MaxValue, out messages)) return [];
        return messages.ConvertAll(message => new MessageRecord
        {
            Topic = header.Topic,
            QueueId = header.QueueId,
            SysFlag = header.SysFlag,
            Flag = message.Flag,
            Body = message.Body,
            Properties = message.Properties,
            BornTimestamp = header.BornTimestamp,
            BornHost = NoHost,
            StoreHost = NoHost,
        });
    }
}

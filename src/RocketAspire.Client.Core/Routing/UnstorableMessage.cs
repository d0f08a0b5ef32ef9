using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Routing;

/// <summary>
/// Sends a message that no broker can store. Proxies and brokers prepare for it as for any other message, and the broker then refuses it.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/broker/src/main/java/org/apache/rocketmq/broker/processor/AbstractSendMessageProcessor.java
/// </remarks>
internal static class UnstorableMessage
{
    private const int NoQueue = int.MaxValue;

    // A record has two bytes for the length of its properties.
    private static readonly string Oversized = $"PADDING\u0001{new string('0', short.MaxValue)}\u0002";

    /// <summary>Sends it for a queue that no topic has.</summary>
    /// <exception cref="RocketMQResponseException">The node refused the message for another reason than its queue.</exception>
    public static async Task SendAsync(
        RocketMQConnection connection, string address, SendMessageRequestHeader header, CancellationToken cancellationToken)
    {
        var answer = await AskAsync(connection, address, header with { QueueId = NoQueue }, cancellationToken).ConfigureAwait(false);
        // The remark is "request queueId[2147483647] is illegal, …". The code differs between releases.
        if (answer.Remark?.Contains($"queueId[{NoQueue}]", StringComparison.Ordinal) != true)
            throw new RocketMQResponseException(address, RequestCode.SendMessageV2, answer.Code, answer.Remark);
    }

    /// <summary>Sends it with too many properties. Brokers check these last, so the answer names any other obstacle.</summary>
    public static ValueTask<RemotingCommand> SendOversizedAsync(
        RocketMQConnection connection, string address, SendMessageRequestHeader header) =>
        AskAsync(connection, address, header with { Properties = header.Properties + Oversized }, CancellationToken.None);

    private static ValueTask<RemotingCommand> AskAsync(
        RocketMQConnection connection, string address, SendMessageRequestHeader header, CancellationToken cancellationToken)
    {
        var fields = (header with { BornTimestamp = connection.Options.Time.GetUtcNow().ToUnixTimeMilliseconds() }).ToExtFieldsV2();
        // Apache's 5.x brokers fail without a body.
        return connection.AskAsync(address, connection.Request(RequestCode.SendMessageV2, fields, new byte[1]), cancellationToken);
    }
}

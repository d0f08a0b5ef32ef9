using RocketAspire.Client.Messages;
using RocketAspire.Client.Sending;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>Sends single messages to one queue of one broker, without retries.</summary>
internal sealed class MessageSender(RocketMQConnection connection, string producerGroup = MessageSender.DefaultGroup)
{
    public const string DefaultGroup = "ROCKETASPIRE_PRODUCER";

    private readonly UniqueKeyGenerator _ids = new(connection.Options.Time);

    internal bool Compresses { get; init; }

    /// <param name="brokerAddress">The address of the broker group's master as <c>ip:port</c>.</param>
    /// <param name="queue">The queue; its topic must equal the message's topic.</param>
    /// <param name="cancellationToken">Stops waiting; the broker may store the message nevertheless.</param>
    public async ValueTask<SendResult> SendAsync(
        string brokerAddress,
        MessageQueue queue,
        RocketMQMessage message,
        CancellationToken cancellationToken = default
    )
    {
        var id = message.MessageId ?? _ids.Next();
        var request = CreateRequest(queue, message, id);
        await CheckBrokerAsync(brokerAddress, queue, message, cancellationToken).ConfigureAwait(false);
        var answer = await connection.AskAsync(brokerAddress, request, cancellationToken).ConfigureAwait(false);
        return SendAnswer.Of(answer, queue).ToResult(brokerAddress, request.Code, id)
            ?? throw new RocketMQResponseException(brokerAddress, request.Code, answer.Code, answer.Remark);
    }

    /// <summary>
    /// Sends a message without requesting a response, so that the result is unknown. Waits only for the connection, or while the broker
    /// doesn't read.
    /// </summary>
    /// <param name="brokerAddress">The address of the broker group's master as <c>ip:port</c>.</param>
    /// <returns>The message's id (property UNIQ_KEY).</returns>
    public async ValueTask<string> SendOnewayAsync(
        string brokerAddress,
        MessageQueue queue,
        RocketMQMessage message,
        CancellationToken cancellationToken = default
    )
    {
        var id = message.MessageId ?? _ids.Next();
        var request = CreateRequest(queue, message, id);
        await CheckBrokerAsync(brokerAddress, queue, message, cancellationToken).ConfigureAwait(false);
        await connection.TellAsync(brokerAddress, request, cancellationToken).ConfigureAwait(false);
        return id;
    }

    private ValueTask CheckBrokerAsync(string address, MessageQueue queue, RocketMQMessage message, CancellationToken cancellationToken) =>
        connection.Features.DemandAsync(address, queue, message, connection.Options.RequestTimeout, cancellationToken);

    private RemotingCommand CreateRequest(MessageQueue queue, RocketMQMessage message, string id)
    {
        MessageRules.Check(message, connection.Options.MaxMessageBytes);
        if (queue.Topic != message.Topic)
            throw new ArgumentException($"the queue belongs to topic {queue.Topic}, the message to {message.Topic}", nameof(queue));
        var (body, sysFlag) = Compresses ? MessageCompression.Shrink(message.Body) : (message.Body, 0);
        var header = new SendMessageRequestHeader
        {
            ProducerGroup = producerGroup,
            Topic = message.Topic,
            QueueId = queue.QueueId,
            BornTimestamp = connection.Options.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            SysFlag = sysFlag,
            Flag = message.Flag,
            Properties = MessageRules.Text(MessageRules.PropertiesOf(message, id)),
            ReconsumeTimes = 0,
            BrokerName = queue.BrokerName,
        };
        return connection.Request(RequestCode.SendMessageV2, header.ToExtFieldsV2(), body);
    }
}

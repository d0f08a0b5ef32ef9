using System.Diagnostics;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Sending;

internal sealed class MessagePacker(RocketMQProducerOptions options, UniqueKeyGenerator ids, ILogger? logger = null)
{
    /// <summary>Room for the properties that a broker adds, such as the names of its cluster and region.</summary>
    private const int BrokerPropertiesBytes = 512;

    public OutgoingMessage Pack(RocketMQMessage message) =>
        options.Interceptors.Count == 0 ? Pack(message, null) : Intercept([message], send => Pack(send.Messages[0], send));

    /// <summary>Packs messages into one request. The broker stores all of them consecutively in one queue, or none.</summary>
    public OutgoingMessage Pack(IReadOnlyList<RocketMQMessage> messages)
    {
        if (messages.Count == 0) throw new ArgumentException("a batch needs at least one message", nameof(messages));
        return options.Interceptors.Count == 0 ? Pack(messages, null) : Intercept(messages, send => Pack(send.Messages, send));
    }

    private OutgoingMessage Intercept(IReadOnlyList<RocketMQMessage> messages, Func<SendInterception, OutgoingMessage> pack)
    {
        var send = SendInterception.Begin(options, messages, logger ?? NullLogger.Instance)!;
        try
        {
            return pack(send);
        }
        catch (Exception e)
        {
            send.Failed(e);
            throw;
        }
    }

    private OutgoingMessage Pack(RocketMQMessage message, SendInterception? interception)
    {
        MessageRules.CheckForProducer(message, options.MaxMessageBytes);
        var id = message.MessageId ?? ids.Next();
        var (body, sysFlag) = message.Body.Length < options.CompressFromBytes
            ? (message.Body, 0)
            : MessageCompression.Shrink(message.Body, options.Compression);
        return new OutgoingMessage
        {
            Topic = Namespaces.Wrap(options.Namespace, message.Topic),
            Id = id,
            Original = message,
            Body = body,
            Properties = WithInstance(MessageRules.PropertiesOf(message, id)),
            Flag = message.Flag,
            SysFlag = sysFlag,
            Interception = interception,
        };
    }

    private OutgoingMessage Pack(IReadOnlyList<RocketMQMessage> messages, SendInterception? interception)
    {
        var first = messages[0];
        if (first.Topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal))
            throw new ArgumentException("a batch can't go to a retry topic", nameof(messages));
        var caller = !options.DisableTracing && ClientTelemetry.IsListening ? Activity.Current : null;
        List<KeyValuePair<string, string>> shared = [new(MessageProperties.Wait, first.WaitUntilStored ? "true" : "false")];
        // A proxy takes the type of the messages from the batch's properties.
        if (first.ShardingKey is { } key) shared.Add(new(MessageProperties.ShardingKey, key));
        var sharedBytes = Encoding.UTF8.GetByteCount(MessageRules.Text(shared));
        var encoded = new List<BatchMessage>(messages.Count);
        var messageIds = new List<string>(messages.Count);
        foreach (var message in messages)
        {
            MessageRules.CheckForProducer(message, options.MaxMessageBytes);
            if (WhyNotInBatch(message, first) is { } reason) throw new ArgumentException(reason, nameof(messages));
            var id = message.MessageId ?? ids.Next();
            messageIds.Add(id);
            var own = WithInstance(MessageRules.PropertiesOf(message, id));
            // The messages continue the caller's trace, because the batch's own span doesn't exist yet.
            if (caller is not null) TelemetryObserver.Inject(caller, own);
            var properties = Encoding.UTF8.GetBytes(MessageRules.Text(own));
            // Apache's brokers don't check the sum, and store a record that can't be read.
            if (properties.Length + sharedBytes + BrokerPropertiesBytes > MessageRecordCodec.MaxPropertiesBytes)
            {
                throw new ArgumentException(
                    $"properties of {properties.Length} bytes are too large for a batch: send the message alone", nameof(messages));
            }
            encoded.Add(new(message.Flag, message.Body, properties));
        }

        var body = BatchMessageCodec.Encode(encoded);
        if (body.Length > options.MaxMessageBytes)
        {
            throw new ArgumentException(
                $"a batch of {body.Length} bytes is larger than {options.MaxMessageBytes}: split it with RocketMQBatch.Split",
                nameof(messages)
            );
        }
        return new OutgoingMessage
        {
            Topic = Namespaces.Wrap(options.Namespace, first.Topic),
            Id = string.Join(',', messageIds),
            Messages = messages,
            Body = body,
            Properties = shared,
            IsBatch = true,
            HasTracedMessage = caller is not null
                || messages.Any(static message => message.Properties.ContainsKey(ClientTelemetry.TraceParent)),
            Interception = interception,
        };
    }

    private static string? WhyNotInBatch(RocketMQMessage message, RocketMQMessage first) =>
        message.Topic != first.Topic ? $"a batch can't contain both topics {first.Topic} and {message.Topic}"
        : message.WaitUntilStored != first.WaitUntilStored ? "all messages of a batch need the same WaitUntilStored"
        : message.ShardingKey != first.ShardingKey
            ? "messages of a batch go to one queue and need the same ShardingKey: send a batch for each key (RocketMQBatch.Split)"
        : message.DelayLevel is not null || message.DeliverAt is not null || message.DeliverAfter is not null
            ? "messages of a batch can't be delayed"
        : message.Priority is not null ? "messages of a batch go to one queue and can't have priorities"
        : message.LiteTopic is not null ? "brokers ignore a LiteTopic in a batch: send such messages one by one"
        : null;

    private List<KeyValuePair<string, string>> WithInstance(List<KeyValuePair<string, string>> properties)
    {
        if (options.Namespace is { Length: > 0 } ns) properties.Add(new(MessageProperties.InstanceId, ns));
        return properties;
    }
}

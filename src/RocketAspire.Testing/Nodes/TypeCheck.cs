using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Testing.Nodes;

/// <summary>Refuses a message whose type isn't that of its topic, as Apache's proxy does. Only topics that the test gave a kind.</summary>
internal sealed class TypeCheck
{
    private static readonly string[] Delays =
        [MessageProperties.Delay, MessageProperties.TimerDeliverMs, MessageProperties.TimerDelaySec, MessageProperties.TimerDelayMs];

    private readonly ConcurrentDictionary<string, TopicKind> _kinds = new(StringComparer.Ordinal);

    public void Set(string topic, TopicKind kind) => _kinds[topic] = kind;

    public IRequestProcessor Wrap(IRequestProcessor inner)
    {
        if (!RocketMQTestRequests.Sends.Contains(inner.Code)) return inner;
        return new Processor(inner.Code, (connection, request, token) => Refusal(request) is { } refusal
            ? new(request.CreateResponse(ResponseCode.MessageIllegal, refusal))
            : inner.ProcessAsync(connection, request, token));
    }

    private static TopicKind KindOf(Dictionary<string, string> properties) =>
        properties.GetValueOrDefault(MessageProperties.TransactionPrepared) == "true" ? TopicKind.Transaction
        : Delays.Any(properties.ContainsKey) ? TopicKind.Delay
        : properties.ContainsKey(MessageProperties.ShardingKey) ? TopicKind.Fifo
        : properties.ContainsKey(MessageProperties.Priority) ? TopicKind.Priority
        : properties.ContainsKey(MessageProperties.LiteTopic) ? TopicKind.Lite
        : TopicKind.Normal;

    private string? Refusal(RemotingCommand request)
    {
        if (_kinds.IsEmpty || !SendMessageRequestHeader.TryRead(request, out var header, out _)) return null;
        if (!_kinds.TryGetValue(header.Topic, out var expected) || RocketMQTestRequests.IsProbe(request)) return null;
        var actual = SentMessages.Of(header, request).Select(static sent => MessageProperties.Parse(sent.Properties.Span))
            .Where(static properties => !properties.ContainsKey(MessageProperties.TransferFlag)).Select(KindOf)
            .FirstOrDefault(kind => kind != expected, expected);
        return actual == expected ? null : $"topic {header.Topic} takes only messages of the type {expected}, and this one is {actual}";
    }
}

using RocketAspire.Client.Messages;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Tool.Moving;

/// <param name="Properties">Those of the application, with tag, keys, id, sharding key and priority.</param>
internal sealed record MovedMessage(ReadOnlyMemory<byte> Body, List<KeyValuePair<string, string>> Properties, int Flag)
{
    private static readonly string[] Kept =
    [
        MessageProperties.Tags, MessageProperties.Keys, MessageProperties.UniqKey, MessageProperties.ShardingKey,
        MessageProperties.Priority, MessageProperties.LiteTopic, "traceparent",
    ];

    /// <summary>Why it can't be sent; null when it can.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether its producer has compressed it.</summary>
    public bool IsCompressed { get; init; }

    /// <summary>The broker group that it comes from, or another text that stands for it. Null: the message names no queue.</summary>
    public string? Broker { get; init; }

    /// <summary>The queue that it comes from; without one, a number that its neighbours share.</summary>
    public int QueueId { get; init; }

    /// <summary>Its place in the input, from 1; null for a message of a topic.</summary>
    public long? Number { get; init; }

    /// <summary>Moves the position from which a later command continues behind this message.</summary>
    public required Action Pass { get; init; }

    /// <summary>How notes name it.</summary>
    public string Name => Property(MessageProperties.UniqKey) is { } id ? $"message {id}" : $"message {Number} of the input";

    public static MovedMessage Of(ExportedRecord read, ExportPosition position)
    {
        var message = new StoredMessage(read.Record);
        return new(message.Body, Own(message.Received.Properties), read.Record.Flag)
        {
            Problem = message.Problem,
            IsCompressed = message.IsCompressed,
            Broker = read.Broker,
            QueueId = read.Record.QueueId,
            Pass = () => position.Pass(read),
        };
    }

    /// <summary>Leaves out what describes the former journey, such as delays and retries, because brokers would act on it again.</summary>
    public static List<KeyValuePair<string, string>> Own(IEnumerable<KeyValuePair<string, string>> properties) =>
        [.. properties.Where(static one => one.Value.Length > 0 && (Kept.Contains(one.Key) || !SystemProperties.Contains(one.Key)))];

    public string? Property(string name) => Properties.Find(one => one.Key == name).Value;
}

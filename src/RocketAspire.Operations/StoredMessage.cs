using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>A message as a broker stores it. The type is public because components of the console take it as a parameter.</summary>
public class StoredMessage(MessageRecord record)
{
    /// <summary>Ids, tag, keys, times and properties, as a consumer reads them.</summary>
    public RocketMQReceivedMessage Received { get; } = new(record, brokerName: "");

    public MessageRecord Record => Received.Record;

    /// <summary>The producer's id; without one, the broker's.</summary>
    public string Id => Received.MessageId;

    /// <summary>The uncompressed body; the stored bytes when there is a <see cref="Problem"/>.</summary>
    public ReadOnlyMemory<byte> Body => Problem is null ? Received.Body : Record.Body;

    /// <summary>Whether the producer has compressed the body.</summary>
    public bool IsCompressed => (Record.SysFlag & MessageSysFlag.Compressed) != 0;

    /// <summary>Why the body can't be uncompressed; else null.</summary>
    public string? Problem => field ??= Unpack();

    /// <summary>The topic that the producer sent the message to, also for a retry, a dead letter or a waiting message.</summary>
    public string OriginalTopic =>
        (DeadLetterGroup is not null ? Received.OriginalTopic : Received.Property(MessageProperties.RetryTopic))
        ?? (TopicNames.IsSystem(Record.Topic) ? Received.Property(MessageProperties.RealTopic) : null)
        ?? Record.Topic;

    /// <summary>
    /// The topic that gets a delayed message after its wait, or a transaction's message after its commit; null for other messages. The
    /// record stays in its internal topic afterwards, so only <see cref="MessagePlaces"/> tells whether the message still waits.
    /// </summary>
    public string? WaitsFor => MessagePlaces.WaitingTopics.Contains(Record.Topic) ? Received.Property(MessageProperties.RealTopic) : null;

    /// <summary>The group that gave the message up; null when it is no dead letter.</summary>
    public string? DeadLetterGroup =>
        Record.Topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal) ? Record.Topic[TopicNames.DlqPrefix.Length..] : null;

    private string? Unpack()
    {
        try
        {
            _ = Received.Body;
            return null;
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }
    }
}

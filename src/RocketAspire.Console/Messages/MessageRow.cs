using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.Console.Text;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Messages;

/// <summary>A message in a list. It holds only the start of the body, because thousands of bodies could take gigabytes.</summary>
public sealed record MessageRow
{
    private const int MaxShownCharacters = 200;
    private const int MaxStartBytes = 160;

    public MessageRow(MessageRecord record)
    {
        var message = new StoredMessage(record);
        Topic = record.Topic;
        OffsetId = message.Received.OffsetMessageId;
        Id = message.Id;
        Origin = message.OriginalTopic;
        RealTopic = message.Received.Property(MessageProperties.RealTopic) ?? Origin;
        Place = PlaceOf(message);
        StoreHost = record.StoreHost.ToString();
        QueueId = record.QueueId;
        QueueOffset = record.QueueOffset;
        StoredAt = record.StoreTimestamp;
        Tag = Cut(message.Received.Tag ?? "");
        Keys = Cut(message.Received.Property(MessageProperties.Keys) ?? "");
        Priority = message.Received.Priority;
        LiteTopic = Cut(message.Received.LiteTopic ?? "");
        Reason = Cut(message.Received.DeadLetterReason ?? "");
        Size = record.Body.Length;
        Start = Format.Visible(ReadStart(record.Body));
        Retries = record.ReconsumeTimes;
        ResendKey = ResentMessages.KeyOf(record);
    }

    public string Topic { get; }

    /// <summary>The producer's id if the message has one, else the broker's.</summary>
    public string Id { get; }

    public string OffsetId { get; }

    /// <summary>The topic that the producer sent the message to, also for retries and dead letters.</summary>
    public string Origin { get; }

    /// <summary>The topic that receives a delayed message after its wait; for a retry, the group's retry topic.</summary>
    public string RealTopic { get; }

    /// <summary>What tells the row from the message in its own topic, in English, and the group that it concerns; else null.</summary>
    public (string Text, string? Group)? Place { get; }

    public bool IsDeadLetter => Topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal);

    public string StoreHost { get; }

    public int QueueId { get; }

    public long QueueOffset { get; }

    /// <summary>Unix milliseconds.</summary>
    public long StoredAt { get; }

    public string Tag { get; }

    public string Keys { get; }

    public int? Priority { get; }

    /// <summary>Empty for a message that belongs to none.</summary>
    public string LiteTopic { get; }

    /// <summary>Why it is a dead letter; empty: unknown.</summary>
    public string Reason { get; }

    /// <summary>The size of the stored, possibly compressed body in bytes.</summary>
    public int Size { get; }

    /// <summary>The first characters of the body; of bytes that are no text, their hexadecimal digits.</summary>
    public string Start { get; }

    public int Retries { get; }

    public string ResendKey { get; }

    private static (string, string?)? PlaceOf(StoredMessage message)
    {
        if (message.DeadLetterGroup is { } owner) return ("Dead letter of", owner);
        var topic = message.WaitsFor ?? message.Record.Topic;
        var group = topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal) ? topic[TopicNames.RetryPrefix.Length..] : null;
        var isResent = message.Received.Property(SystemProperties.ResentLetter) is not null && message.Record.ReconsumeTimes == 0;
        return message.Record.Topic switch
        {
            TopicNames.TransHalf => ("In a transaction", null),
            TopicNames.TransCheckMaxTime => ("Given up", null),
            TopicNames.Schedule or TopicNames.Timer => group is null ? ("Delayed message", null) : ("Delayed retry for", group),
            _ when group is not null => (isResent ? "Resent to" : "Retry for", group),
            _ => isResent ? ("Resent dead letter", null) : null,
        };
    }

    private static string ReadStart(ReadOnlyMemory<byte> body)
    {
        var start = ReadableBody.Read(body, MaxStartBytes);
        return start.Text is { } text
            ? string.Join(' ', JsonEscapes.Resolve(text).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            : Convert.ToHexStringLower(start.Bytes.Span[..Math.Min(start.Bytes.Length, 24)]);
    }

    private static string Cut(string text) => Format.Visible(text.Length > MaxShownCharacters ? text[..MaxShownCharacters] + "…" : text);
}

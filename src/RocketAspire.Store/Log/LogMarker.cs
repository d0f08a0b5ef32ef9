using System.Buffers.Binary;
using System.Net;
using System.Text;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Store.Log;

/// <summary>A record about the log itself. Every replica, and every recovery, applies it at the same offset.</summary>
/// <remarks>
/// <see cref="TopicNames.TermMarker"/>: the body is the term that begins here, int32 big-endian.
/// <see cref="TopicNames.Deletion"/>: the body is the name of a topic whose earlier messages are deleted, in UTF-8. It takes no place in a
/// queue.
/// <see cref="TopicNames.QueueEnds"/>: see <see cref="QueueEnds"/>.
/// </remarks>
internal sealed record LogMarker(int? Term, string? DeletedTopic, long PhysicalOffset)
{
    private static readonly IPEndPoint Nowhere = new(IPAddress.Loopback, 0);

    private List<(QueueKey Queue, long Next)> Ends { get; init; } = [];

    public static MessageRecord OfQueueEnds(byte[] body) =>
        new() { Topic = TopicNames.QueueEnds, BornHost = Nowhere, StoreHost = Nowhere, Body = body };

    public static MessageRecord OfTerm(int term)
    {
        var body = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(body, term);
        return new MessageRecord { Topic = TopicNames.TermMarker, BornHost = Nowhere, StoreHost = Nowhere, Body = body };
    }

    public static MessageRecord OfDeletion(string topic) => new()
    {
        Topic = TopicNames.Deletion,
        // A prepared transaction is in no queue, at Apache's brokers as here.
        SysFlag = MessageSysFlag.TransactionPrepared,
        BornHost = Nowhere,
        StoreHost = Nowhere,
        Body = Encoding.UTF8.GetBytes(topic),
    };

    public static bool IsTopic(string topic) => topic is TopicNames.TermMarker or TopicNames.Deletion;

    /// <summary>Null when the record is an ordinary message.</summary>
    public static LogMarker? Read(string topic, ReadOnlySpan<byte> body, long physicalOffset) => topic switch
    {
        TopicNames.TermMarker when body.Length >= 4 => new(BinaryPrimitives.ReadInt32BigEndian(body), null, physicalOffset),
        TopicNames.Deletion when body.Length > 0 => new(null, Encoding.UTF8.GetString(body), physicalOffset),
        TopicNames.QueueEnds => new(null, null, physicalOffset) { Ends = QueueEnds.Decode(body) },
        _ => null,
    };

    /// <summary>Applies the marker to the terms and queue offsets of a log that takes appends.</summary>
    public void Apply(TermTable terms, QueueOffsets next)
    {
        if (Term is { } term) terms.Add(term, PhysicalOffset);
        Apply(next);
    }

    /// <summary>Applies the marker to the queue offsets only.</summary>
    public void Apply(QueueOffsets next)
    {
        if (DeletedTopic is { } topic) next.Remove(topic);
        foreach (var (queue, end) in Ends) next.AtLeast(queue, end);
    }
}

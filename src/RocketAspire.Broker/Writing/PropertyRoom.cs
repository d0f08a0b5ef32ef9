using System.Text;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Log;

namespace RocketAspire.Broker.Writing;

/// <summary>
/// Keeps room in a record for the properties that the broker must add later: for a retry or a dead letter, the checks of a transaction,
/// the times of a timed message and the place in a lite topic.
/// </summary>
internal static class PropertyRoom
{
    // A send-back needs most: 107 bytes and the topic's name, and during its delay 30 more and the group's name. A lite topic needs 80
    // and its two names, beside the 176 of a timed transaction.
    private const int RoomBytes = 256;

    // A longer property is none of the broker's, whatever its name.
    private const int MaxNeededBytes = 512;

    private static readonly string[] Marks = [MessageProperties.Cluster, MessageProperties.MsgRegion, MessageProperties.TraceSwitch];

    public static bool Fits(ReadOnlySpan<byte> properties) => ZeroCount.StoredLength(properties) <= MessageRecordCodec.MaxPropertiesBytes;

    /// <summary>How many bytes the properties of a new message may take.</summary>
    /// <param name="topic">The topic to which it was sent.</param>
    /// <param name="liteTopicBytes">The length of the name of its lite topic; 0 without one.</param>
    public static int LimitOf(string topic, int liteTopicBytes) =>
        // A consumer whose send-back failed sends the message to this topic itself, and the message has already used the reserve.
        PopTopics.IsRetry(topic) || topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal) ? MessageRecordCodec.MaxPropertiesBytes
        : MessageRecordCodec.MaxPropertiesBytes - RoomBytes - (liteTopicBytes > 0 ? topic.Length + liteTopicBytes : 0);

    /// <summary>
    /// Makes the properties of a message fit that was stored without room: leaves out the broker's marks if that is enough, else the
    /// largest properties.
    /// </summary>
    /// <param name="properties">With those that the broker has added.</param>
    /// <param name="leftOut">The names of the properties that were left out; null when all fit.</param>
    public static byte[] Fit(byte[] properties, out string? leftOut)
    {
        leftOut = null;
        if (Fits(properties)) return properties;
        var unmarked = Marks.Aggregate(properties, static (rest, name) => MessageProperties.Without(rest, name));
        if (Fits(unmarked))
        {
            leftOut = string.Join(", ", Marks);
            return unmarked;
        }

        var names = new List<string>();
        while (!Fits(properties)) properties = WithoutLargest(properties, names);
        leftOut = string.Join(", ", names);
        return properties;
    }

    private static byte[] WithoutLargest(byte[] properties, List<string> names)
    {
        ReadOnlySpan<byte> rest = properties;
        var (start, length, nameLength, highest) = (0, 0, 0, -1);
        while (MessageProperties.Next(ref rest, out var name, out var value))
        {
            var size = name.Length + 1 + value.Length;
            var rank = size <= MaxNeededBytes && IsNeeded(name) ? 0 : size;
            if (rank <= highest) continue;
            properties.AsSpan().Overlaps(name, out start);
            (length, nameLength, highest) = (size, name.Length, rank);
        }

        names.Add(Encoding.UTF8.GetString(properties, start, Math.Min(nameLength, 64)));
        return [.. properties.AsSpan(0, start), .. properties.AsSpan(Math.Min(properties.Length, start + length + 1))];
    }

    private static bool IsNeeded(ReadOnlySpan<byte> name) =>
        name.StartsWith("INNER_MULTI_"u8) || name.StartsWith("REAL_"u8) || name.StartsWith("TRAN"u8) || name.StartsWith("__"u8)
        || name.SequenceEqual("UNIQ_KEY"u8) || name.SequenceEqual("PGROUP"u8) || name.SequenceEqual("TAGS"u8)
        || name.SequenceEqual("DELAY"u8) || name.SequenceEqual("RETRY_TOPIC"u8) || name.StartsWith("TIMER_"u8);
}

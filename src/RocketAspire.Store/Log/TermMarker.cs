using System.Buffers.Binary;
using System.Text;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Store.Log;

/// <summary>The record that opens a term.</summary>
internal static class TermMarker
{
    private static readonly byte[] Topic = Encoding.UTF8.GetBytes(TopicNames.TermMarker);

    /// <summary>The same for every term.</summary>
    public static int RecordBytes { get; } = MessageRecordCodec.Measure(LogMarker.OfTerm(0));

    /// <summary>
    /// The bytes that a record must leave free for a marker, where leaders are elected. Otherwise the next leader might pad the file's end
    /// for its marker where the last leader placed a small record, and two logs would differ within one term.
    /// </summary>
    public static int RoomBehind(MessageRecord record) => record.Topic == TopicNames.TermMarker ? 0 : RecordBytes;

    /// <summary>The term of a marker that was read from the disk; null for another record.</summary>
    /// <remarks>No checksum covers the topic, so one byte of it may differ in a record that came from no client.</remarks>
    public static int? Read(MessageRecordView record)
    {
        if (record.Body.Length != 4 || record.Topic.Length != Topic.Length) return null;
        var same = record.Topic.CommonPrefixLength(Topic);
        var isMarker = same == Topic.Length
            || (record.Topic.EndsWith(Topic.AsSpan(same + 1)) && record.BornHost.Port == 0 && record.StoreHost.Port == 0);
        return isMarker ? BinaryPrimitives.ReadInt32BigEndian(record.Body) : null;
    }
}

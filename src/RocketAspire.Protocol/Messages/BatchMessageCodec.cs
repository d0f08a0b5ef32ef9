using System.Buffers.Binary;
using System.Text;

namespace RocketAspire.Protocol.Messages;

internal readonly record struct BatchMessage(int Flag, ReadOnlyMemory<byte> Body, ReadOnlyMemory<byte> Properties);

/// <summary>Body of SEND_BATCH_MESSAGE: messages one after the other.</summary>
/// <remarks>
/// <code>
/// 0 int32 totalSize  4 int32 magic (0)  8 int32 crc (0)  12 int32 flag  16 int32 bodyLength + body  . int16 propertiesLength + properties
/// </code>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/message/MessageDecoder.java
/// </remarks>
internal static class BatchMessageCodec
{
    private const int HeadSize = 20;

    /// <summary>
    /// Reads all messages; bodies and properties stay slices of <paramref name="body"/>. False: the lengths don't add up, or there is no
    /// message.
    /// </summary>
    /// <param name="maxMessages">More messages than this answer false.</param>
    public static bool TryDecode(ReadOnlyMemory<byte> body, int maxMessages, out List<BatchMessage> messages)
    {
        messages = [];
        while (!body.IsEmpty)
        {
            var head = body.Span;
            if (head.Length < HeadSize + 2 || messages.Count == maxMessages) return false;
            // totalSize is what the client computed; Apache goes by the inner lengths, and so do we, but they must agree.
            var total = BinaryPrimitives.ReadInt32BigEndian(head);
            var flag = BinaryPrimitives.ReadInt32BigEndian(head[12..]);
            var bodyLength = BinaryPrimitives.ReadInt32BigEndian(head[16..]);
            if (bodyLength < 0 || bodyLength > head.Length - HeadSize - 2) return false;
            var propertiesLength = BinaryPrimitives.ReadInt16BigEndian(head[(HeadSize + bodyLength)..]);
            var size = HeadSize + bodyLength + 2 + propertiesLength;
            if (propertiesLength < 0 || size > head.Length || total != size) return false;
            messages.Add(new BatchMessage(flag, body.Slice(HeadSize, bodyLength), body.Slice(HeadSize + bodyLength + 2, propertiesLength)));
            body = body[size..];
        }

        return messages.Count > 0;
    }

    /// <exception cref="ArgumentException">Properties over 32,767 bytes.</exception>
    public static byte[] Encode(IReadOnlyList<BatchMessage> messages)
    {
        var size = 0;
        foreach (var m in messages) size = checked(size + HeadSize + m.Body.Length + 2 + m.Properties.Length);
        var result = new byte[size];
        var rest = result.AsSpan();
        foreach (var m in messages)
        {
            if (m.Properties.Length > short.MaxValue)
            {
                throw new ArgumentException(
                    $"Properties take at most {short.MaxValue} bytes, not {m.Properties.Length}.",
                    nameof(messages)
                );
            }
            m.Body.Span.CopyTo(rest[HeadSize..]);
            m.Properties.Span.CopyTo(rest[(HeadSize + m.Body.Length + 2)..]);
            rest = rest[WriteLengths(rest, m.Flag, m.Body.Length, m.Properties.Length)..];
        }

        return result;
    }

    /// <exception cref="ArgumentException">Properties over 32,767 bytes.</exception>
    public static int Measure(int bodyLength, List<KeyValuePair<string, string>> properties)
    {
        // No separator follows the last one.
        var bytes = Math.Max(0L, (2L * properties.Count) - 1);
        foreach (var (name, value) in properties) bytes += Encoding.UTF8.GetByteCount(name) + Encoding.UTF8.GetByteCount(value);
        if (bytes > MessageRecordCodec.MaxPropertiesBytes)
            throw new ArgumentException($"the message's properties take {bytes} bytes, more than {MessageRecordCodec.MaxPropertiesBytes}");
        return checked(HeadSize + bodyLength + 2 + (int)bytes);
    }

    /// <param name="destination">Has room for <see cref="Measure"/> bytes.</param>
    /// <param name="properties">Names and values without separators.</param>
    /// <returns>How many bytes it took.</returns>
    public static int Write(Span<byte> destination, int flag, ReadOnlySpan<byte> body, List<KeyValuePair<string, string>> properties)
    {
        body.CopyTo(destination[HeadSize..]);
        var text = destination[(HeadSize + body.Length + 2)..];
        var length = 0;
        foreach (var (name, value) in properties)
        {
            if (length > 0) text[length++] = (byte)'\u0002';
            length += Encoding.UTF8.GetBytes(name, text[length..]);
            text[length++] = (byte)'\u0001';
            length += Encoding.UTF8.GetBytes(value, text[length..]);
        }

        return WriteLengths(destination, flag, body.Length, length);
    }

    private static int WriteLengths(Span<byte> message, int flag, int bodyLength, int propertiesLength)
    {
        var total = HeadSize + bodyLength + 2 + propertiesLength;
        BinaryPrimitives.WriteInt32BigEndian(message, total);
        // Magic and checksum are 0. The memory may have been used before.
        message[4..12].Clear();
        BinaryPrimitives.WriteInt32BigEndian(message[12..], flag);
        BinaryPrimitives.WriteInt32BigEndian(message[16..], bodyLength);
        BinaryPrimitives.WriteInt16BigEndian(message[(HeadSize + bodyLength)..], checked((short)propertiesLength));
        return total;
    }
}

using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;

namespace RocketAspire.Protocol.Remoting;

/// <summary>Cuts commands out of a byte stream.</summary>
/// <remarks>
/// Layout, big-endian:
/// <code>
/// | int32 totalLength | int8 serializeType | int24 headerLength | header | body |
///   counts everything after itself            0 = JSON, 1 = ROCKETMQ binary
/// </code>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/RemotingCommand.java
/// and
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/remoting/src/main/java/org/apache/rocketmq/remoting/netty/NettyDecoder.java
/// </remarks>
internal static class RemotingFrame
{
    /// <summary>Largest frame in bytes, the leading length included or not: the peer's decoder allows this much.</summary>
    public const int MaxLength = 16_777_216;

    /// <summary>
    /// Largest frame that a client reads. Apache's brokers don't limit their answers, and that to a pop can contain 32 messages of 4 MiB.
    /// </summary>
    internal const int MaxAnswerLength = 9 * MaxLength;

    /// <summary>totalLength and the word that follows it.</summary>
    internal const int PrefixLength = 8;

    /// <summary>How an answer of a web server begins, taken for a length: the client was given the port of a web server.</summary>
    private const int Http = ('H' << 24) | ('T' << 16) | ('T' << 8) | 'P';

    /// <summary>
    /// Takes one command off the front of <paramref name="buffer"/>. False: more bytes are needed, the buffer is as it was.
    /// Nothing is allocated before the whole frame has arrived. The command's body is a part of the buffer: good as long as its memory
    /// isn't used again.
    /// </summary>
    /// <exception cref="RemotingFrameException">A length is outside its limits: the connection must be closed.</exception>
    /// <exception cref="RemotingHeaderException">The header can't be read; the buffer is past the frame already.</exception>
    public static bool TryReadInPlace(ref ReadOnlyMemory<byte> buffer, int maxLength, [NotNullWhen(true)] out RemotingCommand? command)
    {
        command = null;
        var bytes = buffer.Span;
        if (!TryMeasure(bytes, maxLength, out var frameLength, out var headerLength)) return false;

        var body = buffer[(PrefixLength + headerLength)..frameLength];
        buffer = buffer[frameLength..];
        command = ReadHeader(bytes[sizeof(int)], bytes.Slice(PrefixLength, headerLength));
        command.Body = body;
        return true;
    }

    /// <summary>Checks the lengths as soon as they are there; true when the whole frame is.</summary>
    private static bool TryMeasure(ReadOnlySpan<byte> buffer, int maxLength, out int frameLength, out int headerLength)
    {
        frameLength = headerLength = 0;
        if (buffer.Length < sizeof(int)) return false;
        var totalLength = BinaryPrimitives.ReadInt32BigEndian(buffer);
        if (totalLength == Http) throw new RemotingFrameException("HTTP, not RocketMQ's remoting protocol");
        if (totalLength < sizeof(int) || totalLength > maxLength)
            throw new RemotingFrameException($"a frame of {totalLength} bytes is outside 4..{maxLength}");
        if (buffer.Length < PrefixLength) return false;

        headerLength = BinaryPrimitives.ReadInt32BigEndian(buffer[sizeof(int)..]) & 0xFFFFFF;
        if (headerLength > totalLength - sizeof(int))
            throw new RemotingFrameException($"a header of {headerLength} bytes does not fit into a frame of {totalLength}");
        frameLength = sizeof(int) + totalLength;
        return buffer.Length >= frameLength;
    }

    private static RemotingCommand ReadHeader(byte serializeType, ReadOnlySpan<byte> header) => serializeType switch
    {
        (byte)SerializeType.Json => JsonHeader.Read(header),
        (byte)SerializeType.RocketMQ => BinaryHeader.Read(header),
        _ => throw new RemotingHeaderException($"serialize type {serializeType} is unknown"),
    };
}

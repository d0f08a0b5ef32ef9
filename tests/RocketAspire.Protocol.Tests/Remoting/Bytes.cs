using System.Buffers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Tests.Remoting;

internal static class Bytes
{
    public static byte[] Encode(RemotingCommand command)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var length = new RemotingFrameWriter().Write(buffer, command);
        Assert.Equal(buffer.WrittenCount, length);
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>A whole frame, which must be all there is.</summary>
    public static RemotingCommand Decode(byte[] frame)
    {
        var buffer = new ReadOnlyMemory<byte>(frame);
        Assert.True(RemotingFrame.TryReadInPlace(ref buffer, RemotingFrame.MaxLength, out var command));
        Assert.True(buffer.IsEmpty);
        return command;
    }

    public static byte[] Frame(byte type, byte[] header, params byte[] body)
    {
        var total = 4 + header.Length + body.Length;
        return
        [
            (byte)(total >> 24), (byte)(total >> 16), (byte)(total >> 8), (byte)total,
            type, (byte)(header.Length >> 16), (byte)(header.Length >> 8), (byte)header.Length,
            .. header, .. body,
        ];
    }
}

using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Tests.Remoting;

public sealed class RepeatedFieldsTests
{
    private static readonly string[] Pool =
    [
        "", "0", "4", "9999", "false", "true", "orders", "sredro", "订单", "ordérs", "TBW102", "1700000000000", new string('x', 64),
        new string('x', 65), "a\u0001b\u0002", "-1",
    ];

    [Fact]
    public void Each_header_has_its_own_values_whatever_others_held_before_and_meanwhile() =>
        Parallel.For(0, 8, static seed =>
        {
            var random = new Random(seed);
            for (var round = 0; round < 2000; round++)
            {
                var sent = new RemotingCommand { Code = 310, SerializeType = SerializeType.RocketMQ };
                for (var key = 'a'; key < 'a' + random.Next(40); key++)
                    sent.ExtFields.Add(key.ToString(), random.Next(3) == 0 ? $"{random.Next(100)}-{seed}" : Pool[random.Next(Pool.Length)]);

                ReadOnlyMemory<byte> bytes = Bytes.Encode(sent);
                Assert.True(RemotingFrame.TryReadInPlace(ref bytes, RemotingFrame.MaxLength, out var read));
                Assert.True(bytes.IsEmpty);
                Assert.Equal(sent.ExtFields, read.ExtFields);
            }
        });

    [Fact]
    public void A_body_that_is_read_in_place_is_the_frame_s_own_and_the_rest_stays()
    {
        var frame = Bytes.Encode(new RemotingCommand { Code = 310, Body = "body"u8.ToArray() });
        ReadOnlyMemory<byte> bytes = (byte[])[.. frame, .. frame, .. frame[..^1]];
        Assert.True(RemotingFrame.TryReadInPlace(ref bytes, RemotingFrame.MaxLength, out var first));
        Assert.True(RemotingFrame.TryReadInPlace(ref bytes, RemotingFrame.MaxLength, out var second));
        Assert.Equal("bodybody"u8, (byte[])[.. first.Body.Span, .. second.Body.Span]);
        Assert.False(RemotingFrame.TryReadInPlace(ref bytes, RemotingFrame.MaxLength, out _));
        Assert.Equal(frame.Length - 1, bytes.Length);
    }
}

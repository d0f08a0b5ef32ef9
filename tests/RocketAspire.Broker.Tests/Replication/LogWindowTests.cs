using RocketAspire.Broker.Replication;

namespace RocketAspire.Broker.Tests.Replication;

public sealed class LogWindowTests
{
    private const long From = 1000;

    private readonly byte[] _own = [.. Enumerable.Range(0, 2000).Select(static i => (byte)((i % 250) + 1))];

    [Fact]
    public void A_flipped_bit_is_damage() => Assert.Equal(1700, DamageAt(static bytes => bytes[700] ^= 4));

    [Fact]
    public void A_zeroed_sector_is_damage() => Assert.Equal(1024, DamageAt(static bytes => bytes.AsSpan(24, 512).Clear()));

    [Fact]
    public void A_zeroed_sector_whose_end_was_copied_back_is_damage() =>
        Assert.Equal(1024, DamageAt(static bytes => bytes.AsSpan(24, 164).Clear()));

    [Fact]
    public void Zeros_within_a_sector_are_another_log() => Assert.Null(DamageAt(static bytes => bytes.AsSpan(25, 164).Clear()));

    [Fact]
    public void Another_byte_is_another_log() => Assert.Null(DamageAt(static bytes => bytes[1999] ^= 3));

    [Fact]
    public void Many_flipped_bits_are_another_log() => Assert.Null(DamageAt(static bytes =>
    {
        for (var i = 0; i < 3; i++) bytes[i] ^= 1;
    }));

    [Fact]
    public void Zeros_alone_prove_nothing() => Assert.Null(DamageAt(static bytes => bytes.AsSpan().Clear()));

    private long? DamageAt(Action<byte[]> change)
    {
        byte[] other = [.. _own];
        change(other);
        return LogWindow.DamageAt(From, _own, other);
    }
}

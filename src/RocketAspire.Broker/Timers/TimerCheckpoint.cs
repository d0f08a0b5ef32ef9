using System.Buffers.Binary;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Timers;

/// <summary>
/// All that the timer's queue holds before <see cref="QueueOffset"/> and that was due before <see cref="DeliveredUntilMs"/> has been
/// delivered.
/// </summary>
/// <remarks>
/// Source: encode of
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/store/src/main/java/org/apache/rocketmq/store/timer/TimerCheckpoint.java
/// </remarks>
internal sealed record TimerCheckpoint(long DeliveredUntilMs, long QueueOffset)
{
    /// <summary>What a broker of Apache RocketMQ 5 left in the store's folder; null when none had it.</summary>
    public static TimerCheckpoint? Read(string configDirectory, IStorageDevice device)
    {
        var path = Path.Combine(configDirectory, "timercheck");
        if (!device.FileExists(path)) return null;
        Span<byte> bytes = stackalloc byte[4 * sizeof(long)];
        using var file = device.Open(path, create: false);
        if (file.Read(0, bytes) < bytes.Length) return null;
        var queueOffset = Math.Min(BinaryPrimitives.ReadInt64BigEndian(bytes[16..]), BinaryPrimitives.ReadInt64BigEndian(bytes[24..]));
        return new TimerCheckpoint(BinaryPrimitives.ReadInt64BigEndian(bytes), queueOffset);
    }

    /// <summary>
    /// Converts it to this broker's progress. Here a message is due one second after the second under which Apache files it.
    /// </summary>
    internal TimerProgress ToProgress() => new(DeliveredUntilMs + TimerProperties.PrecisionMs, -1, QueueOffset, 0);

    /// <summary>
    /// Seven numbers: read until, flushed place of the timer's own log (there is none here), queue offset twice, and a data version of
    /// three.
    /// </summary>
    public byte[] ToBytes()
    {
        var bytes = new byte[7 * sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, DeliveredUntilMs);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(16), QueueOffset);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(24), QueueOffset);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(40), DeliveredUntilMs);
        return bytes;
    }
}

using System.Buffers.Binary;

namespace RocketAspire.Broker.Timers;

/// <summary>
/// How far delivery has come. It is written to the log after the delivered messages, so that every later reader knows it.
/// </summary>
/// <param name="Due">Time of the message delivered last (<see cref="Protocol.Messages.TimerProperties.DueCode"/>).</param>
/// <param name="Offset">Its place in the queue.</param>
/// <param name="Seen">The queue's end as known at that time. Later entries may be due earlier, and are not delivered yet.</param>
/// <param name="Low">Nothing before this place of the queue waits any more.</param>
/// <remarks>
/// Body: int64 due, int64 offset, int64 seen, int64 low; then due, offset and seen of each of <see cref="Ahead"/>; big-endian.
/// Apache's broker reads none of these records.
/// </remarks>
internal readonly record struct TimerProgress(long Due, long Offset, long Seen, long Low)
{
    public const int Bytes = 32;
    private const int AheadBytes = 24;

    public static TimerProgress None => new(long.MinValue, -1, 0, 0);

    /// <summary>
    /// Earlier progress that had reached a later time, before the clock was set back or a message arrived late. Mostly null.
    /// </summary>
    public TimerProgress[]? Ahead { get; private init; }

    public bool Covers(long due, long offset)
    {
        if (offset < Low || (offset < Seen && Reaches(due, offset))) return true;
        foreach (var ahead in Ahead ?? [])
        {
            if (ahead.Covers(due, offset)) return true;
        }

        return false;
    }

    /// <summary>The next progress, with what only this one covers.</summary>
    public TimerProgress Then(TimerProgress next)
    {
        if (Ahead is null && next.Reaches(Due, Offset)) return next;
        var ahead = new List<TimerProgress>();
        foreach (var earlier in (Ahead ?? []).Append(this with { Ahead = null }))
        {
            if (earlier.Seen > next.Low && !next.Reaches(earlier.Due, earlier.Offset)) ahead.Add(earlier);
        }

        return next with { Ahead = ahead.Count > 0 ? [.. ahead] : null };
    }

    public byte[] Encode()
    {
        var body = new byte[Bytes + ((Ahead?.Length ?? 0) * AheadBytes)];
        Write(body);
        BinaryPrimitives.WriteInt64BigEndian(body.AsSpan(AheadBytes), Low);
        for (var i = 0; i < Ahead?.Length; i++) Ahead[i].Write(body.AsSpan(Bytes + (i * AheadBytes)));
        return body;
    }

    public static TimerProgress? Decode(ReadOnlySpan<byte> body)
    {
        if (body.Length < Bytes || (body.Length - Bytes) % AheadBytes != 0) return null;
        var ahead = body.Length > Bytes ? new TimerProgress[(body.Length - Bytes) / AheadBytes] : null;
        for (var i = 0; i < ahead?.Length; i++) ahead[i] = Read(body[(Bytes + (i * AheadBytes))..]);
        return Read(body) with { Low = BinaryPrimitives.ReadInt64BigEndian(body[AheadBytes..]), Ahead = ahead };
    }

    private static TimerProgress Read(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadInt64BigEndian(bytes),
        BinaryPrimitives.ReadInt64BigEndian(bytes[8..]),
        BinaryPrimitives.ReadInt64BigEndian(bytes[16..]),
        0);

    private void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt64BigEndian(bytes, Due);
        BinaryPrimitives.WriteInt64BigEndian(bytes[8..], Offset);
        BinaryPrimitives.WriteInt64BigEndian(bytes[16..], Seen);
    }

    private bool Reaches(long due, long offset) => due < Due || (due == Due && offset <= Offset);
}

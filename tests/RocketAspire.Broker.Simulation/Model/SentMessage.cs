using System.Globalization;
using System.Text;

namespace RocketAspire.Broker.Simulation.Model;

internal enum SendKind
{
    Plain,
    Timed,
    Transactional,
}

internal sealed class SentMessage(int id, string topic, int queueId, int bodyBytes)
{
    public const int MinBodyBytes = 8;

    public int Id => id;

    public string Topic => topic;

    public int QueueId => queueId;

    public SendKind Kind { get; init; }

    public string? LiteTopic { get; init; }

    /// <summary>The value of a property that must arrive unchanged.</summary>
    public string Note { get; init; } = "";

    /// <summary>Unix milliseconds before which it must not arrive.</summary>
    public long DueAt { get; set; }

    /// <summary>It waits by a delay level, not for a time.</summary>
    public bool HasLevel { get; init; }

    /// <summary>The elapsed time of the clock just before its send, in milliseconds.</summary>
    public long SentAt { get; init; }

    public bool IsAcknowledged { get; set; }

    /// <summary>Its place in the log; -1 when no answer named it.</summary>
    public long Position { get; set; } = -1;

    /// <summary>The offset in the answer; -1 when there was none.</summary>
    public long QueueOffset { get; set; } = -1;

    /// <summary>Why it must not arrive; null when it may.</summary>
    public string? Ban { get; set; }

    /// <summary>Whether it may stay away although it was acknowledged.</summary>
    public bool IsOptional { get; set; }

    /// <summary>Whether a later record has decided if it arrives, and no producer would write that record again.</summary>
    public bool IsOverruled { get; set; }

    /// <summary>Its record that damage has hit, and whether the CRC shows that; null when it is intact.</summary>
    public (long From, long To, bool IsEvident)? Damage { get; set; }

    public static int? IdOf(ReadOnlySpan<byte> body) =>
        body.Length >= MinBodyBytes && body[0] == 'm' && int.TryParse(body[1..MinBodyBytes], CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    public byte[] Body()
    {
        var body = new byte[bodyBytes];
        new Random(id).NextBytes(body);
        Encoding.ASCII.GetBytes($"m{id:D7}", body);
        return body;
    }

    public override string ToString() => $"m{id}";
}

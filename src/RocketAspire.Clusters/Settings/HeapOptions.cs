using System.Globalization;

namespace RocketAspire.Clusters.Settings;

internal static class HeapOptions
{
    private const long UsualLeast = 256L << 20;
    private const long UsualMost = 512L << 20;

    /// <summary>The options stand between double quotes in a file that a shell runs, on a host as root.</summary>
    private const string ShellSigns = "$`\"\\";

    private static readonly string[] Sizes = ["-Xms", "-Xmx", "-Xmn", "-Xss"];

    /// <summary>What <c>-Xmx</c> says, in bytes; 0 when it says nothing.</summary>
    public static long MaxBytes(string heap) => BytesOf(heap, "-Xmx") ?? 0;

    /// <summary>The size that the last option with this prefix gives; null when there is none.</summary>
    public static long? BytesOf(string heap, string prefix) =>
        heap.Split(' ').LastOrDefault(option => option.StartsWith(prefix, StringComparison.Ordinal)) is { } found
            ? Bytes(found[prefix.Length..])
            : null;

    /// <summary>Adds the missing one of <c>-Xms</c> and <c>-Xmx</c>. Otherwise Apache's size stays, and may not fit.</summary>
    public static string Complete(string heap)
    {
        var (least, most) = (BytesOf(heap, "-Xms"), BytesOf(heap, "-Xmx"));
        if (most is null) heap = $"-Xmx{Size(Math.Max(least ?? 0, UsualMost))} {heap}";
        return least is null ? $"-Xms{Size(Math.Min(most ?? UsualMost, UsualLeast))} {heap}" : heap;
    }

    public static string Size(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{Math.Max(1, bytes >> 20)}m");

    public static bool AreSound(string heap) =>
        heap.Split(' ', StringSplitOptions.RemoveEmptyEntries) is { Length: > 0 } options && options.All(IsSound)
        && !(BytesOf(heap, "-Xms") > BytesOf(heap, "-Xmx"));

    /// <summary>Whether a JVM would start with it, as far as sizes go: a wrong one ends each node at its start.</summary>
    public static bool IsSound(string option) =>
        option.StartsWith("-X", StringComparison.Ordinal)
        && !option.Any(static c => char.IsControl(c) || ShellSigns.Contains(c, StringComparison.Ordinal))
        && (!Sizes.Any(s => option.StartsWith(s, StringComparison.Ordinal)) || Bytes(option[4..]) is > 0)
        && !(option.StartsWith("-Xmx", StringComparison.Ordinal) && Bytes(option[4..]) < 2 << 20);

    private static long? Bytes(string size)
    {
        if (size.Length == 0) return null;
        var shift = char.ToLowerInvariant(size[^1]) switch
        {
            'k' => 10,
            'm' => 20,
            'g' => 30,
            _ => 0,
        };
        var digits = shift > 0 ? size[..^1] : size;
        if (!long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)) return null;
        return number <= long.MaxValue >> shift ? number << shift : null;
    }
}

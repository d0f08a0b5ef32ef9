namespace RocketAspire.Protocol.Config;

/// <summary>
/// The setting by which a broker's start script tells whether it repaired <see cref="ReleaseDefects.OffsetsNotCopied"/>. An embedded broker
/// with this setting doesn't imitate that defect.
/// </summary>
internal static class OffsetsRepairState
{
    public const string Key = "offsetsRepairState";
    public const string Applied = "applied";

    /// <summary>Follows each statement that brokers run with the repair.</summary>
    public const string Advice = "production needs it too (--offsets-repair true), or another release (--image-tag 5.3.3)";

    public static bool IsApplied(string? value) => value?.Trim() == Applied;

    public static bool IsAppliedIn(IReadOnlyDictionary<string, string> settings) => IsApplied(settings.GetValueOrDefault(Key));

    /// <summary>A script skips the repair for jars that don't need it, which is no failure.</summary>
    public static bool HasFailedIn(IReadOnlyDictionary<string, string> settings) => settings.GetValueOrDefault(Key)?.Trim() == "failed";
}

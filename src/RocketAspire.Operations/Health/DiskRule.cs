using RocketAspire.Protocol.Config;

namespace RocketAspire.Operations.Health;

/// <summary>From harmless to severe.</summary>
internal enum DiskState
{
    /// <summary>There is room, or the broker doesn't tell.</summary>
    Sound,

    /// <summary>The broker doesn't delete early, or not yet.</summary>
    NearlyFull,

    /// <summary>The broker deletes messages before they expire.</summary>
    Deleting,

    /// <summary>The broker refuses messages.</summary>
    Full,
}

/// <summary>Judges the disk of a broker's log. The console, <c>doctor</c>, <c>verify</c> and <c>restart</c> all use this rule.</summary>
internal static class DiskRule
{
    /// <summary>With default settings, brokers delete messages early from here on.</summary>
    public const int AlarmPercent = 85;

    public static readonly string[] Keys =
        [BrokerConf.DiskSpaceWarningLevelRatio.Name, BrokerConf.DiskSpaceCleanForciblyRatio.Name, BrokerConf.CleanFileForciblyEnable.Name];

    /// <param name="setting">Gives the broker's value for a key; null stands for the default.</param>
    /// <returns>The state, and the used part of the disk at which it begins.</returns>
    public static (DiskState State, int FromPercent) Of(IReadOnlyDictionary<string, string> runtime, Func<string, string?> setting)
    {
        var used = runtime.DiskUsed * 100;
        var full = InForce(BrokerConf.DiskSpaceWarningLevelRatio, runtime, setting, least: 35);
        if (used >= full) return (DiskState.Full, full);
        var deleting = DeletesFrom(runtime, setting);
        var mayDelete = BrokerConf.CleanFileForciblyEnable.Parse(setting(BrokerConf.CleanFileForciblyEnable.Name));
        if (used >= deleting && mayDelete) return (DiskState.Deleting, deleting);
        return used >= AlarmPercent ? (DiskState.NearlyFull, AlarmPercent) : (DiskState.Sound, 0);
    }

    /// <summary>The used part of the disk, in percent, from which a broker may delete messages early.</summary>
    public static int DeletesFrom(IReadOnlyDictionary<string, string> runtime, Func<string, string?> setting) =>
        InForce(BrokerConf.DiskSpaceCleanForciblyRatio, runtime, setting, least: 30);

    /// <summary>Apache's brokers report each value that they are given, and obey none above the default.</summary>
    private static int InForce(
        BrokerConfKey<int> key, IReadOnlyDictionary<string, string> runtime, Func<string, string?> setting, int least)
    {
        var given = key.Parse(setting(key.Name));
        return runtime.DeclaresCapabilities ? given : Math.Clamp(given, least, key.Parse(null));
    }
}

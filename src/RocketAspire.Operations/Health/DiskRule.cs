using RocketAspire.Protocol.Config;

namespace RocketAspire.Operations.Health;

/// <summary>From harmless to severe.</summary>
internal enum DiskState
{
    /// <summary>There is room, or the broker doesn't tell.</summary>
    Sound,

    /// <summary>The broker's own limits are higher than the alarm.</summary>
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

    /// <param name="setting">Gives the broker's value for a key; null stands for the default.</param>
    /// <returns>The state, and the used part of the disk at which it begins.</returns>
    public static (DiskState State, int FromPercent) Of(IReadOnlyDictionary<string, string> runtime, Func<string, string?> setting)
    {
        var used = runtime.DiskUsed * 100;
        var full = Read(BrokerConf.DiskSpaceWarningLevelRatio);
        if (used >= full) return (DiskState.Full, full);
        var deleting = Read(BrokerConf.DiskSpaceCleanForciblyRatio);
        if (used >= deleting && Read(BrokerConf.CleanFileForciblyEnable)) return (DiskState.Deleting, deleting);
        return used >= AlarmPercent ? (DiskState.NearlyFull, AlarmPercent) : (DiskState.Sound, 0);

        TValue Read<TValue>(BrokerConfKey<TValue> key) => key.Parse(setting(key.Name));
    }
}

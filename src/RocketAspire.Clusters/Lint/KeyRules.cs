using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

/// <summary>The rules for a single line: a node must read the key, and the value must have the key's type.</summary>
internal static class KeyRules
{
    private const int MostUnknown = 200;

    /// <summary>The broker has run without the faulty line, so its store fits the default.</summary>
    private const string KeepsStore = " (a broker can't read an existing store with another value; if it has one, remove the line)";

    /// <summary>The keys that say where a store is, and how its files are laid out.</summary>
    private static readonly string[] StoreKeys =
    [
        "storePathRootDir", "storePathCommitLog", "storePathDLedgerCommitLog", "storeType", "enableDLegerCommitLog",
        "mappedFileSizeCommitLog", "mappedFileSizeConsumeQueue", "mappedFileSizeConsumeQueueExt", "mappedFileSizeTimerLog",
        "timerPrecisionMs", "maxHashSlotNum", "maxIndexNum",
    ];

    public static IEnumerable<ConfProblem> Check(PropertiesFile file, bool isNameServer)
    {
        var unknown = 0;
        foreach (var line in file.Lines)
        {
            var found = isNameServer ? NameServerConf.Find(line.Key) : BrokerConf.Find(line.Key);
            if (found is not { } key)
            {
                // The search for a similar key is slow.
                if (unknown++ == MostUnknown)
                    yield return Warn(line, $"is not known, and nor are {MostUnknown} keys before it: what follows is not looked at");
                if (unknown > MostUnknown) continue;
                yield return Warn(line, isNameServer ? UnknownToNameServer(line.Key) : UnknownToBroker(line));
                continue;
            }
            if (file.TryGet(line.Key, out var last) && last.Line != line.Line)
                yield return Warn(line, $"is set again in line {last.Line}, which wins");
            if (key.Versions == ConfVersions.V4)
            {
                yield return Warn(line, key == BrokerConf.HaSlaveFallbehindMax
                    ? $"is ignored from 5.0 on; write {BrokerConf.HaMaxGapNotInSync.Name}={line.Value.Trim()} there"
                    : "is ignored from 5.0 on");
            }
            if (WhyUnprotected(file, key, line) is { } open) yield return Warn(line, open);
            if (WrongValue(key, line.Value) is { } wrong)
            {
                var risksStore = StoreKeys.Contains(line.Key) && line.Value.Trim() != key.Default;
                yield return new ConfProblem(line.Line, ConfSeverity.Error, line.Key, risksStore ? wrong + KeepsStore : wrong);
            }
        }
    }

    private static string? WhyUnprotected(PropertiesFile file, BrokerConfKey key, PropertyLine line)
    {
        if (!line.Value.Trim().Equals("true", StringComparison.OrdinalIgnoreCase)) return null;
        if (key == BrokerConf.AclEnable)
        {
            return BrokerRules.IsOn(file, AuthConf.AuthenticationEnabled)
                ? "is ignored from 5.3.3 on, where only the users of authenticationEnabled count"
                : "is ignored from 5.3.3 on, and the broker then serves every client; use authenticationEnabled there";
        }

        if (key != AuthConf.AuthenticationEnabled && key != AuthConf.AuthorizationEnabled) return null;
        var store = key.Name.Replace("Enabled", "MetadataProvider", StringComparison.Ordinal);
        return file.Get(store) is null ? $"needs {store} too; without it Apache's broker doesn't start" : null;
    }

    private static string? WrongValue(BrokerConfKey key, string value)
    {
        if (key.Check(value) is not { } wrong) return null;
        // The most common cause is an invisible character.
        return value != value.TrimEnd() && key.Check(value.Trim()) is null
                ? $"has a blank after its value; Apache's broker then {key.Fallback}"
            : key.Kind is ConfKind.Int or ConfKind.Long or ConfKind.Double
                ? $"{wrong}; Apache's broker then keeps its default {key.Default}"
            : wrong;
    }

    private static string UnknownToBroker(PropertyLine line)
    {
        var text = UnknownKeys.Explain(line.Key, line.Value);
        return StoreKeys.Any(key => text.EndsWith($" {key}?", StringComparison.Ordinal)) ? text + KeepsStore : text;
    }

    private static string UnknownToNameServer(string key)
    {
        if (BrokerConf.Find(key) is not null) return "is a broker's setting; no name server reads it";
        var near = UnknownKeys.Nearest(key, NameServerConf.Declared.Select(k => k.Name));
        return near is null ? "is not known: no name server reads it" : $"is not known; did you mean {near}?";
    }

    private static ConfProblem Warn(PropertyLine line, string message) => new(line.Line, ConfSeverity.Warning, line.Key, message);
}

using System.Globalization;
using System.Text;

namespace RocketAspire.Protocol.Config;

/// <summary>Says where a setting was read otherwise than it is written, and what Apache's nodes make of it.</summary>
internal static class SettingsRemark
{
    private const int LongestShown = 80;

    /// <returns>Null when both read the same and nothing is in doubt.</returns>
    public static ConfProblem? Of(BrokerConfKey key, ReadValue read, PropertyLine java, SettingsText line, SettingsCatalogue catalogue)
    {
        var value = read.Value;
        var apache = $"Apache's {catalogue.Node}";
        // The reader of the settings reports a value that is wrong in any spelling.
        var isWrong = key.Check(value) is not null;
        if (java.Key != key.Name && !isWrong)
            return Error($"{Reading(key, value)}; {apache} ignores the line as it is spelt; write {Correct(key, value)}");
        if (line.End == LineEnd.OwnBackslash && !isWrong)
            return Error($"ends in a backslash; {apache} takes the next line as a part of it; write {Correct(key, value)}");
        if (line.End == LineEnd.HiddenBlank && !isWrong)
            return Error($"has a blank behind a backslash; {apache} doesn't go on with the next line then; write {Correct(key, value)}");
        if (java.Value != value && !isWrong)
        {
            if (java.Value.TrimEnd() == value && key.Kind == ConfKind.Text)
                return Warn($"has a blank after its value; {apache} up to 4.9 takes it as a part of it");
            if (java.Value.TrimEnd() == value) return Error($"has a blank after its value; {apache} then {key.Fallback}");
            return key.Kind == ConfKind.Text
                ? Warn(IsSecret(key) ? $"{apache} reads another value than this node; write it without what isn't meant"
                    : $"{Reading(key, value)}; {apache} reads '{Shown(java.Value)}'; write {Correct(key, value)}")
                : Error($"{Reading(key, value)}; {apache} then {key.Fallback}; write {Correct(key, value)}");
        }

        if (read.Doubt is not null) return Warn(read.Doubt);
        return key.Kind == ConfKind.Text && !IsSecret(key) && line.Text.AsSpan().ContainsAnyExceptInRange('\0', '\x7f')
            && value.AsSpan().ContainsAnyExceptInRange('\0', '\x7f')
            ? Warn($"{apache} reads these characters as others; for it write {Correct(key, value)}") : null;

        ConfProblem Error(string message) => new(line.Number, ConfSeverity.Error, key.Name, message);
        ConfProblem Warn(string message) => new(line.Number, ConfSeverity.Warning, key.Name, message);
    }

    private static bool IsSecret(BrokerConfKey key) => key.Kind == ConfKind.Text && TextForms.Of(key) == TextForm.Secret;

    private static string Reading(BrokerConfKey key, string value) =>
        IsSecret(key) ? $"is read as {key.Name}" : $"is read as {key.Name}={Shown(value)}";

    private static string Correct(BrokerConfKey key, string value)
    {
        if (IsSecret(key)) return $"{key.Name}=…";
        // Java's reader and Windows both take slashes.
        if (TextForms.Of(key) == TextForm.Path && value.Length > 1 && value[1] == ':') value = value.Replace('\\', '/');
        return PropertiesFile.LineOf(key.Name, value);
    }

    /// <summary>In one line, with control characters by their names.</summary>
    private static string Shown(string value)
    {
        var shown = new StringBuilder();
        foreach (var c in value)
        {
            if (shown.Length > LongestShown) return shown.Append('…').ToString();
            _ = c switch
            {
                '\r' => shown.Append("<CR>"),
                '\n' => shown.Append("<LF>"),
                '\t' => shown.Append("<TAB>"),
                '\f' => shown.Append("<FF>"),
                _ when char.IsControl(c) => shown.Append(CultureInfo.InvariantCulture, $"<{(int)c:X2}>"),
                _ => shown.Append(c),
            };
        }

        return shown.ToString();
    }
}

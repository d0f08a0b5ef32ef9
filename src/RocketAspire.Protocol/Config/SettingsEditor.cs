using RocketAspire.Protocol.Input;

namespace RocketAspire.Protocol.Config;

/// <summary>Changes settings in a file that a person wrote: comments, order, encoding and all other lines stay.</summary>
internal static class SettingsEditor
{
    /// <summary>The file with these settings: in the place of the line that was in force, else at its end.</summary>
    public static byte[] Change(ReadOnlySpan<byte> content, IEnumerable<KeyValuePair<string, string>> changes, SettingsCatalogue catalogue)
        => WrittenText.Edit(content, file => Change(file, changes, catalogue));

    private static string Change(string file, IEnumerable<KeyValuePair<string, string>> changes, SettingsCatalogue catalogue)
    {
        var lineEnd = file.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
        var lines = file.Replace("\r\n", "\n", StringComparison.Ordinal).Split(SettingsLines.Breaks).ToList<string?>();
        var places = new Dictionary<string, SettingsText>(StringComparer.Ordinal);
        foreach (var setting in SettingsLines.Split(file, catalogue))
            places[SettingsLine.Read(setting, catalogue, []).Key] = setting;
        var added = new List<string>();
        foreach (var change in changes)
        {
            var text = PropertiesFile.LineOf(change.Key, change.Value);
            if (!places.TryGetValue(change.Key, out var place))
            {
                added.Add(text);
                continue;
            }

            lines[place.Number - 1] = text;
            for (var i = place.Number; i < place.Last; i++) lines[i] = null;
        }

        // What follows the last line break is a line only when it holds something.
        var last = lines[^1];
        if (string.IsNullOrEmpty(last)) lines.RemoveAt(lines.Count - 1);
        return string.Concat(lines.Where(static line => line is not null).Concat(added).Select(line => line + lineEnd));
    }
}

using System.Text;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Protocol.Config;

/// <summary>
/// A settings file as its author meant it: what editors, spreadsheets and input methods do to a file changes nothing. Linter, brokers,
/// name servers and the proxy read their files here.
/// </summary>
/// <remarks>
/// <para>
/// Apache's nodes read the same file as <see cref="PropertiesFile.Parse(ReadOnlySpan{byte})"/> does. Where that gives another value,
/// a remark says so. A text that may be meant as it stands, such as a # in a password, stays and is remarked upon.
/// </para>
/// <para>Authors don't see such changes, and the linter and the nodes must give the same answer about them.</para>
/// </remarks>
/// <param name="Pairs">Keys and values as a clean file would have them, with the lines on which they stand.</param>
/// <param name="Remarks">
/// What was read otherwise than it is written, and what Apache's nodes make of it: an error where they go another way than the file says.
/// Our nodes start with such a file.
/// </param>
/// <param name="Failure">Why the file can't be read; no node may start with it. Null when it can be.</param>
internal sealed record SettingsFile(PropertiesFile Pairs, IReadOnlyList<ConfProblem> Remarks, ConfProblem? Failure)
{
    /// <summary>Larger files are refused unread. A settings file has a few kilobytes.</summary>
    public const int MaxBytes = 1024 * 1024;

    /// <summary>A file with more settings is refused. Brokers know about 600.</summary>
    public const int MaxSettings = 5_000;

    /// <summary>What remarks about a file's encoding have in the place of a key.</summary>
    public const string EncodingKey = "encoding";

    /// <summary>Reads a file's bytes; the cost grows with their number only.</summary>
    public static SettingsFile Read(ReadOnlySpan<byte> content, SettingsCatalogue catalogue)
    {
        if (content.Length > MaxBytes) return Fail(0, "size", $"a settings file has at most {MaxBytes} bytes");
        var written = WrittenText.Decode(content);
        if (written.Text.Contains('\0', StringComparison.Ordinal))
            return Fail(0, EncodingKey, "holds zero bytes, so it is no text; save it as UTF-8");
        var remarks = new List<ConfProblem>();
        var pairs = new List<PropertyLine>();
        foreach (var line in SettingsLines.Split(written.Text, catalogue))
        {
            if (pairs.Count == MaxSettings) return Fail(line.Number, "size", $"a settings file has at most {MaxSettings} settings");
            var pair = SettingsLine.Read(line, catalogue, remarks);
            // The line may have a trailing comment, and the pair may come from \u escapes.
            var isAscii = Ascii.IsValid(line.Text) || Ascii.IsValid(pair.Key + pair.Value);
            if (written.HasInvalidBytes && !isAscii) return Fail(line.Number, EncodingKey, WrittenText.NotUtf8);
            pairs.Add(pair);
        }

        if (pairs.Count > 0 && EncodingRemark(written, pairs[0], catalogue) is { } remark) remarks.Insert(0, remark);
        return new SettingsFile(PropertiesFile.Of(pairs), remarks, pairs.Count > 0 ? WhyNoSettings(pairs, catalogue) : null);
    }

    /// <summary>The setting as a clean file would have it, for one that code, a switch or an environment variable gives.</summary>
    public static KeyValuePair<string, string> Clean(string key, string value, SettingsCatalogue catalogue)
    {
        var text = PropertiesFile.LineOf(key.Trim(), value);
        var line = SettingsLine.Read(new SettingsText(1, 1, text, LineEnd.Plain), catalogue, []);
        return new(line.Key, line.Value);
    }

    /// <summary>A file of another program or node must not start a node on its defaults.</summary>
    private static ConfProblem? WhyNoSettings(List<PropertyLine> pairs, SettingsCatalogue catalogue)
    {
        foreach (var pair in pairs)
        {
            if (catalogue.Find(pair.Key) is not null) return null;
        }

        return new ConfProblem(pairs[0].Line, ConfSeverity.Error, pairs[0].Key.Length > 40 ? pairs[0].Key[..40] + "…" : pairs[0].Key,
            $"the file has no setting of a {catalogue.Node}; write lines such as listenPort=10911");
    }

    private static ConfProblem? EncodingRemark(WrittenText written, PropertyLine first, SettingsCatalogue catalogue)
    {
        if (written.Encoding is not UTF8Encoding)
        {
            var name = written.Encoding is UTF32Encoding ? "UTF-32" : "UTF-16";
            return Remark($"the file is {name}; Apache's {catalogue.Node} then ignores all of it");
        }

        var hasMark = !written.Encoding.Preamble.IsEmpty;
        return hasMark && first.Line == 1
            ? Remark($"the file begins with a byte order mark; Apache's {catalogue.Node} then ignores {first.Key}")
            : null;

        static ConfProblem Remark(string what) => new(1, ConfSeverity.Error, EncodingKey, $"{what}; save it as UTF-8 without BOM");
    }

    private static SettingsFile Fail(int line, string key, string message) =>
        new(PropertiesFile.Empty, [], new ConfProblem(line, ConfSeverity.Error, key, message));
}

using System.Text;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Publishing;

/// <summary>
/// The format of <c>secrets.env</c> and <c>.env</c>. Users edit these files, so a comment at the end repeats the published values: the
/// brokers keep those until the set-up has run with the new ones.
/// </summary>
internal static class SecretsFile
{
    public const string PublishedMark = "# As published; don't edit this line: ";

    /// <summary>Gives the comment the form of the other lines, so that what masks their values also masks the copy.</summary>
    private const string CopyName = "ALL_SECRETS=";

    /// <summary>Kustomize takes quotes as a part of the value; Compose and the shell need them around a blank or a dollar sign.</summary>
    public static string Write(IReadOnlyList<(string Name, string Value)> secrets, PublishTarget target)
    {
        var lines = secrets.Select(pair => target == PublishTarget.Kubernetes || pair.Value.All(IsPlain)
            ? $"{pair.Name}={pair.Value}\n"
            : $"{pair.Name}='{pair.Value}'\n");
        var copy = string.Join('\n', secrets.Select(static pair => $"{pair.Name}={pair.Value}"));
        return $"{string.Concat(lines)}{PublishedMark}{CopyName}{Convert.ToBase64String(Encoding.UTF8.GetBytes(copy))}\n";
    }

    /// <summary>The values of the folder's lines, with the user's edits.</summary>
    public static Dictionary<string, string> Read(string folder)
    {
        var published = Copy(folder);
        // Kustomize knows no comments behind a value, and a file of version 0.2.0 has no copy that would show an added one.
        var isLiteral = published.Count == 0 && File.Exists(Path.Combine(folder, "kustomization.yaml"));
        return Pairs(Lines(folder)).ToDictionary(
            static pair => pair.Name,
            pair => published.GetValueOrDefault(pair.Name) == pair.Text ? pair.Text : ValueOf(pair.Text, isLiteral),
            StringComparer.Ordinal);
    }

    /// <summary>The values of the last publish. For a file without the comment, these are its lines.</summary>
    public static Dictionary<string, string> ReadPublished(string folder) => Copy(folder) is { Count: > 0 } copy ? copy : Read(folder);

    /// <summary>The variable that a line sets; the whole line for a comment.</summary>
    public static string NameOf(string line)
    {
        var name = line.Split('=')[0].Trim();
        return name.StartsWith("export ", StringComparison.Ordinal) ? name["export ".Length..].Trim() : name;
    }

    private static List<string> Lines(string folder) =>
    [
        .. Enum.GetValues<PublishTarget>().Select(PublishedSecrets.FileName).Distinct().Select(name => Path.Combine(folder, name))
            .Where(File.Exists).SelectMany(static file => FormerFolder.ReadText(file).Split('\n')),
    ];

    /// <summary>Of two lines for one variable, Compose and the shell take the last.</summary>
    private static IEnumerable<(string Name, string Text)> Pairs(IEnumerable<string> lines) => lines
        .Where(static line => line.Contains('=', StringComparison.Ordinal) && !line.TrimStart().StartsWith('#'))
        .Select(static line => (Name: NameOf(line), Text: line.Split('=', 2)[1]))
        .GroupBy(static pair => pair.Name, static (_, same) => same.Last());

    private static Dictionary<string, string> Copy(string folder)
    {
        var line = Lines(folder).Find(static one => one.StartsWith(PublishedMark, StringComparison.Ordinal));
        var encoded = line?[PublishedMark.Length..].Replace(CopyName, "", StringComparison.Ordinal) ?? "";
        var bytes = new byte[encoded.Length];
        return Convert.TryFromBase64String(encoded, bytes, out var length)
            ? Pairs(Encoding.UTF8.GetString(bytes, 0, length).Split('\n')).ToDictionary(StringComparer.Ordinal)
            : [];
    }

    /// <summary>As Compose and the shell read it: without its quotes, and without a comment behind it.</summary>
    private static string ValueOf(string text, bool isLiteral)
    {
        text = text.Trim();
        var closingQuote = text is ['\'' or '"', ..] ? text.IndexOf(text[0], 1) : -1;
        if (closingQuote > 0) return text[1..closingQuote];
        var comment = isLiteral ? -1 : text.Replace('\t', ' ').IndexOf(" #", StringComparison.Ordinal);
        return comment < 0 ? text : text[..comment].TrimEnd();
    }

    private static bool IsPlain(char c) => char.IsAsciiLetterOrDigit(c) || c is '+' or '-' or '.' or '/' or '=' or '_';
}

using System.Net.Mail;
using RocketAspire.Client;
using RocketAspire.Console.Text;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Console.Settings;

public static class SettingsValidation
{
    internal const string HalfAccount = "accessKey and secretKey belong together";

    /// <summary>One line with the first wrong value and the allowed ones; null when all are right.</summary>
    public static string? WhyInvalid(ConsoleSettings settings) => Mistakes(settings).FirstOrDefault().Why;

    internal static IEnumerable<(string Place, string Why)> Mistakes(ConsoleSettings settings)
    {
        // The serializer lets null pass as an entry.
        object?[] entries = [.. settings.Clusters, .. settings.Corrections ?? [], .. settings.Alerts.Targets];
        if (entries.Contains(null))
        {
            yield return ("", "a list has the entry null; remove it");
            yield break;
        }

        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (i, cluster) in settings.Clusters.Index())
        {
            if (WhyInvalid(cluster) is { } why) yield return ($"clusters[{i}]", $"cluster '{cluster.Name}': {why}");
            if (!names.Add(cluster.Name)) yield return ($"clusters[{i}].name", $"cluster '{cluster.Name}' occurs twice; rename one");
            if (cluster.IsOfSwitches) yield return ($"clusters[{i}].replaces", "only a correction has the key replaces; remove it");
        }

        foreach (var (i, correction) in (settings.Corrections ?? []).Index())
            if (WhyInvalid(correction) is { } why) yield return ($"corrections[{i}]", $"correction: {why}");

        if (Mistake(settings.Alerts.Rules) is var (key, wrong)) yield return ($"alerts.rules.{key}", wrong);
        names.Clear();
        foreach (var (i, target) in settings.Alerts.Targets.Index())
        {
            if (WhyInvalid(target) is { } why) yield return ($"alerts.targets[{i}]", $"target '{target.Name}': {why}");
            if (!names.Add(target.Name)) yield return ($"alerts.targets[{i}].name", $"target '{target.Name}' occurs twice; rename one");
        }
    }

    public static string? WhyInvalid(ClusterSettings cluster)
    {
        var isName = cluster.Name.Length is > 0 and <= 40
            && char.IsAsciiLetterOrDigit(cluster.Name[0])
            && cluster.Name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');
        if (!isName) return "a name is 1 to 40 letters, digits and . _ -";
        if (!NameServerList.TryParse(cluster.Namesrv, out _, out var problem)) return problem;
        var (hasKey, hasSecret) = (!string.IsNullOrEmpty(cluster.AccessKey), !string.IsNullOrEmpty(cluster.SecretKey));
        return hasKey == hasSecret || (hasKey && cluster.IsOfSwitches) ? null : HalfAccount;
    }

    public static string? WhyInvalid(AlertTarget target)
    {
        if (string.IsNullOrWhiteSpace(target.Name) || target.Name.Length > 64) return "its name has not 1 to 64 characters";
        var isMail = target.Kind == AlertTargetKind.Mail;
        string[] schemes = isMail ? ["smtp", "smtps"] : [Uri.UriSchemeHttps, Uri.UriSchemeHttp];
        // The value itself may contain a secret, so the answer doesn't repeat it.
        if (!Uri.TryCreate(target.Url, UriKind.Absolute, out var url) || !schemes.Contains(url.Scheme) || url.Host.Length == 0)
            return isMail ? "its address is not like smtp://mail.example.com:587" : "its address is not a URL that begins with https:// or http://";
        if (url.UserInfo.Length > 0) return "its address contains a user or password; write them into their own fields";
        if (target.Fingerprint is { Length: > 0 } fingerprint)
        {
            if (Digits(fingerprint) is not { Length: 64 } digits || !digits.All(char.IsAsciiHexDigit))
                return "its fingerprint is not the SHA-256 of a certificate; write its 64 hexadecimal digits";
            if (url.Scheme == Uri.UriSchemeHttp) return "its fingerprint has no effect with http://; write https:// or remove it";
        }

        if (!isMail) return null;
        if (!MailAddress.TryCreate(target.From, out _)) return "its sender is no mail address";
        var receivers = Receivers(target);
        return receivers.Count == 0 || receivers.Any(static to => !MailAddress.TryCreate(to, out _))
            ? "its receivers are not mail addresses separated by commas"
            : null;
    }

    public static IReadOnlyList<string> Receivers(AlertTarget target) =>
        (target.To ?? "").Split([',', ';'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The hexadecimal digits of a fingerprint, without the colons and blanks that tools put between them.</summary>
    public static string Digits(string fingerprint) =>
        string.Concat(fingerprint.Where(static c => c != ':' && !TypedCharacters.IsBlank(c)));

    private static (string Key, string Why)? Mistake(AlertRules rules) => rules switch
    {
        { BacklogMessages: < 0 } => ("backlogMessages", "backlogMessages is negative; 0 turns it off"),
        { BacklogMinutes: < 0 } => ("backlogMinutes", "backlogMinutes is negative; 0 turns it off"),
        { DeadLetters: < 0 } => ("deadLetters", "deadLetters is negative; 0 turns it off"),
        { DiskPercent: < 0 or > 100 } => ("diskPercent", "diskPercent is not from 0 to 100"),
        { AfterSeconds: < 0 or > 86_400 } => ("afterSeconds", "afterSeconds is not from 0 to 86400"),
        { Language: not ("en" or "zh") } => ("language", "language is neither en nor zh"),
        _ when ReaderZone.Find(rules.TimeZone) is null =>
            ("timeZone", $"this machine doesn't know the time zone '{rules.TimeZone}'; write it like Asia/Shanghai or UTC"),
        _ => null,
    };
}

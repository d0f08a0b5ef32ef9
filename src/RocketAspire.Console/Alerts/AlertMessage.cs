using System.Text;
using RocketAspire.Console.Settings;
using RocketAspire.Console.Text;

namespace RocketAspire.Console.Alerts;

/// <summary>A notification for people, in the language and time zone of the rules.</summary>
/// <param name="Text">All lines, the title included. It contains the word RocketMQ, which chat robots may demand as a keyword.</param>
/// <param name="Reports">What the text tells; empty for a test message.</param>
public sealed record AlertMessage(string Title, string Text, IReadOnlyList<ProblemReport> Reports, AlertLinks Links)
{
    /// <summary>WeCom accepts 2,048 bytes of text, less than the other receivers.</summary>
    public const int MaxBytes = 2048;

    public static AlertMessage Of(IReadOnlyList<ProblemReport> reports, AlertRules rules, AlertLinks links)
    {
        var l = new Phrases(rules.Language);
        var begun = reports.Count(static report => report.Until is null);
        var title = reports is [var only]
            ? $"RocketMQ: {(only.Until is null ? l["Problem"] : l["Ended"])}: {l[only.Problem.Text]}: {only.Problem.Subject}"
            : $"RocketMQ: {l["Problems"]}: {begun}, {l["Ended"]}: {reports.Count - begun}";
        var text = new StringBuilder(title);
        var zone = ReaderZone.Find(rules.TimeZone) ?? ReaderZone.Utc;
        var left = reports.Count;
        var room = MaxBytes - 100 - Encoding.UTF8.GetByteCount(links.AlertsPage);
        foreach (var line in reports.Select(report => $"{Line(report, l, zone)}\n{links.PageOf(report)}"))
        {
            // Keeps room for the last lines.
            if (Encoding.UTF8.GetByteCount(text.ToString()) + Encoding.UTF8.GetByteCount(line) > room) break;
            text.Append("\n\n").Append(line);
            left--;
        }

        if (left > 0) text.Append("\n\n").Append(l["More on the console's page Alerts"]).Append($": {left}\n{links.AlertsPage}");
        return new AlertMessage(title, text.ToString(), reports, links);
    }

    public static AlertMessage Test(AlertRules rules, DateTimeOffset now, AlertLinks links)
    {
        var title = $"RocketMQ: {new Phrases(rules.Language)["Test message of the console"]}";
        var time = (ReaderZone.Find(rules.TimeZone) ?? ReaderZone.Utc).ShowNamed(now);
        return new AlertMessage(title, $"{title}\n\n{time}\n{links.AlertsPage}", [], links);
    }

    public static string Values(Problem problem, Func<string, string> translate) =>
        string.Join(", ", problem.Values.Select(value => value.Name.Length == 0 ? value.Value : $"{translate(value.Name)} {value.Value}"));

    private static string Line(ProblemReport report, Phrases l, ReaderZone zone)
    {
        var problem = report.Problem;
        var head = $"{(report.Until is null ? l["Problem"] : l["Ended"])}: {l[problem.Text]}: {problem.Subject}";
        var values = report.Until is null && problem.Values.Count > 0 ? $"\n{Values(problem, text => l[text])}" : "";
        var time = report.Until is { } until
            ? $"{zone.Show(report.Since)} – {zone.ShowNamed(until)}, {Format.Span(until - report.Since)}"
            : $"{l["since"]} {zone.ShowNamed(report.Since)}";
        return $"{head}{values}\n{l["Cluster"]}: {report.Cluster}, {time}";
    }
}

using System.Net;
using RocketAspire.Console.Cluster;

namespace RocketAspire.Console.Alerts;

/// <param name="Root">Scheme, host and port of the console, without a slash.</param>
public sealed record AlertLinks(string Root)
{
    public string AlertsPage => $"{Root}/alerts";

    /// <param name="publicUrl">The address of the reverse proxy; null without one.</param>
    public static AlertLinks Of(Uri? publicUrl, string listening)
    {
        if (publicUrl is not null) return new(publicUrl.GetLeftPart(UriPartial.Authority));
        var address = BindingAddress.Parse(listening);
        var host = address.Host is "*" or "+" or "0.0.0.0" or "[::]" ? Dns.GetHostName() : address.Host;
        return new($"{address.Scheme}://{host}:{address.Port}");
    }

    public string PageOf(ProblemReport report) => Root + ClusterAddress.Of(report.Cluster) + report.Problem.Kind switch
    {
        ProblemKind.Backlog => $"consumers/{Uri.EscapeDataString(report.Problem.Subject)}",
        ProblemKind.DeadLetters => $"messages/dead?group={Uri.EscapeDataString(report.Problem.Subject)}",
        _ => "cluster",
    };
}

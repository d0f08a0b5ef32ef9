namespace RocketAspire.Console.Cluster;

/// <param name="Text">In English, which pages translate.</param>
/// <param name="Colour">The class of its badge; empty while the state is unknown.</param>
public sealed record ClusterCondition(string Text, string Colour)
{
    public bool IsGood => Colour == "good";

    /// <returns>The worst that is known.</returns>
    public static ClusterCondition Of(ClusterSnapshot now)
    {
        if (now.At == default) return new("Asking the cluster…", "");
        if (now.Problem is not null) return new("no answer", "bad");
        if (now.Refusal is not null) return new("refuses", "bad");
        if (now.MixesClusters) return new("mixed clusters", "bad");
        if (now.Groups.Count == 0) return new("no broker", "bad");
        if (now.Groups.Any(static group => group.Master is null)) return new("no master", "bad");
        if (now.Groups.Any(static group => group.Master!.StoreProblem is not null)) return new("stores nothing", "bad");
        if (now.Groups.Any(static group => group.IsClosed)) return new("writes stopped", "warn");
        var isDegraded = now.Gaps.Count > 0
            || now.NameServers.Any(static server => !server.Answers)
            || now.Nodes.Any(static node => !node.Works)
            || now.Controllers.Any(static controller => controller.Problem is not null)
            || now.LacksLeadingController;
        return isDegraded ? new("degraded", "warn") : new("up", "good");
    }
}

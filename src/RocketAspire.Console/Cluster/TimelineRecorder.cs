using RocketAspire.Operations.Timelines;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Console.Cluster;

/// <summary>Keeps the latest losses and elections of a cluster, from one poll to the next.</summary>
internal sealed class TimelineRecorder
{
    private const int MostEvents = 200;

    private readonly GroupTimeline _nameServers = new("");
    private readonly Dictionary<(string Cluster, string Group), GroupTimeline> _groups = [];
    private IReadOnlyList<NodeEvent> _events = [];

    /// <returns>The snapshot with all events so far.</returns>
    public ClusterSnapshot Add(ClusterSnapshot now)
    {
        var servers = now.NameServers.Select(static server => new SeenNode(server.Name ?? server.Address, server.Answers));
        List<NodeEvent> news = [.. _nameServers.Look(now.At, elects: false, [.. servers])];
        // After a failed poll the snapshot has old groups.
        foreach (var group in now.Problem is null ? now.Groups : [])
        {
            var key = (group.Cluster, group.Name);
            if (!_groups.TryGetValue(key, out var timeline)) _groups[key] = timeline = new(group.Name);
            news.AddRange(timeline.Look(now.At, group.Elects, [.. group.Nodes.Select(node => See(node, now.At))]));
        }

        var kept = _events.Where(entry => !news.Exists(one => ReferenceEquals(one.Corrects, entry)));
        if (news.Count > 0) _events = [.. kept.Concat(news).OrderBy(static entry => entry.At).TakeLast(MostEvents)];
        return now with { Events = _events };
    }

    private static SeenNode See(BrokerState node, DateTimeOffset now)
    {
        var takeover = node.IsRuntimeLate ? null : Takeover.Of(node.Runtime);
        // A poll that waits for a silent node ends seconds after the leader's answer.
        if (takeover is not null && now - node.RuntimeAt is { } waited) takeover = takeover with { Age = takeover.Age + waited };
        return new(node.Name, node.Answers || node.StillRuns, node.IsMaster, takeover);
    }
}

namespace RocketAspire.Hosting.Publishing.Records;

/// <summary>Tells what a publish changes in a cluster that may run.</summary>
internal static class RecordChanges
{
    /// <summary>The lines of the summary; none when the records describe the same cluster.</summary>
    public static IEnumerable<string> Between(ClusterRecord old, ClusterRecord now)
    {
        if (ProgramOf(old) != ProgramOf(now)) yield return $"release: {ProgramOf(old)} → {ProgramOf(now)}";
        if (old.Heap != now.Heap) yield return $"heap: {old.Heap ?? "default"} → {now.Heap}";
        if (old.BrokerCpus != now.BrokerCpus) yield return $"processors of each broker: {now.BrokerCpus}";
        if (old.HasDashboard != now.HasDashboard) yield return $"{(now.HasDashboard ? "adds" : "removes")} the dashboard";
        if (now.IsProjectPinned && !old.IsProjectPinned)
            yield return $"the Compose file now names its project, {now.Project}, and uses the volumes {now.Project}_… in each folder";
        foreach (var node in now.Active.Where(node => !IsRunning(old, node)))
            yield return $"adds {node.Name} ({node.Role}) at {node.Address}";
        foreach (var node in old.Active.Where(node => !IsRunning(now, node)))
            yield return $"removes {node.Name}; its {(node.Volume is { } volume ? "volume " + volume : "store on " + node.Host)} stays";
        foreach (var proxy in now.Proxies.Except(old.Proxies)) yield return $"adds the proxy at {proxy}";
        foreach (var proxy in old.Proxies.Except(now.Proxies)) yield return $"removes the proxy at {proxy}";
        var settings =
            from node in now.Active
            where IsRunning(old, node)
            let before = old.Find(node.Name)!.Settings
            from key in before.Lines.Concat(node.Settings.Lines).Select(static line => line.Key).Distinct()
            where before.Get(key) != node.Settings.Get(key)
            group node by (Key: key, Old: before.Get(key), New: node.Settings.Get(key));
        foreach (var same in settings.OrderBy(static same => same.Key.Key, StringComparer.Ordinal))
            yield return $"{same.Key.Key}: {same.Key.Old ?? "default"} → {same.Key.New ?? "default"} for {RecordedNode.Names(same)}";
    }

    /// <summary>The nodes that keep running with their former files until they restart.</summary>
    public static IEnumerable<string> ToRestart(ClusterRecord old, ClusterRecord now) =>
        now.Active.Where(node => IsRunning(old, node) && old.Find(node.Name)!.Revision != node.Revision).Select(static node => node.Name)
            .Concat(old.Proxies.Intersect(now.Proxies).Any() && old.ProxyRevision != now.ProxyRevision ? ["proxy"] : []);

    private static string ProgramOf(ClusterRecord record) => record.Image ?? record.Release?.ToString() ?? "unknown";

    private static bool IsRunning(ClusterRecord record, RecordedNode node) =>
        record.Find(node.Name) is { IsRetired: false } found && found.Host == node.Host;
}

namespace RocketAspire.Production.Publishing.Records;

internal static class RecordChanges
{
    /// <summary>The lines of the summary; none when the records describe the same cluster.</summary>
    /// <param name="chosen">The keys of the settings that the user gives.</param>
    public static IEnumerable<string> Between(ClusterRecord old, ClusterRecord now, IReadOnlySet<string> chosen)
    {
        if (ProgramOf(old) != ProgramOf(now)) yield return $"release: {ProgramOf(old)} → {ProgramOf(now)}";
        if (old.Heap != now.Heap) yield return $"heap: {old.Heap ?? "default"} → {now.Heap}";
        if (old.BrokerCpus != now.BrokerCpus) yield return $"processors of each broker: {now.BrokerCpus}";
        if (old.HasDashboard != now.HasDashboard) yield return $"{(now.HasDashboard ? "adds" : "removes")} the dashboard";
        if (old.RepairsOffsets != now.RepairsOffsets) yield return $"{(now.RepairsOffsets ? "adds" : "removes")} the offsets repair";
        if (now.CarriesFiles && !old.CarriesFiles) yield return "restarted containers carry their files, and no longer need this folder";
        if (old.SharesMachines != now.SharesMachines)
            yield return $"new pods of a group {(now.SharesMachines ? "may" : "no longer")} share a machine";
        if (now.IsProjectPinned && !old.IsProjectPinned)
            yield return $"the Compose file now names its project, {now.Project}, and uses the volumes {now.Project}_… in each folder";
        foreach (var node in now.Active.Where(node => !IsRunning(old, node)))
            yield return $"adds {node.Name} ({node.Role}) at {node.Address}";
        foreach (var node in old.Active.Where(node => !IsRunning(now, node)))
            yield return $"removes {node.Name}; its {(node.Volume is { } volume ? "volume " + volume : "store on " + node.Host)} stays";
        foreach (var proxy in now.Proxies.Except(old.Proxies)) yield return $"adds the proxy at {proxy}";
        foreach (var proxy in old.Proxies.Except(now.Proxies)) yield return $"removes the proxy at {proxy}";
        foreach (var line in new SettingChanges(old, now, chosen).Of(now.Active.Where(node => IsRunning(old, node)))) yield return line;
    }

    /// <summary>The nodes that keep running with their former files until they restart.</summary>
    public static IEnumerable<string> ToRestart(ClusterRecord old, ClusterRecord now) =>
        now.Active.Where(node => IsRunning(old, node) && old.Find(node.Name)!.Revision != node.Revision).Select(static node => node.Name)
            .Concat(old.Proxies.Intersect(now.Proxies).Any() && old.ProxyRevision != now.ProxyRevision ? ["proxy"] : []);

    private static string ProgramOf(ClusterRecord record) => record.Image ?? record.Release?.ToString() ?? "unknown";

    private static bool IsRunning(ClusterRecord record, RecordedNode node) =>
        record.Find(node.Name) is { IsRetired: false } found && found.Host == node.Host;
}

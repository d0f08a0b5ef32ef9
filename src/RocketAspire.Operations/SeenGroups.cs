using System.Collections.Immutable;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Platform;

namespace RocketAspire.Operations;

/// <summary>
/// The broker groups that a saved context or the console has seen. Name servers forget a group whose nodes have all stopped.
/// </summary>
/// <remarks>
/// Each group has its own file, so that programs which run at the same time lose no entry. The files also spare a command from rewriting
/// the contexts, which hold secrets. The console of an AppHost stores none, and uses the plan.
/// </remarks>
internal sealed class SeenGroups
{
    private const string Extension = ".group";

    private readonly string? _folder;

    // The cluster of each group, which is empty while it is unknown, and the most nodes that were registered together.
    private ImmutableDictionary<string, (string Cluster, int Nodes)> _groups = [];

    /// <param name="parent">The folder of the program's data; null keeps the groups in memory only.</param>
    /// <param name="owner">Tells apart the lists that share the folder.</param>
    /// <param name="warn">Receives why the stored groups can't be read.</param>
    public SeenGroups(string? parent, string owner, Action<string> warn)
    {
        _folder = parent is null ? null : Path.Combine(parent, "groups", ShortHash.Of(owner));
        try
        {
            foreach (var file in Directory.Exists(_folder) ? Directory.GetFiles(_folder, "*" + Extension) : [])
            {
                if (File.ReadAllLines(file) is [var group, var cluster, var count] && int.TryParse(count, out var nodes))
                    _groups = _groups.SetItem(group, (cluster, nodes));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            warn($"the remembered broker groups can't be read, so a stopped one may go unnoticed: {e.Message}");
        }
    }

    /// <param name="cluster">Null: the groups of all clusters.</param>
    public IReadOnlyList<string> Of(string? cluster) =>
        [.. _groups.Where(one => cluster is null || one.Value.Cluster == "" || one.Value.Cluster == cluster).Select(static one => one.Key)
            .Order(StringComparer.Ordinal)];

    public int NodesOf(string group) => _groups.GetValueOrDefault(group).Nodes;

    /// <summary>Remembers the groups of these brokers. It forgets each drained group, because its user is about to remove it.</summary>
    /// <param name="warn">Receives why the groups can't be stored.</param>
    public async Task UpdateAsync(
        RocketMQAdmin admin, IEnumerable<BrokerEndpoint> brokers, Action<string> warn, CancellationToken cancellationToken)
    {
        try
        {
            var mark = await admin.GetRouteAsync(DrainMark.Topic, cancellationToken).ConfigureAwait(false);
            var drained = mark?.QueueDatas.Select(static one => one.BrokerName).ToList() ?? [];
            foreach (var group in drained) Forget(group);
            // A node that has changed its address or its role can be listed twice.
            var nodes = brokers.Where(one => one.BrokerId != BrokerView.FormerMaster && !drained.Contains(one.BrokerName))
                .DistinctBy(static one => (one.BrokerName, one.BrokerId)).DistinctBy(static one => (one.BrokerName, one.Address));
            foreach (var group in nodes.GroupBy(static one => one.BrokerName)) Add(group.Key, group.First().Cluster, group.Count());
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e))
        {
            // The caller's own requests report the name servers, and the next update has the same groups.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            warn($"the broker groups can't be remembered, so a stopped one may go unnoticed: {e.Message}");
        }
    }

    public void Add(string group, string cluster, int nodes = 1)
    {
        nodes = Math.Max(nodes, NodesOf(group));
        if (!ImmutableInterlocked.Update(ref _groups, groups => groups.SetItem(group, (cluster, nodes))) || _folder is null) return;
        Directory.CreateDirectory(_folder);
        var next = Path.Combine(_folder, $"{Guid.NewGuid():N}.tmp");
        File.WriteAllLines(next, [group, cluster, $"{nodes}"]);
        SystemFiles.Current.Replace(next, FileOf(group));
    }

    /// <returns>Whether the group was remembered.</returns>
    public bool Forget(string group)
    {
        if (!ImmutableInterlocked.TryRemove(ref _groups, group, out _)) return false;
        if (Directory.Exists(_folder)) SystemFiles.Current.DeleteFile(FileOf(group));
        return true;
    }

    public void Clear()
    {
        _groups = _groups.Clear();
        if (Directory.Exists(_folder)) SystemFiles.Current.DeleteFolder(_folder);
    }

    /// <summary>A hash, because file systems differ in the names that they allow and tell apart.</summary>
    private string FileOf(string group) => Path.Combine(_folder!, ShortHash.Of(group) + Extension);
}

using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// Finds the brokers of earlier runs that a topology lacks. Their messages stay in the data folder, and no consumer receives them.
/// </summary>
internal static class UnusedStores
{
    /// <summary>One line for each earlier topology. The brokers' files tell which one it was, so call it before they are written.</summary>
    public static IEnumerable<string> Describe(ClusterTopology topology, string dataPath)
    {
        var roles = KeptRoles(dataPath);
        var unused = roles.Keys.Except(topology.Brokers.Select(static broker => broker.Name), StringComparer.OrdinalIgnoreCase)
            .Order(StringComparer.Ordinal).ToList();
        while (unused.Count > 0)
        {
            var matches = (from name in ClusterPlan.Names let brokers = BrokersOf(name, roles) select (Name: name, Brokers: brokers))
                .Where(match => match.Brokers.Intersect(unused).Any()).ToList();
            var stores = matches.Select(match => match.Brokers.Intersect(unused).ToList()).MaxBy(static names => names.Count) ?? unused;
            var names = string.Join(" or ", matches.Where(match => !stores.Except(match.Brokers).Any()).Select(static match => match.Name));
            var (origin, remedy) = names.Length > 0 ? ("the topology " + names, "that topology") : ("other broker groups", "those groups");
            yield return $"the kept stores of {string.Join(", ", stores)} belong to {origin} and lie unused, so this run lacks their "
                + $"messages; start with {remedy} again, or delete their folders in {dataPath}";
            unused = [.. unused.Except(stores)];
        }

        // A broker that is in use has the role of the latest run, which says nothing about the earlier topology.
        List<string> BrokersOf(string name, Dictionary<string, string?> kept)
        {
            var placement = new LocalPlacement(RocketMQSettings.Loopback, 0, dataPath);
            var brokers = TopologyPlanner.Place(ClusterPlan.Named(name, topology.ClusterName)!, placement, out _)?.Brokers ?? [];
            var fits = brokers.All(one => kept.TryGetValue(one.Name, out var role) && (role == one.Role || !unused.Contains(one.Name)));
            return fits ? [.. brokers.Select(static broker => broker.Name)] : [];
        }
    }

    /// <summary>Each broker that has run in the folder has a settings file there, also one whose store is a container's volume.</summary>
    private static Dictionary<string, string?> KeptRoles(string dataPath) =>
        (Directory.Exists(dataPath) ? Directory.GetDirectories(dataPath) : [])
            .Where(static folder => File.Exists(Path.Combine(folder, DataFolder.BrokerFile)))
            .ToDictionary(static folder => Path.GetFileName(folder), RoleIn, StringComparer.Ordinal);

    private static string? RoleIn(string folder)
    {
        try
        {
            var conf = NodeSettingsFile.Read(Path.Combine(folder, DataFolder.BrokerFile), SettingsCatalogue.Broker);
            return new BrokerNode("", "", conf).Role;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The file of an unused broker must not stop the start.
            return null;
        }
    }
}

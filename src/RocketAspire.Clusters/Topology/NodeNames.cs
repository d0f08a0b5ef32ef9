using System.Globalization;

namespace RocketAspire.Clusters.Topology;

/// <summary>The names of a plan's nodes. Published stores, volumes and records are found by them.</summary>
internal static class NodeNames
{
    public static string OfNameServer(int index) => string.Create(CultureInfo.InvariantCulture, $"namesrv-{index + 1}");

    /// <summary>The first slave is called as hand-written deployments call it: <c>broker-a-s</c>.</summary>
    /// <param name="member">The node's number in its group, from 0.</param>
    /// <param name="elects">Whether any node of the group can be its master.</param>
    public static string OfBroker(string group, int member, bool elects) =>
        elects ? string.Create(CultureInfo.InvariantCulture, $"{group}-n{member}")
        : member == 0 ? group
        : member == 1 ? group + "-s"
        : string.Create(CultureInfo.InvariantCulture, $"{group}-s{member}");

    public static IEnumerable<string> Of(BrokerGroup group) =>
        Enumerable.Range(0, group.Size).Select(member => OfBroker(group.Name, member, group is not MasterSlaveGroup));
}

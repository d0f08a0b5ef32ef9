using System.Text.RegularExpressions;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

/// <summary>What keeps brokers from forming a group.</summary>
/// <param name="MayBeElsewhere">A node that wasn't given would make the group right, as with the files of one host.</param>
internal sealed record GroupFinding(BrokerNode Node, BrokerConfKey Key, string Message, bool MayBeElsewhere = false);

/// <summary>
/// Adoption refuses each finding. The linter fails only for those that the files of other hosts wouldn't explain, so a slave without a
/// master is an error only if it is named after one, such as broker-a-s.
/// </summary>
internal static partial class GroupRules
{
    private const string Remedy = "give a slave the brokerName of its master";

    public static IEnumerable<GroupFinding> Check(IEnumerable<BrokerNode> brokers)
    {
        var byNaming = brokers.ToLookup(static node => node.Settings.IsSet(BrokerConf.BrokerName) && node.BrokerName.Length > 0);
        var named = byNaming[true].ToList();
        foreach (var group in named.GroupBy(static node => (node.ClusterName, node.BrokerName)))
        {
            foreach (var finding in OfGroup([.. group], named)) yield return finding;
        }

        // Such a slave takes the name of its host, which its master rarely has.
        foreach (var slave in byNaming[false].Where(static node => !node.IsMaster && !node.HasElectedMaster))
            yield return new(slave, BrokerConf.BrokerName, $"the slave names no group; {Remedy}", MayBeElsewhere: true);
    }

    private static IEnumerable<GroupFinding> OfGroup(List<BrokerNode> group, List<BrokerNode> all)
    {
        var first = group[0];
        if (group.Find(node => (node.IsDLedger, node.IsControlled) != (first.IsDLedger, first.IsControlled)) is { } odd)
        {
            var key = odd.IsDLedger == first.IsDLedger ? BrokerConf.EnableControllerMode : BrokerConf.EnableDLegerCommitLog;
            return [new(odd, key, $"describes another kind of group than {first.Name} does for {first.BrokerName}; give all nodes of "
                + "a group one kind, and keep the files of different clusters apart")];
        }

        if (first.IsDLedger) return OfPeers(group, all);
        return first.IsControlled || group.Exists(static node => node.IsMaster) ? [] : group.Select(slave => OfLoneSlave(slave, all));
    }

    private static IEnumerable<GroupFinding> OfPeers(List<BrokerNode> group, List<BrokerNode> all)
    {
        var first = group[0];
        var peers = PeersOf(first);
        if (peers is []) yield break;
        var members = all.FindAll(node => node.IsDLedger && PeersOf(node).ToHashSet().SetEquals(peers));
        if (members[0].BrokerName != first.BrokerName)
        {
            yield return new(first, BrokerConf.BrokerName,
                $"{members[0].Name} has the same dLegerPeers and the name {members[0].BrokerName}, so the queues change their name with "
                + "each election; give all of them one brokerName");
        }
        else if (group.Find(node => PeersOf(node) is [_, ..] own && !own.Intersect(peers).Any()) is { } stranger)
        {
            yield return new(stranger, BrokerConf.BrokerName,
                $"{first.Name} has the same name and other dLegerPeers; give each group its own brokerName");
        }
        else if (members.Union(group).Select(static node => node.PeerName).ToList() is var found
            && !found.Order().SequenceEqual(peers.Select(static peer => peer.Id).Order()))
        {
            yield return new(first, BrokerConf.DLegerPeers,
                $"dLegerPeers lists {string.Join(", ", peers.Select(static peer => peer.Id))}, and the nodes found are "
                + $"{string.Join(", ", found)}; start each node or add its file, and give all of them one brokerName",
                MayBeElsewhere: true);
        }
    }

    private static GroupFinding OfLoneSlave(BrokerNode slave, List<BrokerNode> all)
    {
        var problem = $"{slave.BrokerName} has no master in {slave.ClusterName}";
        var slaveDigits = slave.BrokerName.Where(char.IsAsciiDigit);
        var namesakes = all.Where(node => node.IsMaster && IsNamedAfter(slave.BrokerName, node.BrokerName));
        return namesakes.MaxBy(HasSameNumber) is { } master
            ? new(slave, BrokerConf.BrokerName, $"{problem}; {Remedy}, such as {master.BrokerName} of {master.Name}")
            : new(slave, BrokerConf.BrokerName, $"{problem}; start the master if it still has its store, or add its file, and {Remedy}",
                MayBeElsewhere: true);

        bool HasSameNumber(BrokerNode node) => node.BrokerName.Where(char.IsAsciiDigit).SequenceEqual(slaveDigits);
    }

    /// <summary>Whether two names differ only in letter case or in the words for their roles: <c>broker-a-s</c>, <c>broker-a</c>.</summary>
    private static bool IsNamedAfter(string slave, string master) =>
        slave != master && SlaveWord().Replace(slave, "").Equals(MasterWord().Replace(master, ""), StringComparison.OrdinalIgnoreCase);

    private static List<(string Id, string Host, int Port)> PeersOf(BrokerNode node) =>
        [.. PeerList.Read(node.Settings.Get(BrokerConf.DLegerPeers))];

    [GeneratedRegex(@"([-_.]s|[-_.]?slave)([-_]?\d+)?$|[-_.]?slave", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SlaveWord();

    [GeneratedRegex(@"([-_.]m|[-_.]?master)([-_]?\d+)?$|[-_.]?master", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex MasterWord();
}

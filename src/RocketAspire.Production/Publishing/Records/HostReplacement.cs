using System.Text.RegularExpressions;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>
/// <c>--replace-host OLD=NEW</c>: changes an address throughout the record before the publish reads it. Each node then keeps its name,
/// ports and folders, as if it had always been on the new host.
/// </summary>
internal static class HostReplacement
{
    public const string EndNodes = "run stop.sh there, and disable its rocketmq-* units";

    /// <summary>The settings with addresses. A host's name may also be part of a path or of a group's name, where it must stay.</summary>
    private static readonly string[] AddressKeys =
        [.. BoundSettings.Addresses, "namesrvAddr", "controllerAddr", "dLegerPeers", "controllerDLegerPeers"];

    public static FormerFolder Apply(FormerFolder folder, PublishRequest request)
    {
        if (request.ReplacedHosts.Count == 0) return folder;
        if (folder.Record is not { Target: PublishTarget.Hosts } original)
            throw new RocketMQSettingException("--replace-host: the folder has no cluster on hosts; publish into that of the cluster");
        var record = original;
        foreach (var (old, host) in request.ReplacedHosts)
        {
            var isDone = original.ReplacedHosts.GetValueOrDefault(old) == host;
            var isReversed = !isDone && !original.Hosts.Contains(old) && original.Hosts.Contains(host);
            var why = isReversed ? $"the cluster has no host {old}; name the lost host first" : WhyNotInPlan(request, old, host);
            if (!isDone) why ??= WhyNotInRecord(original, old, host);
            if (why is not null) throw new RocketMQSettingException($"--replace-host {old}={host}: {why}");
            record = Replace(record, old, host);
        }

        return folder.With(record);
    }

    public static IEnumerable<string> Notes(ClusterRecord record, IReadOnlyDictionary<string, string> replaced)
    {
        var groups = record.Active.Where(static node => !node.IsNameServer).GroupBy(static node => node.Group);
        foreach (var group in groups.Where(group => group.All(node => replaced.Values.Contains(node.Host))))
            yield return $"WARNING: all nodes of {group.Key} move, so it starts empty unless you bring their stores along";
        foreach (var line in replaced.SelectMany(pair => Advice(record, pair.Key, pair.Value))) yield return line;
    }

    public static IEnumerable<string> Advice(ClusterRecord record, string old, string host)
    {
        yield return $"if {old} returns, its nodes would compete with those of {host}: keep it off the network, {EndNodes}; "
            + "its stores may have messages that you miss";
        var nameServers = record.Active.Where(static node => node.IsNameServer).ToList();
        if (nameServers.Exists(node => node.Host == host))
            yield return $"give your clients the name servers {string.Join(';', nameServers.Select(static node => node.Address))}";
        if (record.Proxies.Any(proxy => proxy.StartsWith(host + ":", StringComparison.Ordinal)))
            yield return $"give your gRPC clients the proxies {string.Join(';', record.Proxies)}";
    }

    private static string? WhyNotInPlan(PublishRequest request, string old, string host)
    {
        if (old == host) return $"a host that keeps its address needs only install.sh, and then rocketmq recover with {host}";
        if (request.ReplacedHosts.Values.Count(one => one == host) > 1) return "each replaced host needs an address of its own";
        var namesOld = request.Hosts.Contains(old) || request.NodeHosts.Values.Contains(old);
        var lacksNew = !request.Hosts.IsEmpty && !request.Hosts.Contains(host);
        return namesOld || lacksNew ? $"also put {host} in the place of {old} in the AppHost, or in --hosts and --node-hosts" : null;
    }

    private static string? WhyNotInRecord(ClusterRecord record, string old, string host)
    {
        if (!record.Hosts.Contains(old)) return $"the cluster has no host {old}; it has {string.Join(", ", record.Hosts)}";
        return record.Nodes.Any(node => node.Host == host) ? $"{host} already has nodes of this cluster; take a host without any" : null;
    }

    private static ClusterRecord Replace(ClusterRecord record, string old, string host)
    {
        // In a list of peers, a node's id and a hyphen come before its address.
        var address = new Regex($@"(?<=^|;)\s*{Regex.Escape(old)}(?=:|$)");
        var peer = new Regex($@"(?<=(^|;)[^-;]*-){Regex.Escape(old)}(?=:)");
        var earlier = record.ReplacedHosts.Where(pair => pair.Key != host).ToDictionary(static pair => pair.Key, pair => Moved(pair.Value));
        return record with
        {
            Nodes = [.. record.Nodes.Select(node => node.At(Moved(node.Host), SettingsOf(node)))],
            Hosts = [.. record.Hosts.Select(Moved).Distinct()],
            Homes = record.Homes.DistinctBy(pair => Moved(pair.Key)).ToDictionary(pair => Moved(pair.Key), static pair => pair.Value),
            Proxies = [.. record.Proxies.Select(Moved).Distinct()],
            ReplacedHosts = new Dictionary<string, string>(earlier) { [old] = host },
        };

        string Moved(string text) => address.Replace(text, host);

        PropertiesFile SettingsOf(RecordedNode node) =>
            PropertiesFile.From(node.Settings.Lines.Select(line => KeyValuePair.Create(line.Key, ValueOf(line.Key, line.Value))));

        string ValueOf(string key, string value)
        {
            if (!AddressKeys.Contains(key)) return value;
            return key.EndsWith("Peers", StringComparison.Ordinal) ? peer.Replace(value, host) : Moved(value);
        }
    }
}

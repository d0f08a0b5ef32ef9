using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

/// <summary>
/// Finds the files that describe one cluster: those that name the same address, and those of a folder unless they name different name
/// servers. A tree such as Apache's <c>conf</c> has several alternatives, which must not be compared.
/// </summary>
internal static class FileClusters
{
    private static readonly string[] AddressKeys = [BrokerConf.NamesrvAddr.Name, BrokerConf.ControllerAddr.Name];
    private static readonly string[] PeerKeys = [BrokerConf.DLegerPeers.Name, NameServerConf.ControllerDLegerPeers.Name];

    /// <returns>The clusters, each with its files in their given order.</returns>
    public static IEnumerable<List<LintFile>> Of(IReadOnlyList<LintFile> files)
    {
        var folders = files.Select(FolderOf).ToList();
        var counts = folders.CountBy(static folder => folder).ToDictionary();
        // A folder with one file is that of a node, and the folders beside it are those of the other nodes.
        var addresses = files
            .Select((file, i) => Addresses(file, counts[folders[i]] == 1 ? Path.GetDirectoryName(folders[i]) ?? "" : folders[i]))
            .ToList();
        var hasNameServers = files.Select(static file => file.Get(BrokerConf.NamesrvAddr.Name).Length > 0).ToList();
        var left = Enumerable.Range(0, files.Count).ToList();
        while (left.Count > 0)
        {
            List<int> cluster = [left[0]];
            left.RemoveAt(0);
            for (var next = 0; next < cluster.Count; next++)
            {
                var one = cluster[next];
                var related = left.FindAll(other => addresses[one].Overlaps(addresses[other])
                    || (folders[one] == folders[other] && !(hasNameServers[one] && hasNameServers[other])));
                cluster.AddRange(related);
                left = [.. left.Except(related)];
            }

            yield return [.. cluster.Order().Select(i => files[i])];
        }
    }

    public static string FolderOf(LintFile file) => Path.GetDirectoryName(file.Name) ?? "";

    /// <param name="scope">Each machine has the loopback addresses, so they connect only files of the same place.</param>
    private static HashSet<string> Addresses(LintFile file, string scope)
    {
        var listed = AddressKeys.SelectMany(key => file.Get(key).Split(';', StringSplitOptions.TrimEntries))
            .Concat(PeerKeys.SelectMany(key => PeerList.Read(file.Get(key))).Select(static peer => $"{peer.Host}:{peer.Port}"))
            .Append(file.Get(BrokerConf.BrokerIP1.Name) + ":");
        return
        [
            .. from address in listed
               let colon = address.LastIndexOf(':')
               where colon > 0
               let host = address[..colon]
               select AddressRules.IsLoopback(host) ? $"{scope} {address[colon..]}"
                   : AddressRules.NamesMachine(host) ? address
                   : $"{scope} {address}",
        ];
    }
}

using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Production.Adoption;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Tool.Connections;

/// <summary>Asks a running cluster for its nodes, their settings and their release.</summary>
/// <param name="cluster">One of several clusters on the name servers; null: the only one.</param>
internal sealed class ClusterSurvey(ClusterSession session, string? cluster, CancellationToken token)
{
    private readonly FoundNodes _found = new();
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ApacheRelease> _releases = new(StringComparer.Ordinal);
    private string? _cluster = cluster;

    public async Task<FoundNodes> RunAsync()
    {
        var view = await session.Admin.GetClusterInfoAsync(token);
        session.LastView!.Only([.. session.Named, .. session.Seen?.Of(_cluster) ?? []]).DemandGroups();
        await AddBrokersAsync(view);
        // Another name server can list further brokers, and those can know further name servers.
        for (var next = 0; next < _found.Brokers.Count; next++) await AddNameServersAsync(_found.Brokers[next]);
        if (_releases.GroupBy(static pair => pair.Value, static pair => pair.Key).ToList() is [_, _, ..] mixed)
        {
            _found.Refuse("releases", string.Join(" and ", mixed.Select(static same => $"{same.Key} at {string.Join(", ", same)}"))
                + "; a record has one, so finish the upgrade and adopt again");
        }

        _found.Remarks.Add("adopt can't see stopped nodes, proxies or the options of a JVM; if the list above lacks a node, start it and "
            + "adopt again");
        return _found;
    }

    private async Task AddBrokersAsync(ClusterInfo view)
    {
        var clusters = view.BrokerAddrTable.Values.Select(static group => group.Cluster).Distinct().Order(StringComparer.Ordinal).ToList();
        if (_asked.Count == 0) _cluster = Choose(clusters);
        foreach (var other in clusters.Where(name => name != _cluster))
            _found.Remarks.Add($"{other} uses the same name servers; only one folder may publish them, and their restart affects both");
        var addresses = view.BrokerAddrTable.Values.Where(group => group.Cluster == _cluster)
            .SelectMany(static group => group.BrokerAddrs.Values).Order(StringComparer.Ordinal);
        foreach (var address in addresses.Except(_asked).ToList())
        {
            _asked.Add(address);
            await AddBrokerAsync(address);
        }
    }

    private string Choose(List<string> clusters) => (_cluster, clusters) switch
    {
        (_, []) => throw ToolException.NotFound($"{session.Name} lists no broker; start the brokers, or adopt the folder with their files"),
        (null, [var only]) => only,
        (null, _) => throw ToolException.WrongArgument($"{session.Name} lists {string.Join(", ", clusters)}; choose one with --cluster"),
        var (name, _) => clusters.Contains(name) ? name
            : throw ToolException.NotFound($"there is no cluster {name}; there are {string.Join(", ", clusters)}"),
    };

    private async Task AddBrokerAsync(string address)
    {
        var reported = await AskAsync("broker", address, session.Admin.Brokers.GetConfigAsync(address, token));
        var runtime = await AskAsync("broker", address, new BrokerQueries(session.Connection, token).RuntimeAsync(address));
        if (runtime.Release is not { IsSupported: true } release)
        {
            _found.Refuse(address, $"runs RocketMQ {runtime.Release?.ToString() ?? "of an unknown release"}, and adopt takes "
                + $"{ApacheRelease.Oldest} to 5.x; upgrade it by hand, or {AdoptedNodes.Move}");
            return;
        }

        (_found.Release, _releases[address]) = (release, release);
        if (TableSettings.IsOn(reported.GetValueOrDefault("isInBrokerContainer", "")))
            _found.Refuse(address, "shares its process with other brokers; start each one with mqbroker, and adopt again");
        if (TableSettings.IsOn(reported.GetValueOrDefault("useTLS", "")))
            _found.Remarks.Add("the brokers speak TLS by options of their JVM; add your tls.* settings with WithBrokerSetting");
        if (HostNames.Split(address) is not var (host, _))
        {
            _found.Refuse(address, "a record needs an IPv4 address or a host name; restart the broker with one as its brokerIP1");
            return;
        }

        var settings = ReportedSettings.OfBroker(reported, release);
        CheckBlanks(address, settings);
        if (settings.Get(BrokerConf.NamesrvAddr.Name) is null)
            _found.Refuse(address, "gets its name servers from an address server; restart it with namesrvAddr, and adopt again");
        // A node can be listed twice during an election, and the leader of our engine under an address of its group.
        var own = new BrokerNode(address, host, settings).Address;
        if (!_found.Brokers.Exists(node => node.Label == own)) _found.Brokers.Add(new(own, host, settings));
    }

    private void CheckBlanks(string address, PropertiesFile settings)
    {
        foreach (var line in settings.Lines.Where(static line => line.Value != line.Value.TrimEnd()))
        {
            var isPlace = line.Key.Contains("Path", StringComparison.Ordinal) || line.Key is "brokerName" or "brokerClusterName";
            if (!isPlace || (BrokerConf.Find(line.Key) ?? NameServerConf.Find(line.Key)) is null) continue;
            _found.Refuse(address, $"{line.Key} '{line.Value}' ends with a blank; stop the node, remove the blank from its file and from "
                + "a folder that has it, and start the node again");
        }
    }

    private async Task AddNameServersAsync(FoundNode broker)
    {
        foreach (var listed in FoundNodes.AddressesIn(broker.Settings.Get(BrokerConf.NamesrvAddr.Name)))
        {
            if (HostNames.Split(listed) is not var (name, port))
            {
                _found.Refuse(broker.Label, $"namesrvAddr has '{listed}'; restart it with IPv4 addresses or host names, each with a port");
                continue;
            }

            List<string> machines = [.. _found.Brokers.Concat(_found.NameServers).Select(static node => node.Host)];
            var host = await HostNames.MachineAsync(name, broker.Host, machines, token);
            if (_asked.Add($"{host}:{port}")) await AddNameServerAsync(host, $"{host}:{port}");
        }
    }

    private async Task AddNameServerAsync(string host, string address)
    {
        var admin = session.Admin;
        var reported = await AskAsync("name server", address, admin.NameServers.GetConfigAsync(address, token));
        var settings = ReportedSettings.OfNameServer(reported, _found.Release!.Value);
        var store = NameServerConf.ControllerStorePath.Name;
        if (ControllerRules.AddressOf(settings) is var (_, port) && settings.Get(store) is null)
        {
            // A name server reports only those settings of its controller that its file has.
            var controller = await NodeAnswer.OfAsync(admin.Controllers.GetConfigAsync($"{host}:{port}", token));
            if (controller.Value?.GetValueOrDefault(store) is { Length: > 0 } folder) settings = settings.With(store, folder);
        }

        CheckBlanks(address, settings);
        _found.NameServers.Add(new(address, host, settings));
        var view = await AskAsync("name server", address, admin.GetClusterInfoAsync(address, token));
        await AddBrokersAsync(view);
    }

    /// <summary>A record without a node that the cluster lists would be wrong, so a missing answer ends the command.</summary>
    private static async Task<T> AskAsync<T>(string kind, string address, Task<T> question)
    {
        try
        {
            return await question;
        }
        catch (Exception e) when (FailureText.Of(e) is { ExitCode: ToolExit.Unreachable })
        {
            var advice = FailureText.AdviceOnConnection(e.Message)
                ?? "start it, run adopt on a machine that reaches it under this address, or adopt the folder with the cluster's files";
            throw new ToolException(ToolExit.Unreachable, $"the {kind} at {address} doesn't answer: {e.Message.TrimEnd('.')}; {advice}", e);
        }
    }
}

using System.Collections.Immutable;
using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Clusters.Doctor;

/// <summary><c>--doctor --namesrv ip:port;ip:port</c>: examines a cluster that runs already, wherever it is, and starts nothing.</summary>
internal static class DoctorCommand
{
    public const string Switch = "--doctor";
    public const string NameServersSwitch = "--namesrv";

    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Runs it when the arguments ask for it.</summary>
    /// <param name="output">Takes the findings.</param>
    /// <param name="errors">Takes the progress, and the line that says why nothing could be examined.</param>
    /// <returns>0 nothing fails, 1 something does, 2 the arguments can't be used; null when it wasn't asked for.</returns>
    public static async Task<int?> RunAsync(
        IReadOnlyList<string> args,
        TextWriter output,
        TextWriter errors,
        CancellationToken cancellationToken = default
    )
    {
        if (!args.Contains(NameServersSwitch)) return null;
        if (args is not ([Switch, NameServersSwitch, _] or [NameServersSwitch, _, Switch]))
        {
            await errors
                .WriteLineAsync($"{NameServersSwitch}: write {Switch} {NameServersSwitch} ip:port;ip:port, and nothing else")
                .ConfigureAwait(false);
            return RocketMQSettingException.WrongSetting;
        }

        IReadOnlyList<string> nameServers;
        try
        {
            nameServers = NameServerList.Parse(args[0] == Switch ? args[2] : args[1]);
        }
        catch (FormatException e)
        {
            await errors.WriteLineAsync($"{NameServersSwitch}: {e.Message}").ConfigureAwait(false);
            return RocketMQSettingException.WrongSetting;
        }

        var options = new RocketMQClientOptions { NameServers = nameServers, RequestTimeout = NodeTimeout, ConnectTimeout = NodeTimeout };
        await using var connection = new RocketMQConnection(options);
        var findings = await ExamineAsync(connection, new(), TextWriter.Synchronized(errors).WriteLine, cancellationToken)
            .ConfigureAwait(false);
        foreach (var line in DoctorReport.Lines(findings)) await output.WriteLineAsync(line.TrimEnd()).ConfigureAwait(false);
        return DoctorReport.HasFailed(findings) ? 1 : 0;
    }

    /// <param name="scope">Names the broker groups that must run.</param>
    /// <param name="say">Receives the progress of a wait, on any thread.</param>
    internal static async Task<IReadOnlyList<DoctorFinding>> ExamineAsync(
        RocketMQConnection connection, AdminScope scope, Action<string> say, CancellationToken cancellationToken)
    {
        var collector = new FactsCollector(connection, TimeProvider.System, say);
        var silent = new HashSet<string>();
        var topology = await FindAsync(connection, scope, silent, cancellationToken).ConfigureAwait(false);
        var facts = await collector.CollectAsync(topology, storesAreHere: false, cancellationToken).ConfigureAwait(false);
        // A busy node can miss only the first request. The topology then lacks its brokers, or has guessed its settings.
        if (facts.NameServers.Any(n => n.RegisteredBrokers is not null && silent.Contains(n.Address))
            || facts.Brokers.Any(b => b.InForce is not null && silent.Contains(b.Node.Address)))
        {
            topology = await FindAsync(connection, scope, silent, cancellationToken).ConfigureAwait(false);
            facts = await collector.CollectAsync(topology, storesAreHere: false, cancellationToken).ConfigureAwait(false);
        }

        return DoctorChecks.Examine(facts with { IsGenerated = false, ExpectedGroups = [.. scope.Expected()] });
    }

    /// <summary>The cluster as its name servers see it all together; each broker's file is what it has in force.</summary>
    /// <param name="silent">Receives the addresses of the nodes that don't tell.</param>
    private static async Task<ClusterTopology> FindAsync(
        RocketMQConnection connection, AdminScope scope, HashSet<string> silent, CancellationToken cancellationToken)
    {
        var views = new ViewReader(connection, scope with { Cluster = null, OnSilentNameServer = address => silent.Add(address) });
        var seen = new Dictionary<(string Name, long Id), string>();
        try
        {
            var view = await views.ReadAsync(cancellationToken).ConfigureAwait(false);
            foreach (var node in view.Nodes.Where(static one => one.BrokerId != BrokerView.FormerMaster))
                seen.TryAdd((node.BrokerName, node.BrokerId), node.Address);
        }
        catch (RocketMQException)
        {
            // The next query reports each name server as a finding.
            silent.UnionWith(connection.NameServers);
        }

        var brokers = new List<BrokerNode>();
        foreach (var ((name, id), address) in seen.OrderBy(s => s.Key.Name, StringComparer.Ordinal).ThenBy(s => s.Key.Id))
            brokers.Add(await DescribeAsync(connection, name, id, address, silent, cancellationToken).ConfigureAwait(false));
        return new ClusterTopology(
            "",
            [.. connection.NameServers.Select(NameServer)],
            [.. WithLeaders(brokers.DistinctBy(b => b.Name), seen)]
        );
    }

    private static NameServerNode NameServer(string address)
    {
        var (host, port) = Split(address);
        return new NameServerNode("name server " + address, host, PropertiesFile.From([NameServerConf.ListenPort.With(port)]));
    }

    private static async Task<BrokerNode> DescribeAsync(
        RocketMQConnection connection,
        string brokerName,
        long id,
        string address,
        HashSet<string> silent,
        CancellationToken cancellationToken
    )
    {
        var (host, port) = Split(address);
        try
        {
            var answer = await connection
                .DemandAsync(address, RemotingCommand.CreateRequest(RequestCode.GetBrokerConfig), cancellationToken)
                .ConfigureAwait(false);
            var node = new BrokerNode("", host, PropertiesFile.Parse(answer.Body.Span));
            return node with { Name = node.Settings.HasPeers ? $"{brokerName}-{node.PeerName}" : NameOf(brokerName, id) };
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            silent.Add(address);
            return new BrokerNode(
                NameOf(brokerName, id),
                host,
                PropertiesFile.From([
                    BrokerConf.BrokerName.With(brokerName),
                    BrokerConf.BrokerId.With(id),
                    BrokerConf.ListenPort.With(port),
                    BrokerConf.BrokerRole.With(id == 0 ? BrokerRole.AsyncMaster : BrokerRole.Slave),
                ])
            );
        }
    }

    /// <summary>A group's leader may be registered at an address of the group's own, which is none of its nodes'.</summary>
    private static IEnumerable<BrokerNode> WithLeaders(IEnumerable<BrokerNode> brokers, Dictionary<(string Name, long Id), string> seen)
    {
        var all = brokers.OrderBy(b => b.BrokerName, StringComparer.Ordinal)
            .ThenBy(b => b.Settings.HasPeers ? b.PeerName : "", StringComparer.Ordinal).ToList();
        foreach (var node in all)
        {
            var leader = node.Settings.HasPeers ? seen.GetValueOrDefault((node.BrokerName, 0)) : null;
            yield return leader is null || all.Any(b => b.Address == leader) ? node : node with { LeaderPort = Split(leader).Port };
        }
    }

    private static string NameOf(string brokerName, long id) =>
        id == 0 ? brokerName : string.Create(CultureInfo.InvariantCulture, $"{brokerName}-s{id}");

    private static (string Host, int Port) Split(string address)
    {
        var colon = address.LastIndexOf(':');
        return (address[..colon], int.Parse(address.AsSpan(colon + 1), CultureInfo.InvariantCulture));
    }
}

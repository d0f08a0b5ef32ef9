using System.Globalization;
using RocketAspire.Clusters.Lint;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Publishing.Tests.Hosts;

public sealed class HostFilesTests : FolderCase
{
    private const string Reference = "172.17.160.28,172.17.160.29";

    private static readonly string[] Ignored =
        ["mapedFileSizeCommitLog", "mapedFileSizeConsumeQueue", "storePathConsumeQueue", "storePathIndex", "storeCheckpoint", "abortFile"];

    private static readonly string[] OfProduction =
    [
        "brokerIP1", "brokerIP2", "enableLmq", "enableMultiDispatch", "enablePropertyFilter", "metricsExporterType",
        "metricsPromExporterHost", "metricsPromExporterPort", "recallMessageEnable", "registerNameServerPeriod", "slaveReadEnable",
        "timerEnableRetryUntilSuccess", "commitLogRecoverMaxNum", "authenticationEnabled", "authenticationMetadataProvider",
        "authorizationEnabled", "authorizationMetadataProvider", "enableRetryTopicV2",
    ];

    private static readonly string[] OfSynchronousMasters = ["inSyncReplicas", "slaveTimeout", "totalReplicas"];

    [Fact]
    public void Two_hosts_hold_the_hand_written_deployment_of_two_masters_with_slaves()
    {
        Published.To(Folder["out"], ["--publish", "hosts", "--hosts", Reference]);
        foreach (
            var (host, name) in new[]
            {
                ("172.17.160.28", "broker-a"),
                ("172.17.160.28", "broker-b-s"),
                ("172.17.160.29", "broker-a-s"),
                ("172.17.160.29", "broker-b"),
            }
        )
        {
            var written = Published.Conf(Folder[$"out/{host}/conf/{name}.properties"]);
            var expected = Effective($"2m-2s-sync/{host}/{name}.properties");
            AssertKeeps(expected, written, expected["brokerRole"] == "SYNC_MASTER" ? OfSynchronousMasters : []);
            Assert.Equal((host, host, null), (written.Get("brokerIP1"), written.Get("brokerIP2"), written.Get("maxMessageSize")));
            Assert.Equal(
                expected["brokerRole"] == "SYNC_MASTER" ? ("2", "2") : default,
                (written.Get("totalReplicas"), written.Get("inSyncReplicas")));
        }
        Assert.Equal(
            ["broker-a.properties", "broker-b-s.properties", "namesrv-1.conf", "rmq-proxy.json"],
            Directory.EnumerateFiles(Folder["out/172.17.160.28/conf"]).Select(Path.GetFileName).Order(StringComparer.Ordinal)
        );
        Assert.Equal("9876", Published.Conf(Folder["out/172.17.160.29/conf/namesrv-2.conf"]).Get("listenPort"));
    }

    [Fact]
    public void Three_hosts_hold_the_hand_written_deployment_of_a_DLedger_group()
    {
        Published.To(Folder["out"], ["--topology", "dledger", "--publish", "hosts", "--hosts", Reference + ",172.17.160.30"]);
        for (var i = 0; i < 3; i++)
        {
            var host = string.Create(CultureInfo.InvariantCulture, $"172.17.160.{28 + i}");
            var expected = Effective("2m-2s-sync/172.17.160.28/broker-a.properties");
            foreach (
                var line in Published
                    .Conf(Path.Combine(AppContext.BaseDirectory, "Reference", $"dledger/{host}/dledger-n{i}.properties"))
                    .Lines
            )
            {
                expected[line.Key] = line.Value;
            }
            expected.Remove("brokerId");
            expected.Remove("brokerRole");
            expected["namesrvAddr"] = "172.17.160.28:9876;172.17.160.29:9876;172.17.160.30:9876";
            expected["recheckReputOffsetFromCq"] = "true";
            AssertKeeps(expected, Published.Conf(Folder[$"out/{host}/conf/broker-a-n{i}.properties"]), []);
            string[] proxy = i < 2 ? ["8081", "8080", "5557"] : [];
            Assert.Equal(["9876", "10911", "10909", "40911", "10915", .. proxy], Ports(host).Select(p => p[0]));
            Assert.Equal("cluster", Ports(host)[3][1]);
        }
    }

    [Fact]
    public void Three_hosts_have_a_controller_and_a_node_of_the_group_each()
    {
        Published.To(Folder["out"],
            ["--topology", "controller", "--image-tag", "5.5.0", "--publish", "hosts", "--hosts", Reference + ",172.17.160.30"]);
        const string Controllers = "172.17.160.28:9886;172.17.160.29:9886;172.17.160.30:9886";
        for (var i = 0; i < 3; i++)
        {
            var host = string.Create(CultureInfo.InvariantCulture, $"172.17.160.{28 + i}");
            Assert.Equal(Controllers, Published.Conf(Folder[$"out/{host}/conf/broker-a-n{i}.properties"]).Get("controllerAddr"));
            Assert.Equal($"n{i}", Published.Conf(Folder[$"out/{host}/conf/namesrv-{i + 1}.conf"]).Get("controllerDLegerSelfId"));
            Assert.Equal(
                ["9876 all", "9886 cluster", "10911 all", "10909 all", "10912 cluster"],
                Ports(host).Take(5).Select(static port => $"{port[0]} {port[1]}")
            );
        }

        Assert.Contains("rocketmq restart .", File.ReadAllText(Folder["out/README.md"]), StringComparison.Ordinal);
    }

    [Fact]
    public void Publishing_twice_gives_the_same_bytes()
    {
        string[] args = ["--publish", "hosts", "--hosts", "10.0.0.1,10.0.0.2,10.0.0.3", "--accounts", "false"];
        Published.To(Folder["one"], args);
        Published.To(Folder["two"], args);
        Assert.Equal(Published.Files(Folder["one"]), Published.Files(Folder["two"]));
        Assert.All(Published.Files(Folder["one"]), f => Assert.DoesNotContain('\r', f.Text));
    }

    [Fact]
    public void What_was_written_is_said_with_the_next_step()
    {
        var said = Published.To(Folder["out"], ["--publish", "hosts", "--hosts", "10.0.0.1,10.0.0.2"]);
        // A path with blanks stands in quotes.
        said = said.Replace("\"", "", StringComparison.Ordinal);
        Assert.Equal(
            [
                $"rocketmq is written to {Folder["out"]}:",
                "  10.0.0.1: namesrv-1 (NAMESRV), broker-a (SYNC_MASTER), broker-b-s (SLAVE), proxy (PROXY)",
                "  10.0.0.2: namesrv-2 (NAMESRV), broker-a-s (SLAVE), broker-b (SYNC_MASTER), proxy (PROXY)",
                $"next: read {Folder["out"]}/README.md, copy each folder to its host and run its install.sh and start.sh, "
                    + "then setup.sh on one host",
            ],
            said.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries) is [var title, var one, var two, .., var next]
                ? [title, one, two, next]
                : Array.Empty<string>()
        );
        Assert.Equal(
            [
                ".gitattributes", ".gitignore", ".rocketaspire-files", "10.0.0.1", "10.0.0.2", "README.md", "alerts.yml",
                "rocketmq-record.yml", "secrets.env", "topics.yml",
            ],
            Directory.EnumerateFileSystemEntries(Folder["out"]).Select(Path.GetFileName).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void Each_port_that_a_node_opens_is_on_its_hosts_list()
    {
        Published.To(Folder["out"], ["--publish", "hosts", "--hosts", "10.0.0.1,10.0.0.2", "--port-offset", "100"], cluster =>
            cluster.WithBrokerSetting("haListenPort", "20000", "broker-a")
        );
        Assert.Equal(
            [
                "9976 all namesrv-1",
                "11011 all broker-a",
                "11009 all broker-a",
                "20000 cluster broker-a",
                "11015 cluster broker-a",
                "12011 all broker-b-s",
                "12009 all broker-b-s",
                "12012 cluster broker-b-s",
                "12015 cluster broker-b-s",
                "8181 all proxy",
                "8180 all proxy",
                "5657 cluster proxy",
            ],
            Ports("10.0.0.1").Select(p => string.Join(' ', p.Take(3)))
        );
    }

    [Theory]
    [InlineData("2m-2s-sync", 2, 4)]
    [InlineData("2m-2s-async", 2, 4)]
    [InlineData("controller", 3, 3)]
    [InlineData("dledger", 3, 3)]
    [InlineData("2m-noslave", 1, 2)]
    [InlineData("single", 1, 1)]
    public void No_host_holds_a_whole_group_and_the_files_are_clean(string topology, int least, int most)
    {
        var plan = ClusterPlan.Named(topology, "c")!;
        for (var count = least; count <= most; count++) Check(plan, count);
    }

    [Fact]
    public void Two_pairs_on_three_hosts_give_each_host_two_nodes()
    {
        Published.To(Folder["out"], ["--publish", "hosts", "--hosts", "10.0.0.1,10.0.0.2,10.0.0.3", "--proxy", "false"]);
        Assert.All(Directory.GetDirectories(Folder["out"]), static host => Assert.Equal(2, File.ReadAllLines(host + "/nodes.txt").Length));
    }

    [Fact]
    public void Large_groups_are_spread_so_that_any_host_may_be_lost()
    {
        var elected = new ClusterPlan { ClusterName = "c", NameServers = 3, Groups = [new DLedgerGroup("x", 5), new DLedgerGroup("y", 7)] };
        var withSlaves = elected with { NameServers = 2, Groups = ClusterPlan.MasterSlave(3, 2, Replication.Sync) };
        for (var hosts = 3; hosts <= 7; hosts++) Check(elected, hosts);
        for (var hosts = 2; hosts <= 6; hosts++) Check(withSlaves, hosts);
    }

    private static void Check(ClusterPlan plan, int count)
    {
        var hosts = Enumerable.Range(1, count).Select(i => string.Create(CultureInfo.InvariantCulture, $"10.0.0.{i}")).ToList();
        Assert.Null(HostsPlacement.Problem(hosts, plan));
        var (_, topology) = PublishedCluster.Arrange(plan, new(PublishTarget.Hosts, "out", [.. hosts], null, 0));
        foreach (var group in topology.Brokers.GroupBy(b => b.BrokerName, StringComparer.Ordinal))
        {
            var most = group.GroupBy(b => b.Host, StringComparer.Ordinal).Max(h => h.Count());
            if (group.First().HasElectedMaster)
                Assert.True(most <= (group.Count() - 1) / 2, $"{most} of {group.Count()} nodes of {group.Key} are on one of {count} hosts");
            else if (group.Count() > 1)
                Assert.True(most < group.Count(), $"all of {group.Key} is on one of {count} hosts");
        }
        Assert.Equal(count, topology.Brokers.Select(b => b.Host).Concat(topology.NameServers.Select(n => n.Host)).Distinct().Count());
        Assert.Empty(
            RocketMQLint.Check([.. NodeFile.Of(topology).Select(n => ($"{n.Host}/{n.FileName}", n.Conf))]).Select(r => r.ToString())
        );
    }

    /// <summary>The file has the reference's settings, those of production, and no others.</summary>
    private static void AssertKeeps(IDictionary<string, string> reference, PropertiesFile written, string[] more)
    {
        Assert.Empty(reference.Except(Pairs(written)));
        Assert.Equal(
            OfProduction.Concat(more).Order(StringComparer.Ordinal),
            Pairs(written).Keys.Except(reference.Keys).Order(StringComparer.Ordinal));
    }

    private List<string[]> Ports(string host) =>
        [
            .. File.ReadAllLines(Folder[$"out/{host}/firewall.txt"])
                .Where(l => !l.StartsWith('#'))
                .Select(l => l.Split(' ', StringSplitOptions.RemoveEmptyEntries)),
        ];

    private static SortedDictionary<string, string> Effective(string file)
    {
        var pairs = Pairs(Published.Conf(Path.Combine(AppContext.BaseDirectory, "Reference", file)));
        foreach (var key in Ignored) pairs.Remove(key);
        // Messages may be as large as in development.
        pairs.Remove("maxMessageSize");
        // The old spellings' effect, under the names that are read now.
        pairs["mappedFileSizeCommitLog"] = "1073741824";
        pairs["mappedFileSizeConsumeQueue"] = "6000000";
        return pairs;
    }

    private static SortedDictionary<string, string> Pairs(PropertiesFile file) =>
        new(file.Lines.ToDictionary(l => l.Key, l => l.Value), StringComparer.Ordinal);
}

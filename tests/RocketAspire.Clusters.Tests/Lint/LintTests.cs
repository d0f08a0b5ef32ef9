using RocketAspire.Clusters.Lint;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Tests.Lint;

public sealed class LintTests
{
    [Theory]
    [InlineData("2m-2s-sync")]
    [InlineData("2m-2s-async")]
    [InlineData("2m-noslave")]
    [InlineData("controller")]
    [InlineData("dledger")]
    [InlineData("single")]
    public void Generated_files_are_clean(string name)
    {
        var plan = ClusterPlan.Named(name, "rocketmq-cluster")!;
        var local = TopologyPlanner.Place(plan, new LocalPlacement("127.0.0.1", 0, "/data"), out _)!;
        string[] hosts = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
        var request = new PublishRequest(PublishTarget.Hosts, "out", [.. hosts.Take(local.Brokers.Length)], null, 0);
        foreach (var topology in (ClusterTopology[])[local, PublishedCluster.Arrange(plan, request).Topology])
        {
            var files = topology.NameServers.Select(n => ($"{n.Host}/{n.Name}.conf", PropertiesFile.Parse(n.Conf.Write())))
                .Concat(topology.Brokers.Select(b => ($"{b.Host}/{b.Name}.conf", PropertiesFile.Parse(b.Conf.Write())))).ToList();
            Assert.Empty(RocketMQLint.Check(files).Select(r => r.ToString()));
        }
    }

    [Theory]
    [InlineData("", true, 0)]
    [InlineData("slaveReadEnable=false", true, 0)]
    [InlineData("behaveLike=5.3", true, 0)]
    [InlineData("totalReplicas=2", true, 1)]
    [InlineData("slaveReadEnable=true", false, 0)]
    [InlineData("behaveLike=4.9", false, 0)]
    public void A_slave_that_serves_no_reads_gets_a_warning_that_does_not_fail_the_check(string line, bool warns, int exitCode)
    {
        var remarks = RocketMQLint.Check([("b.conf", PropertiesFile.Parse("brokerRole=SLAVE\nbrokerId=1\n" + line))]);
        var output = new StringWriter();

        Assert.Equal(exitCode, LintCommand.Report(remarks, 1, output));
        Assert.Equal(warns, output.ToString().Contains("write slaveReadEnable=true", StringComparison.Ordinal));
    }

    [Fact]
    public void Each_ignored_key_of_a_hand_written_deployment_is_named()
    {
        var remarks = RocketMQLint.Check(ReferenceFiles.All("2m-2s-sync"));
        foreach (var file in remarks.GroupBy(r => r.File))
        {
            Assert.Equal(
                [
                    "mapedFileSizeCommitLog",
                    "mapedFileSizeConsumeQueue",
                    "storePathConsumeQueue",
                    "storePathIndex",
                    "storeCheckpoint",
                    "abortFile",
                ],
                file.Where(r => r.Message.StartsWith("is ignored", StringComparison.Ordinal)).Select(r => r.Key)
            );
            Assert.Equal(7, file.Count());
        }
        Assert.Equal(4, remarks.Select(r => r.File).Distinct().Count());
        Assert.Contains(
            "2m-2s-sync/172.17.160.28/broker-a.properties:12: warning mapedFileSizeConsumeQueue: is ignored: from 4.5.2 on the "
                + "key is mappedFileSizeConsumeQueue; remove the line, because a store keeps the size of its files, 6000000 bytes by "
                + "default",
            remarks.Select(r => r.ToString())
        );
        Assert.Equal(2, remarks.Count(r => r.Key == "brokerRole" && r.Message.Contains("inSyncReplicas=2", StringComparison.Ordinal)));
        Assert.Empty(RocketMQLint.Check(ReferenceFiles.All("dledger")));
    }

    [Theory]
    [InlineData(
        "mappedFileSizeConsumeQueue=300000",
        "warning mappedFileSizeConsumeQueue: counts bytes, 20 an entry: these are 15000 entries a file; "
            + "keep the value, because a broker doesn't load a store whose files have another size"
    )]
    [InlineData("mappedFileSizeConsumeQueue=30001", "warning mappedFileSizeConsumeQueue: an entry has 20 bytes: it is rounded up to 30020")]
    [InlineData("listenPort=10911 ", "error listenPort: has a blank after its value; Apache's broker then keeps its default 10911")]
    [InlineData("slaveReadEnable=true ", "error slaveReadEnable: has a blank after its value; Apache's broker then reads false")]
    [InlineData(
        "slaveTimeout=3s",
        "error slaveTimeout: '3s' is not a whole number of at least 1; Apache's broker then keeps its default 3000"
    )]
    [InlineData(
        "popCkMaxBufferSize=many",
        "error popCkMaxBufferSize: 'many' is not a whole number; Apache's broker then keeps its default 200000"
    )]
    [InlineData("brokerRole=MASTER", "error brokerRole: 'MASTER' is not ASYNC_MASTER or SYNC_MASTER or SLAVE")]
    [InlineData("haSlaveFallbehindMax=1000", "warning haSlaveFallbehindMax: is ignored from 5.0 on; write haMaxGapNotInSync=1000 there")]
    [InlineData("brokerId=2", "warning brokerId: has no effect: a master is always 0; write brokerRole=SLAVE if it is one")]
    [InlineData("inSyncReplicas=2", "warning inSyncReplicas: has no effect: ASYNC_MASTER waits for no slave")]
    [InlineData("dLegerGroup=a", "warning dLegerGroup: has no effect without enableDLegerCommitLog=true")]
    [InlineData("namesrvAddr=a:1,b:2", "error namesrvAddr: name servers are separated by semicolons; write a:1;b:2")]
    [InlineData("namesrvAddr=10.0.0.1", "error namesrvAddr: '10.0.0.1' is not ip:port")]
    [InlineData("deleteWhen=4", "warning deleteWhen: '4' is no hour from 00 to 23: nothing is deleted then")]
    [InlineData("haListenPort=10909", "error haListenPort: the HA port 10909 is also the VIP port (listenPort - 2) of the same node")]
    [InlineData("maxMessageSize=2000000000", "error maxMessageSize: a message of 2000000000 bytes fits in no log file of 1073741824; "
        + "lower maxMessageSize, because a store keeps its file size")]
    [InlineData("mapedFileSizeCommitLog=104857600", "warning mapedFileSizeCommitLog: is ignored: from 4.5.2 on the key is "
        + "mappedFileSizeCommitLog; a store keeps the size of its files, so use that key only for a new store, or for one whose files "
        + "have this size")]
    [InlineData("maxHashSlotNums=1000", "warning maxHashSlotNums: is not known; did you mean maxHashSlotNum? "
        + "(a broker can't read an existing store with another value; if it has one, remove the line)")]
    public void A_line_is_remarked_upon(string line, string remark) =>
        Assert.Equal(
            ["b.conf:2: " + remark],
            RocketMQLint.Check([("b.conf", PropertiesFile.Parse("# a file\n" + line))]).Select(r => r.ToString())
        );

    [Theory]
    [InlineData("brokerRole=SLAVE\nslaveReadEnable=true", "b.conf:1: error brokerId: a SLAVE needs a number above 0; 0 is its master's")]
    [InlineData(
        "brokerRole=SYNC_MASTER",
        "b.conf:1: warning brokerRole: SYNC_MASTER waits for no slave from 5.0 on unless inSyncReplicas=2 (with totalReplicas=2) is set too"
    )]
    [InlineData(
        "brokerRole=SYNC_MASTER\ninSyncReplicas=2",
        "b.conf:2: error inSyncReplicas: 2 copies are to be waited for, but totalReplicas is 1"
    )]
    [InlineData(
        "brokerRole=SLAVE\nbrokerId=1\nbrokerId=2\nslaveReadEnable=true",
        "b.conf:2: warning brokerId: is set again in line 3, which wins")]
    [InlineData(
        "transientStorePoolEnable=true\nflushDiskType=SYNC_FLUSH",
        "b.conf:1: warning transientStorePoolEnable: has no effect except on a master with ASYNC_FLUSH"
    )]
    [InlineData(
        "enableDLegerCommitLog=true\ndLegerGroup=g\ndLegerPeers=n0-h:1;n1-h:2;n2-h:3\ndLegerSelfId=n3",
        "b.conf:4: error dLegerSelfId: n3 is not among dLegerPeers"
    )]
    [InlineData(
        "enableDLegerCommitLog=true\ndLegerGroup=g\ndLegerPeers=n0-h:1;n1-h:2\ndLegerSelfId=n1",
        "b.conf:3: warning dLegerPeers: 2 nodes: a group needs three at least to outlive the loss of one"
    )]
    [InlineData(
        "enableControllerMode=true",
        "b.conf:1: error enableControllerMode: a node in this mode needs controllerAddr too",
        "b.conf:1: warning enableControllerMode: the next master may lack acknowledged messages unless allAckInSyncStateSet=true and "
            + "minInSyncReplicas=2 are set too"
    )]
    [InlineData("controllerAddr=h:9886", "b.conf:1: warning controllerAddr: has no effect without enableControllerMode=true")]
    public void A_combination_is_remarked_upon(string text, params string[] remarks) =>
        Assert.Equal(remarks, RocketMQLint.Check([("b.conf", PropertiesFile.Parse(text))]).Select(r => r.ToString()));

    [Fact]
    public void Files_of_one_host_are_held_against_each_other()
    {
        var one = PropertiesFile.Parse("brokerName=a\nbrokerIP1=10.0.0.1\nlistenPort=10911\nstorePathRootDir=/x");
        var two = PropertiesFile.Parse("brokerName=a\nbrokerIP1=10.0.0.1\nlistenPort=10913\nstorePathRootDir=/x/");
        Assert.Equal(
        [
            "q/two.conf:1: error brokerId: p/one.conf is already brokerId 0 of a; at the name server one would replace the other",
            "q/two.conf:3: error listenPort: the VIP port (listenPort - 2) 10911 is also the listen port of p/one.conf",
            "q/two.conf:4: warning storePathRootDir: unless each has its own machine or container: p/one.conf has the same store; two "
                + "brokers in one store destroy it",
        ], RocketMQLint.Check([("p/one.conf", one), ("q/two.conf", two)]).Select(r => r.ToString()));
    }

    [Theory]
    [InlineData(@"C:\\data\\store", "C:/data/store", true)]
    [InlineData(@"C:\\data\\store\\", "c:/Data/Store", true)]
    [InlineData("/data/store", "/data//old/../store/.", true)]
    [InlineData("/data/store", "/data/Store", false)]
    [InlineData("/data/store", "data/store", false)]
    [InlineData("../store", "../../store", false)]
    public void Two_spellings_of_one_store_are_the_same_store(string first, string second, bool isSame)
    {
        var one = PropertiesFile.Parse("brokerName=a\nbrokerIP1=10.0.0.1\nlistenPort=10911\nstorePathRootDir=" + first);
        var two = PropertiesFile.Parse("brokerName=b\nbrokerIP1=10.0.0.1\nlistenPort=10921\nstorePathRootDir=" + second);
        var remarks = RocketMQLint.Check([("one.conf", one), ("two.conf", two)]).Select(r => r.ToString());
        Assert.Equal(isSame, remarks.Any(r => r.Contains("has the same store", StringComparison.Ordinal)));
    }

    [Fact]
    public void DLedger_nodes_with_different_peers_are_told()
    {
        PropertiesFile Node(string id, string last) =>
            PropertiesFile.Parse($"enableDLegerCommitLog=true\ndLegerGroup=g\ndLegerPeers=n0-h0:1;n1-h1:1;n2-{last}:1\ndLegerSelfId={id}");
        Assert.Equal(
            ["h1/b.conf:3: error dLegerPeers: h0/b.conf lists other nodes of g; all nodes of a group need the same list"],
            RocketMQLint.Check([("h0/b.conf", Node("n0", "h2")), ("h1/b.conf", Node("n1", "h3"))]).Select(r => r.ToString())
        );
    }

    [Theory]
    [InlineData("", "error enableControllerInNamesrv: a controller needs controllerDLegerGroup too")]
    [InlineData(
        "controllerDLegerGroup=c\ncontrollerDLegerPeers=n0-h:1;n1-h:2\ncontrollerDLegerSelfId=n2",
        "error controllerDLegerSelfId: n2 is not among controllerDLegerPeers"
    )]
    [InlineData("controllerType=jRaft\njRaftServerId=h:1", null)]
    public void A_controller_needs_its_settings(string settings, string? remark)
    {
        var remarks = RocketMQLint.Check([("namesrv.conf", PropertiesFile.Parse("enableControllerInNamesrv=true\n" + settings))]);
        if (remark is null) Assert.Empty(remarks);
        else Assert.EndsWith(remark, remarks[0].ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Controllers_and_their_brokers_are_held_against_each_other()
    {
        var placed = TopologyPlanner.Place(ClusterPlan.Named("controller", "c")!, new LocalPlacement("127.0.0.1", 0, "/data"), out _)!;
        var files = placed.NameServers.Select(static n => (n.Name, n.Conf)).Concat(placed.Brokers.Select(static b => (b.Name, b.Conf)));
        Assert.Equal(
            [
                "namesrv-2: error controllerDLegerPeers: namesrv-1 lists other controllers; all need the same list",
                "namesrv-3: error controllerDLegerPeers: the controller's port 9887 is also the controller's port of namesrv-2",
                "namesrv-3: error controllerDLegerSelfId: namesrv-2 is already n1",
                "broker-a-n1: error controllerAddr: no controller listens at 127.0.0.1:9876; they are "
                    + "127.0.0.1:9886;127.0.0.1:9887;127.0.0.1:9888",
            ],
            RocketMQLint
                .Check([.. files.Select(static file => (file.Name, Changed(file.Name, file.Conf)))])
                .Where(static remark => remark.Key.StartsWith("controller", StringComparison.Ordinal))
                .Select(static remark => $"{remark.File}: {remark.Severity.ToString().ToLowerInvariant()} {remark.Key}: {remark.Message}")
        );

        static PropertiesFile Changed(string node, PropertiesFile file) => node switch
        {
            "namesrv-2" => With(file, "controllerDLegerPeers", "n0-127.0.0.1:9886;n1-127.0.0.1:9887"),
            "namesrv-3" => With(file, "controllerDLegerSelfId", "n1"),
            "broker-a-n1" => With(file, "controllerAddr", "127.0.0.1:9876"),
            _ => file,
        };

        static PropertiesFile With(PropertiesFile file, string key, string value) =>
            PropertiesFile.From(file.Lines.Select(line => KeyValuePair.Create(line.Key, line.Key == key ? value : line.Value)));
    }

    [Fact]
    public void A_name_servers_file_is_held_against_its_own_keys() =>
        Assert.Equal(
            [
                "namesrv.conf:2: warning brokerName: is a broker's setting; no name server reads it",
                "namesrv.conf:3: warning kvConfigPaht: is not known; did you mean kvConfigPath?",
            ],
            RocketMQLint
                .Check([("namesrv.conf", PropertiesFile.Parse("listenPort=9876\nbrokerName=a\nkvConfigPaht=/x"))])
                .Select(r => r.ToString())
        );

    [Theory]
    [InlineData("""innerClientAuthenticationCredentials={"accessKey":"keeper","secretKey":"first"}""", null)]
    [InlineData("""innerClientAuthenticationCredentials={"accessKey":"other","secretKey":"second"}""", null)]
    [InlineData("""innerClientAuthenticationCredentials={"accessKey":"keeper","secretKey":"second"}""", "another password")]
    [InlineData("""innerClientAuthenticationCredentials={"username":"keeper","password":"second"}""", "must be JSON, {\"accessKey\"")]
    [InlineData("""initAuthenticationUser={"accessKey":"keeper","secretKey":"second"}""", "must be JSON, {\"username\"")]
    [InlineData("aclEnable=true", "where only the users of authenticationEnabled count")]
    public void The_users_of_a_broker_are_checked_without_showing_a_password(string line, string? expected)
    {
        const string FirstUser = """initAuthenticationUser={"username":"keeper","password":"first"}""";
        var text = $"brokerName=a\nauthenticationEnabled=true\nauthenticationMetadataProvider=store\n{FirstUser}\n{line}";

        var remarks = string.Join('\n', RocketMQLint.Check([("broker.conf", PropertiesFile.Parse(text))]));

        if (expected is null) Assert.Empty(remarks);
        else Assert.Contains(expected, remarks, StringComparison.Ordinal);
        Assert.DoesNotContain("second", remarks, StringComparison.Ordinal);
    }

    [Fact]
    public void The_command_tells_by_its_exit_code_what_it_found()
    {
        var output = new StringWriter();
        Assert.Null(LintCommand.Run(["--topology", "single"], p => p, output, output));
        Assert.Equal(1, LintCommand.Run(["--lint", ReferenceFiles.Root], p => p, output, output));
        Assert.EndsWith("7 files, 0 errors, 28 warnings" + Environment.NewLine, output.ToString(), StringComparison.Ordinal);
        Assert.Equal(0, LintCommand.Run(["--lint", Path.Combine(ReferenceFiles.Root, "dledger")], p => p, output, output));
        var errors = new StringWriter();
        Assert.Equal(2, LintCommand.Run(["--lint"], p => p, output, errors));
        Assert.Equal(2, LintCommand.Run(["--lint", "/nowhere/at.all"], p => p, output, errors));
        Assert.Equal(2, errors.ToString().Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries).Length);
    }
}

using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Production.Adoption;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Publishing.Tests.Renewal;

/// <summary>What running nodes report becomes a record without defaults, and a publish lists each value that it changes.</summary>
public sealed class RunningAdoptionTests : FolderCase
{
    /// <summary>From the answer of a broker of Apache RocketMQ 4.7.0 on two processors, whose file had none of these.</summary>
    private const string DefaultsOf47 = "accessMessageInMemoryMaxRatio=40 bitMapLengthConsumeQueueExt=112 clientCallbackExecutorThreads=2 "
        + "clientCloseSocketIfTimeout=false clientSocketRcvBufSize=131072 endTransactionThreadPoolNums=12 fileReservedTime=72 "
        + "flushCommitLogTimed=false haListenPort=10912 heartbeatThreadPoolNums=2 processReplyMessageThreadPoolNums=20 "
        + "pullMessageThreadPoolNums=20 queryMessageThreadPoolNums=10 registerBrokerTimeoutMills=6000 "
        + "sendMessageThreadPoolNums=1 serverSocketSndBufSize=131072 transactionCheckInterval=60000 useTLS=false "
        + "useReentrantLockWhenPutMessage=false";

    private const string Place = "brokerClusterName=Shop brokerName=a brokerId=0 brokerRole=ASYNC_MASTER listenPort=10911 "
        + "brokerIP1=10.0.0.1 namesrvAddr=10.0.0.1:9876 storePathRootDir=/home/mq/store storePathCommitLog=/home/mq/store/commitlog";

    [Theory]
    [InlineData("4.7.0", DefaultsOf47, "")]
    [InlineData("4.7.0", DefaultsOf47 + " pullMessageThreadPoolNums=128", "pullMessageThreadPoolNums=128")]
    [InlineData("4.7.0", "transactionCheckInterval=30000 haListenPort=20000", "haListenPort=20000 transactionCheckInterval=30000")]
    [InlineData("5.3.3", "transactionCheckInterval=30000 isScanAvailableNameSrv=true isBrokerContainer=false", "")]
    [InlineData("5.3.3", "clientCallbackExecutorThreads=48 heartbeatThreadPoolNums=32 pullMessageThreadPoolNums=112", "")]
    [InlineData("4.9.8", "isEnableBatchPush=true configBlackList=configBlackList;brokerConfigPath", "enableBatchPush=true")]
    [InlineData("4.9.8", "brokerRole=SLAVE accessMessageInMemoryMaxRatio=40", "")]
    [InlineData("5.3.3", "brokerRole=SLAVE accessMessageInMemoryMaxRatio=30", "")]
    [InlineData("5.3.3", "brokerRole=SLAVE accessMessageInMemoryMaxRatio=40", "accessMessageInMemoryMaxRatio=50")]
    public void Only_what_differs_from_the_defaults_of_the_release_and_the_machine_stays(string release, string reported, string kept)
    {
        var settings = ReportedSettings.OfBroker(Pairs($"{Place} {reported}"), ApacheRelease.Find(release)!.Value);

        var own = settings.Lines.Where(static line => !Pairs(Place).ContainsKey(line.Key));
        Assert.Equal(kept, string.Join(' ', own.Select(static line => $"{line.Key}={line.Value}")));
        Assert.Equal("/home/mq/store", settings.Get("storePathRootDir"));
    }

    [Theory]
    [InlineData("enableDLegerCommitLog=true")]
    [InlineData("enableControllerMode=true")]
    public void An_elected_role_is_not_recorded(string kind)
    {
        var settings = ReportedSettings.OfBroker(Pairs($"{Place} {kind} brokerRole=SYNC_MASTER"), new(5, 3, 3));

        Assert.Equal((null, null), (settings.Get("brokerRole"), settings.Get("brokerId")));
    }

    [Fact]
    public void A_secret_becomes_a_parameter()
    {
        var adopted = Adopt(new(5, 3, 3), """authenticationEnabled=true initAuthenticationUser={"password":"very-secret"}""", null);

        Assert.Contains("""builder.AddParameter("initAuthenticationUser", secret: true)""", adopted.AppHostLines());
        Assert.DoesNotContain("very-secret", RecordFile.Write(adopted.Record) + adopted.AppHostLines() + string.Concat(adopted.Remarks));
    }

    [Fact]
    public void The_token_in_an_exporter_s_header_becomes_a_parameter()
    {
        var adopted = Adopt(new(5, 3, 3), "metricsGrpcExporterHeader=Authorization:very-secret", null);

        Assert.Contains("""builder.AddParameter("metricsGrpcExporterHeader", secret: true)""", adopted.AppHostLines());
        Assert.DoesNotContain("very-secret", RecordFile.Write(adopted.Record) + adopted.AppHostLines());
    }

    [Fact]
    public void A_record_without_the_log_s_folder_is_not_published_for_a_release_that_keeps_the_log_elsewhere()
    {
        var adopted = Adopt(new(4, 7, 0), DefaultsOf47, null);
        var lines = RecordFile.Write(adopted.Record).Split('\n').Where(static line => !line.Contains("storePathCommitLog"));
        File.WriteAllText(Folder[RecordFile.Name], string.Join('\n', lines));
        var publisher = new PlanPublisher(Folder.Path, "hosts") { Hosts = "10.0.0.1" };

        var refusal = Assert.Throws<RocketMQSettingException>(() => publisher.Publish(adopted.Plan));

        Assert.Contains("could start with an empty one", refusal.Message);
    }

    [Fact]
    public void The_summary_lists_heaps_added_settings_with_their_reasons_and_the_defaults_of_a_new_release()
    {
        var adopted = Adopt(new(4, 7, 0), DefaultsOf47, "-Xms8g -Xmx8g");
        var publisher = PlanPublisher.Adopting(Folder.Path, adopted);

        var (first, upgrade) = (publisher.Publish(adopted.Plan), publisher.Publish(adopted.Plan, "image-tag=5.3.3"));

        Assert.Contains("heap of name servers: not known → -Xms8g", first);
        Assert.Contains("slaveReadEnable: default → true for a; the default is false; why: consumers", first);
        Assert.All((string[])["fileReservedTime", "defaultTopicQueueNums", "deleteWhen", "transactionCheckInterval", "metricsExp"],
            key => Assert.DoesNotContain(key, first));
        Assert.Contains("transactionCheckInterval: 60000 → 30000 for a; the default of RocketMQ 5.3.3", upgrade);
        Assert.Contains("metricsExporterType: default → PROM for a", upgrade);
        Assert.Contains("metricsPromExporterPort: default → 10915 for a", upgrade);
        Assert.DoesNotContain("heap", upgrade);
    }

    [Fact]
    public void A_new_group_restarts_no_node_of_the_others()
    {
        var publisher = new PlanPublisher(Folder.Path, "hosts");
        publisher.Publish(PlanPublisher.Usual, "image-tag=5.3.3");
        publisher.Hosts += ",10.0.0.3";

        var summary = publisher.Publish(PlanPublisher.Usual with { Groups = [.. PlanPublisher.Usual.Groups, new DLedgerGroup("c", 3)] });

        Assert.Contains("no node must restart", summary);
    }

    [Fact]
    public void The_reported_home_reaches_the_installation_until_the_release_changes()
    {
        var adopted = Adopt(new(4, 7, 0), "rocketmqHome=/srv/rocketmq-4.7.0/", null);
        var publisher = PlanPublisher.Adopting(Folder.Path, adopted);

        publisher.Publish(adopted.Plan);
        publisher.Publish(adopted.Plan);

        Assert.Contains("ROCKETMQ_HOME=/srv/rocketmq-4.7.0", File.ReadAllLines(Folder["10.0.0.1/rocketmq.env"]));
        Assert.DoesNotContain("/opt/rocketmq", File.ReadAllText(Folder["README.md"]));
        Assert.DoesNotContain("rocketmqHome", adopted.AppHostLines() + File.ReadAllText(Folder["10.0.0.1/conf/a.properties"]));
        publisher.Publish(adopted.Plan, "image-tag=4.9.8");
        Assert.Contains("ROCKETMQ_HOME=/opt/rocketmq", File.ReadAllLines(Folder["10.0.0.1/rocketmq.env"]));
    }

    [Theory]
    [InlineData("../mq")]
    [InlineData("/opt/$(id)")]
    public void A_home_that_a_script_would_misread_is_left_to_the_user(string home)
    {
        var adopted = Adopt(new(4, 7, 0), "rocketmqHome=" + home, null);

        Assert.Empty(adopted.Record.Homes);
        Assert.Contains("pass ROCKETMQ_HOME", string.Concat(adopted.Remarks));
        var edited = RecordFile.Write(adopted.Record with { Homes = new Dictionary<string, string> { ["10.0.0.1"] = home } });
        Assert.Throws<RocketMQSettingException>(() => RecordFile.Read(edited, "record"));
    }

    private static Dictionary<string, string> Pairs(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(static pair => pair.Split('=', 2)).GroupBy(static pair => pair[0])
        .ToDictionary(static same => same.Key, static same => same.Last()[1]);

    private static AdoptedCluster Adopt(ApacheRelease release, string reported, string? heap) => new(new FoundNodes
    {
        Release = release,
        NameServers = { new("n", "10.0.0.1", ReportedSettings.OfNameServer(Pairs("listenPort=9876"), release)) },
        Brokers = { new("b", "10.0.0.1", ReportedSettings.OfBroker(Pairs($"{Place} {reported}"), release)) },
    }, heap);
}

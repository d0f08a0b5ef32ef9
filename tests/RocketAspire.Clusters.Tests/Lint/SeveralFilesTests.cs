using System.Text;
using RocketAspire.Clusters.Lint;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Tests.Lint;

/// <summary>Which files the linter takes for one program, one cluster and one machine. A file is written as NAME|LINE|LINE.</summary>
public sealed class SeveralFilesTests
{
    private const string Raft = "brokerName=g|enableDLegerCommitLog=true|dLegerGroup=g|dLegerPeers=";
    private const string Boxes = Raft + "n0-mq-0:40911;n1-mq-1:40911;n2-mq-2:40911|brokerIP1=192.0.2.1|dLegerSelfId=";
    private const string Local = Raft + "n0-127.0.0.1:1;n1-127.0.0.1:2;n2-127.0.0.1:3|dLegerSelfId=";
    private const string Slave = "brokerId=1|brokerRole=SLAVE|slaveReadEnable=true|brokerName=";
    private const string Beside = "listenPort=10921|storePathRootDir=/second|" + Slave;
    private const string Controller = "controllerDLegerGroup=c|controllerDLegerPeers=n0-127.0.0.1:1;n1-127.0.0.1:2|controllerDLegerSelfId=";

    [Theory]
    [InlineData("a.conf|brokerName=a", "a-s.conf|brokerName=a|brokerId=1|brokerRole=SLAVE|slaveReadEnable=true", "b.conf|brokerName=b")]
    [InlineData("sync/a.conf|brokerName=a", "async/a.conf|brokerName=a")]
    [InlineData("test.conf|brokerName=a|namesrvAddr=test:9876", "live.conf|brokerName=a|namesrvAddr=live:9876")]
    [InlineData("namesrv-1.conf|listenPort=9876", "namesrv-2.conf|listenPort=9876")]
    [InlineData("n0/b.conf|" + Boxes + "n0|listenPort=10911", "n1/b.conf|" + Boxes + "n1|listenPort=10912")]
    [InlineData("x/c0.conf|" + Controller + "n0", "x/c1.conf|" + Controller + "n1",
        "y/c0.conf|" + Controller + "n0", "y/b.conf|brokerName=b")]
    [InlineData("c.conf|controllerType=jRaft|jRaftServerId=h:1", "b.conf|brokerName=b")]
    [InlineData("box.conf|listenPort=10911|brokerConfigPaths=/a.conf:/b.conf", "a.conf|brokerName=a",
        "tls.properties|tls.server.mode=enforcing")]
    [InlineData("b.conf|brokerIP1=fd00::1|brokerIP2=mq_1.example.com|namesrvAddr=[fd00::2]:9876;ns-1:9876;")]
    [InlineData("a.conf|brokerName=a|brokerIP1=192.0.2.1|listenPort=10911|storePathRootDir=/home/rocketmq/store",
        "b.conf|brokerName=b|brokerIP1=192.0.2.1|listenPort=10921|storePathRootDir=/home/rocketmq/store")]
    [InlineData("b.conf|brokerName=a|diskMaxUsedSpaceRatio=88")]
    [InlineData("a.conf|brokerName=broker-a", "b-s.conf|" + Beside + "broker-b")]
    [InlineData("a.conf|brokerName=broker-1", "b-s.conf|" + Beside + "broker-10")]
    [InlineData("a.conf|brokerName=broker-m1", "b-s.conf|" + Beside + "broker-m2")]
    [InlineData("a.conf|brokerName=broker-s1", "b-s.conf|" + Beside + "broker-s2")]
    public void Correct_files_have_no_remark(params string[] files) => Assert.Empty(Lint(files));

    [Theory]
    [InlineData("error brokerId", "one/a.conf|brokerName=a|namesrvAddr=ns:9876", "two/a.conf|brokerName=a|namesrvAddr=ns:9876")]
    [InlineData("error storePathRootDir", "n0.conf|" + Local + "n0|listenPort=10911", "n1.conf|" + Local + "n1|listenPort=10921")]
    [InlineData("error listenPort", "n0/b.conf|" + Boxes + "n0", "n1/b.conf|" + Boxes + "n1")]
    [InlineData("error controllerDLegerSelfId", "n0/c.conf|" + Controller + "n0", "n1/c.conf|" + Controller + "n0")]
    [InlineData("warning storePathRootDir", "a.conf|brokerName=a|listenPort=10911", "b.conf|brokerName=b|listenPort=10921")]
    [InlineData("warning storePathRootDir", "a/b.conf|brokerIP1=192.0.2.1|listenPort=10911",
        "b/b.conf|brokerIP1=192.0.2.1|listenPort=10921")]
    [InlineData("warning storePathRootDir", "a.conf|brokerName=a|brokerIP1=192.0.2.1|listenPort=10911|storePathRootDir=/opt/store",
        "b.conf|brokerName=b|brokerIP1=192.0.2.1|listenPort=10921|storePathRootDir=/opt/store")]
    [InlineData("warning diskMaxUsedSpaceRatio", "b.conf|brokerName=a|diskMaxUsedSpaceRatio=95")]
    [InlineData("warning diskMaxUsedSpaceRatio", "b.conf|brokerName=a|diskMaxUsedSpaceRatio=99|diskSpaceWarningLevelRatio=99")]
    [InlineData("warning file", "plain_acl.yml|accounts:|  - accessKey: shop")]
    [InlineData("warning file", "rmq-proxy.json|{|\"namesrvAddr\": \"ns:9876\",|}")]
    [InlineData("warning file", "logback_broker.xml|<configuration/>")]
    [InlineData("warning file", "application.properties|server.port=8080")]
    [InlineData("error server.port", "broker.conf|server.port=8080")]
    [InlineData("error brokerIP1", "b.conf|brokerIP1=192.0.2.1:10911")]
    [InlineData("error brokerIP1", "b.conf|brokerIP1=192.0.2.256")]
    [InlineData("error brokerIP2", "b.conf|brokerIP2=192.0.2")]
    [InlineData("warning brokerIP1", "b.conf|brokerIP1=0.0.0.0")]
    [InlineData("warning brokerIP1", "b.conf|brokerIP1=HOST_IP")]
    [InlineData("warning namesrvAddr", "b.conf|namesrvAddr=${NAME_SERVERS}")]
    [InlineData("error namesrvAddr", "b.conf|namesrvAddr=192.0.2.1:9876:192.0.2.2:9876")]
    [InlineData("error namesrvAddr", "b.conf|namesrvAddr=192.0..1:9876")]
    [InlineData("error controllerAddr",
        "b.conf|enableControllerMode=true|allAckInSyncStateSet=true|minInSyncReplicas=2|controllerAddr=a:1,b:1")]
    [InlineData("error haMasterAddress", "b.conf|brokerRole=SLAVE|brokerId=1|haMasterAddress=192.0.2.1|slaveReadEnable=true")]
    [InlineData("error dLegerPeers", "b.conf|" + Raft + "n0-a:1;n1-a:1;n2-c:1|dLegerSelfId=n0")]
    [InlineData("error dLegerPeers", "b.conf|" + Raft + "n0-a:1;n1-b:70000;n2-c:1|dLegerSelfId=n0")]
    [InlineData("error jRaftInitConf", "c.conf|controllerType=jRaft|jRaftInitConf=a:1;b:1")]
    [InlineData("warning allAckInSyncStateSet", "b.conf|allAckInSyncStateSet=true")]
    [InlineData("warning minInSyncReplicas", "b.conf|minInSyncReplicas=2")]
    [InlineData("warning controllerAddr", "b.conf|" + Local + "n0|controllerAddr=c:1")]
    [InlineData("warning enableSlaveActingMaster", "b.conf|" + Local + "n0|enableSlaveActingMaster=true")]
    [InlineData("warning preferredLeaderId", "b.conf|" + Local + "n0|preferredLeaderId=n7")]
    [InlineData("warning controllerDLegerGroup", "namesrv.conf|controllerDLegerGroup=c")]
    [InlineData("error brokerName", "a.conf|brokerName=broker-a", "a-s.conf|" + Slave + "broker-a-s")]
    [InlineData("error brokerName", "a.conf|brokerName=a-master", "a-s.conf|" + Beside + "a-slave2")]
    [InlineData("error brokerName", "a.conf|brokerName=broker-a", "a-s.conf|" + Slave + "Broker-A")]
    [InlineData("warning brokerName", "a.conf|brokerName=broker-a", "a-s.conf|" + Slave)]
    [InlineData("error enableDLegerCommitLog", "n0.conf|" + Boxes + "n0", "n1.conf|brokerName=g")]
    [InlineData("error brokerName", "n0.conf|" + Raft + "n0-a:1;n1-b:1;n2-c:1|dLegerSelfId=n0",
        "n1.conf|brokerName=h|enableDLegerCommitLog=true|dLegerGroup=h|dLegerPeers=n0-a:1;n1-b:1;n2-c:1|dLegerSelfId=n1")]
    public void A_remark_is_as_severe_as_the_files_show(string expected, params string[] files) =>
        Assert.Equal([expected], Lint(files).Select(r => $"{(r.Severity == ConfSeverity.Error ? "error" : "warning")} {r.Key}"));

    [Fact]
    public void A_slave_whose_master_may_be_on_a_further_host_gets_a_warning_that_fails_nothing()
    {
        var remarks = Lint(["a.conf|brokerName=a", "b-s.conf|" + Slave + "b"]);

        Assert.Contains("b has no master", Assert.Single(remarks).Message, StringComparison.Ordinal);
        Assert.False(LintCommand.HasFailed(remarks));
    }

    [Fact]
    public void A_numbered_slave_is_sent_to_the_master_with_its_number()
    {
        var remarks = Lint(["12.conf|brokerName=mq-master-12", "2.conf|brokerName=mq-master-2", "s.conf|" + Slave + "mq-slave-2"]);

        Assert.Contains("such as mq-master-2", Assert.Single(remarks).Message, StringComparison.Ordinal);
    }

    private static IReadOnlyList<LintRemark> Lint(string[] files) => RocketMQLint.Check(
        [.. files.Select(file => file.Split('|')).Select(lines => (lines[0], Encoding.UTF8.GetBytes(string.Join('\n', lines[1..]))))]);
}

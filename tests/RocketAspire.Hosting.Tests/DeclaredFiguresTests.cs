using System.Text;
using RocketAspire.Client;
using RocketAspire.Clusters.Declarations;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Declarations;
using RocketAspire.Operations;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

public sealed class DeclaredFiguresTests
{
    [Fact]
    public async Task The_figures_include_the_retry_queue_of_a_drained_group_also_while_it_has_two_masters()
    {
        var retry = $$"""{"topicName":"%RETRY%billing","perm":6,"readQueueNums":1,"writeQueueNums":0,"topicSysFlag":{{DrainMark.Flag}}}""";
        await using var nodes = new StubCluster();
        var address = await nodes.ServeAsync(
        [
            (RequestCode.GetAllTopicConfig, Answer($$"""{"topicConfigTable":{"%RETRY%billing":{{retry}} } }""")),
            (RequestCode.GetAllSubscriptiongroupConfig, Answer("""{"subscriptionGroupTable":{}}""")),
        ]);
        await using var connection = RocketMQConnection.Create(address);
        var admin = new RocketMQAdmin(connection);
        var call = new OperationContext(connection, admin, admin, "test", TestContext.Current.CancellationToken);

        var master = await DeclaredMaster.ReadAsync(call, new("", "broker-a", 0, address), new BrokerAbilities("broker-a", new(5, 3, 3)));

        Assert.Equal(1, DeclaredFigures.UnevenOf([master, master])!.At("broker-a")["%RETRY%billing"]);
        Assert.Null(DeclaredFigures.UnevenOf([master, null]));

        static Func<RemotingCommand, RemotingCommand?> Answer(string body) =>
            request => request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes(body));
    }
}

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
    [Theory]
    [Trait("Run", "Medium")]
    [InlineData(null, 90)]
    [InlineData(RequestCode.GetBrokerConsumeStats, 130)]
    public async Task Two_hundred_topics_and_groups_get_their_figures_with_few_requests_a_second(int? refused, int seconds)
    {
        await using var cluster = await LargeClusterStub.StartAsync(200);
        cluster.RefusedCode = refused;
        await using var connection = RocketMQConnection.Create(cluster.NameServer);
        var (admin, time) = (new RocketMQAdmin(connection), new ManualTimeProvider());
        var call = new OperationContext(connection, admin, admin, "test", TestContext.Current.CancellationToken);
        var numbers = Enumerable.Range(0, 200).ToList();
        var groups = numbers.ToDictionary(static n => $"group{n}", static n => new List<string> { $"topic{n}" });
        var figures = new DeclaredFigures([.. cluster.Masters], [], groups, isExisting: false, time);

        for (var passed = 0; passed < seconds; passed += 2)
        {
            await figures.PollAsync(call);
            time.Advance(TimeSpan.FromSeconds(2));
        }

        Assert.InRange(cluster.Received.Count / seconds, 1, 15);
        Assert.All(numbers, n =>
        {
            Assert.Equal(2 * (n + 1), figures.MessagesOf($"topic{n}").Value);
            Assert.Equal(2 * (n + 1), figures.BacklogOf($"group{n}").Value);
            Assert.Equal(0, figures.MembersOf($"group{n}").Value);
            Assert.Equal(0, figures.DeadLettersOf($"group{n}").Value);
        });
    }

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

using System.Net;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Tests;

/// <summary>The groups of a topic at a broker that lists the topic's own name among them, as Apache 5.3.3 does.</summary>
public sealed class TopicGroupsTests
{
    [Theory]
    [InlineData("""{"subscriptionGroupTable":{"parcels":{"groupName":"parcels"}}}""", "parcels")]
    [InlineData("""{"subscriptionGroupTable":{"Orders":{"groupName":"Orders"}}}""", "Orders parcels")]
    [InlineData(null, "Orders parcels")]
    public async Task The_name_of_the_topic_is_left_out_when_the_broker_has_no_such_group(string? table, string expected)
    {
        await using var broker = await ScriptedCluster.ServeAsync(
            [
                new Answer(RequestCode.QueryTopicConsumeByWho, """{"groupList":["Orders","parcels"]}"""),
                new Answer(RequestCode.GetAllSubscriptiongroupConfig, table),
            ],
            new(IPAddress.Loopback, 0));
        await using var cluster = await ScriptedCluster.StartAsync(1, 1, "a");
        BrokerData group = new() { Cluster = "c", BrokerName = "a", BrokerAddrs = new() { [0] = $"{broker.BoundEndpoints[0]}" } };
        cluster.Telling = (_, _, route) => new() { QueueDatas = route!.QueueDatas, BrokerDatas = [group] };
        await using var connection = RocketMQConnection.Create(cluster.NameServers);

        var groups = await new RocketMQAdmin(connection).Topics.GetConsumerGroupsAsync("Orders", Ct);

        Assert.Equal(expected, string.Join(' ', groups));
    }

    /// <param name="json">The body; null: the account lacks the right.</param>
    private sealed class Answer(int code, string? json) : IRequestProcessor
    {
        public int Code => code;

        public ValueTask<RemotingCommand?> ProcessAsync(
            RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken) => new(json is null
                ? request.CreateResponse(ResponseCode.NoPermission, "no")
                : request.CreateResponse(ResponseCode.Success, body: System.Text.Encoding.UTF8.GetBytes(json)));
    }
}

using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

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
        await using var stubs = new StubCluster();
        var broker = await stubs.ServeAsync(
            (RequestCode.QueryTopicConsumeByWho, static request => Answer(request, """{"groupList":["Orders","parcels"]}""")),
            (RequestCode.GetAllSubscriptiongroupConfig, request => Answer(request, table)));
        var nameServer = await stubs.ServeRoutesAsync(() => StubAnswers.Route(queues: 1, ("a", new() { [0] = broker })));

        var groups = await new RocketMQAdmin(stubs.Connect(nameServer)).Topics.GetConsumerGroupsAsync("Orders", Ct);

        Assert.Equal(expected, string.Join(' ', groups));
    }

    /// <param name="json">The body; null: the account lacks the right.</param>
    private static RemotingCommand Answer(RemotingCommand request, string? json) => json is null
        ? request.CreateResponse(ResponseCode.NoPermission, "no")
        : request.CreateResponse(ResponseCode.Success, body: System.Text.Encoding.UTF8.GetBytes(json));
}

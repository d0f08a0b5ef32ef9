using RocketAspire.Broker.Tests.Releases;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Long.Tests;

public sealed class ReleaseAdminTests
{
    [Theory]
    [InlineData(null, LanguageCode.Dotnet, 409, "V4_9_8")]
    [InlineData("4.9", LanguageCode.Java, 409, "V4_9_8")]
    [InlineData("5.3", LanguageCode.Java, 479, "V5_3_3")]
    internal async Task Each_response_carries_the_version_of_the_release(string? release, LanguageCode language, int version, string name)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        RemotingCommand[] responses = [await broker.SendAsync("orders", "m"), await broker.InvokeAsync(9999)];

        Assert.All(responses, response => Assert.Equal((language, version), (response.Language, response.Version)));
        Assert.Equal(name, await broker.TroubleAsync("brokerVersionDesc"));
        Assert.Equal($"{version}", await broker.TroubleAsync("brokerVersion"));
    }

    [Theory]
    [InlineData(RequestCode.PopMessage, false, true)]
    [InlineData(RequestCode.RecallMessage, false, true)]
    [InlineData(RequestCode.GetTopicConfig, false, true)]
    [InlineData(RequestCode.AuthListUser, false, true)]
    [InlineData(RequestCode.GetBrokerClusterAclInfo, true, false)]
    [InlineData(RequestCode.PopLiteMessage, false, false)]
    [InlineData(RequestCode.PullMessage, true, true)]
    public async Task A_release_answers_only_the_requests_that_it_has(int code, bool in49, bool in53)
    {
        Assert.Equal((true, in49, in53), (await AnswersAsync(null), await AnswersAsync("4.9"), await AnswersAsync("5.3")));

        async Task<bool> AnswersAsync(string? release)
        {
            await using var broker = await ReleaseBroker.StartAsync(release);
            return (await broker.InvokeAsync(code)).Code != ResponseCode.RequestCodeNotSupported;
        }
    }

    [Theory]
    [InlineData(null, "FIFO")]
    [InlineData("4.9", null)]
    [InlineData("5.3", "FIFO")]
    public async Task A_topic_keeps_its_attributes_except_on_4_9(string? release, string? type)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        var response = await CreateTopicAsync(broker, "+message.type=FIFO");

        Assert.Equal(ResponseCode.Success, response.Code);
        Assert.Equal(type, broker.Node.Tables.Topics.Find("orders")!.Attributes?.GetValueOrDefault("message.type"));
    }

    [Theory]
    [InlineData("+message.type=PRIORITY", ResponseCode.Success, ResponseCode.SystemError)]
    [InlineData("+message.type=LITE", ResponseCode.Success, ResponseCode.SystemError)]
    [InlineData("+lite.topic.expiration=5", ResponseCode.Success, ResponseCode.SystemError)]
    [InlineData("+message.type=MIXED", ResponseCode.SystemError, ResponseCode.InvalidParameter)]
    public async Task On_5_3_later_kinds_of_topics_are_refused(string attributes, int own, int in53)
    {
        await using var plain = await ReleaseBroker.StartAsync(null);
        await using var like53 = await ReleaseBroker.StartAsync("5.3");

        Assert.Equal((own, in53), ((await CreateTopicAsync(plain, attributes)).Code, (await CreateTopicAsync(like53, attributes)).Code));
    }

    [Theory]
    [InlineData(null, ResponseCode.Success, true)]
    [InlineData("4.9", ResponseCode.Success, false)]
    [InlineData("5.3", ResponseCode.SystemError, true)]
    public async Task A_group_keeps_the_settings_that_the_release_has(string? release, int withAttribute, bool isOrderly)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);
        var group = new SubscriptionGroupConfig { GroupName = "workers", ConsumeMessageOrderly = true, RetryMaxTimes = 3 };
        var prioritized = group with { Attributes = new() { ["+priority.factor"] = "5" } };

        await broker.InvokeAsync(RequestCode.UpdateAndCreateSubscriptiongroup, body: group.Encode());
        var response = await broker.InvokeAsync(RequestCode.UpdateAndCreateSubscriptiongroup, body: prioritized.Encode());

        var stored = broker.Node.Tables.Groups.Peek("workers")!;
        Assert.Equal((withAttribute, isOrderly, 3), (response.Code, stored.ConsumeMessageOrderly, stored.RetryMaxTimes));
    }

    [Theory]
    [InlineData(null, 2)]
    [InlineData("4.9", 2)]
    [InlineData("5.3", 4)]
    public async Task On_5_3_the_statistics_of_a_topic_include_queues_that_are_only_read(string? release, int queues)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);
        broker.Node.Tables.Topics.Put(new TopicConfig { TopicName = "orders", ReadQueueNums = 4, WriteQueueNums = 2 });

        var response = await broker.InvokeAsync(RequestCode.GetTopicStatsInfo, new() { { "topic", "orders" } });

        Assert.Equal(queues, TopicStatsTable.Decode(response.Body.Span).Queues.Count);
    }

    private static Task<RemotingCommand> CreateTopicAsync(TestBroker broker, string attributes) => broker.InvokeAsync(
        RequestCode.UpdateAndCreateTopic,
        new CreateTopicRequestHeader { Topic = "orders", ReadQueueNums = 1, WriteQueueNums = 1, Perm = 6, Attributes = attributes }
            .ToExtFields());
}

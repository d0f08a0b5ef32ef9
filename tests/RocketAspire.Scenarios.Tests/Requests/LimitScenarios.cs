using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Scenarios.Tests.Applications;
using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Tests.Requests;

/// <summary>Names, properties, filters and rights at which a release is stricter than the engine.</summary>
internal static class LimitScenarios
{
    /// <summary>The names of the retry topic and of the dead letters exceed 127 characters from 121 and 123 on.</summary>
    [Scenario(DirectOnly = true, EngineDefault = "retry 0 0 0, dead letter 0 0 0")]
    public static async Task<string> Groups_of_120_122_and_123_characters_send_a_message_back(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        await scenario.SendAsync(topic, "failed");
        var message = Assert.Single(await scenario.PulledAsync(topic, 1));
        List<int> retries = [], deadLetters = [];
        foreach (var length in (int[])[120, 122, 123])
        {
            // A release may refuse the name, and then refuses the send-backs too.
            var group = new SubscriptionGroupConfig { GroupName = Scenario.NewName().PadRight(length, 'g') };
            await scenario.AskAsync(RequestCode.UpdateAndCreateSubscriptiongroup, body: group.Encode());
            var header = new ConsumerSendMsgBackRequestHeader
            {
                Group = group.GroupName,
                Offset = message.PhysicalOffset,
                OriginTopic = topic,
                MaxReconsumeTimes = 16,
            };
            retries.Add((await scenario.AskAsync(RequestCode.ConsumerSendMsgBack, (header with { DelayLevel = 1 }).ToExtFields())).Code);
            deadLetters.Add(
                (await scenario.AskAsync(RequestCode.ConsumerSendMsgBack, (header with { DelayLevel = -1 }).ToExtFields())).Code);
        }

        return $"retry {string.Join(' ', retries)}, dead letter {string.Join(' ', deadLetters)}";
    }

    [Scenario(DirectOnly = true, EngineDefault = "code 0")]
    public static async Task<string> A_message_has_the_property_INNER_NUM(Scenario scenario)
    {
        var header = Wire.SendHeader(await scenario.TopicAsync(), Wire.Properties(("INNER_NUM", "2")));
        return $"code {(await scenario.SendFrameAsync(header, [1])).Code}";
    }

    [Scenario(Setup.Switched, DirectOnly = true, EngineDefault = "1, 0, refused, 1, refused")]
    public static async Task<string> Filters_use_CONTAINS_NOT_CONTAINS_LIKE_a_property_named_contains_and_stray_text(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        await scenario.SendAsync(topic, "0", properties: new() { ["colour"] = "red" });
        await scenario.PulledAsync(topic, 1);
        List<string> results = [];
        foreach (var filter in (string[])
            ["colour CONTAINS 'e'", "colour NOT CONTAINS 'e'", "colour LIKE 'r%'", "contains IS NULL", "colour = 'red' size = 1"])
        {
            var subscription = new SubscriptionData { Topic = topic, SubString = filter, ExpressionType = "SQL92", SubVersion = 1 };
            var check = await scenario.AskAsync(
                RequestCode.CheckClientConfig, null, new CheckClientBody("c1", group, subscription).Encode());
            var pull = await scenario.AskAsync(RequestCode.PullMessage, Wire.PullHeader(topic, group, 0, filter, "SQL92").ToExtFields());
            results.Add(check.Code != ResponseCode.Success ? "refused" : pull.Code == ResponseCode.Success ? "1" : "0");
        }

        return string.Join(", ", results);
    }

    [Scenario(DirectOnly = true, EngineDefault = "1 listed")]
    public static async Task<string> Two_consumers_have_one_client_id(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        for (var i = 0; i < 2; i++) await scenario.HeartbeatAsync(scenario.NewClient(), "same", group, topic);
        return $"{(await scenario.MembersAsync(group)).Count} listed";
    }

    /// <summary>Java's consumers do so when a send-back fails, and with the messages that an ordered consumer gives up.</summary>
    [Scenario(Setup.Switched, DirectOnly = true, EngineDefault = "code 0")]
    public static async Task<string> A_consumer_sends_to_its_retry_topic_as_CLIENT_INNER_PRODUCER(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        var account = await AccountScenarios.AccountAsync(scenario, topic, group);
        var client = scenario.Keep(new Client.RocketMQConnection(scenario.Cluster.Options with { Credentials = account }));
        var header = Wire.SendHeader(TopicNames.Retry(group), group: "CLIENT_INNER_PRODUCER") with { MaxReconsumeTimes = 16 };
        return $"code {(await scenario.AskAsync(RequestCode.SendMessageV2, header.ToExtFieldsV2(), [1], client)).Code}";
    }
}

using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests.Popping;

/// <summary>Three groups can have the retry topic <c>%RETRY%billing_eu_Invoices</c>: two that pop, and one that pulls.</summary>
public sealed class PopRetryTopicTests : BrokerTest
{
    private const string Shared = "%RETRY%billing_eu_Invoices";
    private const string Puller = "billing_eu_Invoices";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Groups_with_the_same_name_of_a_retry_topic_get_only_their_own_retries(bool secondComesLater)
    {
        if (!secondComesLater) await Broker.CreateGroupAsync("billing_eu");
        await FailAsync(Broker, "billing", "eu_Invoices", secondComesLater ? Shared : "%RETRY%billing+eu_Invoices");
        await FailAsync(Broker, "billing_eu", "Invoices", "%RETRY%billing_eu+Invoices");

        await GetsOnlyAsync(Broker, "billing_eu", "Invoices");
        await GetsOnlyAsync(Broker, "billing", "eu_Invoices");
    }

    [Fact]
    public async Task A_stored_retry_arrives_and_its_next_retry_leaves_a_topic_that_two_groups_read()
    {
        await FailAsync(Broker, "billing", "eu_Invoices", Shared);
        await Broker.CommittedAsync("billing_eu", Shared, 0, 1);

        await Broker.PoppedAsync(PopHeader("eu_Invoices", invisibleMs: 1, group: "billing"), 1);
        await Broker.PassInvisibleTimeAsync();
        Assert.Single(await Broker.PulledAsync("%RETRY%billing+eu_Invoices"));

        await GetsNothingAsync(Broker, "billing_eu", "Invoices");
        await GetsOnlyAsync(Broker, "billing", "eu_Invoices");
    }

    [Fact]
    public async Task Deleting_a_topic_keeps_the_retries_of_the_other_one()
    {
        await FailAsync(Broker, "billing", "eu_Invoices", Shared);
        await GetsNothingAsync(Broker, "billing_eu", "Invoices");

        Assert.Equal(0, (await Broker.DeleteTopicAsync("Invoices")).Code);

        await GetsOnlyAsync(Broker, "billing", "eu_Invoices");
    }

    [Fact]
    public async Task Deleting_a_topic_keeps_the_retries_of_another_group_that_has_no_offset_in_them()
    {
        await FailAsync(Broker, "billing", "eu_Invoices", Shared);
        Broker.Node.Tables.ConsumerOffsets.RemoveTopic(Shared);

        Assert.Equal(0, (await Broker.DeleteTopicAsync("Invoices")).Code);

        Assert.Equal(1, Broker.Store.QueueBounds(Shared, 0).Max);
    }

    [Theory]
    [InlineData(7, false)]
    [InlineData(7, true)]
    [InlineData(TopicNames.MaxGroupLength, true)]
    public async Task Deleting_a_topic_deletes_the_retries_of_a_group_that_was_deleted_with_its_offsets(int nameLength, bool isBack)
    {
        var group = new string('g', nameLength);
        await FailAsync(Broker, group, "Invoices", PopTopics.StoredRetry("Invoices", group, v2: false));
        Assert.Empty(Broker.Node.Pending.Invisible);
        var withOffsets = new DeleteSubscriptionGroupRequestHeader(group, true);
        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.DeleteSubscriptiongroup, withOffsets)).Code);
        if (isBack) await Broker.CreateGroupAsync(group);

        Assert.Equal(0, (await Broker.DeleteTopicAsync("Invoices")).Code);

        await Broker.CreateTopicAsync("Invoices");
        await GetsNothingAsync(Broker, group, "Invoices");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_popping_group_does_not_get_the_retries_of_a_pulling_one(bool pullerComesLater)
    {
        if (!pullerComesLater) await Broker.CreateGroupAsync(Puller);
        await FailAsync(Broker, "billing", "eu_Invoices", pullerComesLater ? Shared : "%RETRY%billing+eu_Invoices");
        await Broker.SentAsync(Shared, "sent back", properties: TestBroker.Properties((MessageProperties.RetryTopic, "other")));

        await GetsOnlyAsync(Broker, "billing", "eu_Invoices");
    }

    [Fact]
    public async Task Groups_whose_names_are_too_long_for_a_retry_topic_get_their_own_retries()
    {
        string[] groups = ["1".PadLeft(TopicNames.MaxGroupLength, 'g'), "2".PadLeft(TopicNames.MaxGroupLength, 'g')];
        await Broker.SentAsync("Invoices", "again");
        foreach (var group in groups)
        {
            await Broker.PoppedAsync(PopHeader("Invoices", invisibleMs: 1, group: group), 1);
            await Broker.PassInvisibleTimeAsync();
            var retry = Assert.Single(await Broker.PoppedAsync(PopHeader("Invoices", group: group), 1));
            Assert.Equal(("Invoices", 1), (retry.Record.Topic, retry.Record.ReconsumeTimes));
            await Broker.AckedAsync(retry, group);
        }

        Assert.Empty(Broker.Node.Pending.Invisible);
        Assert.Equal(0, (await Broker.DeleteTopicAsync("Invoices")).Code);
        Assert.DoesNotContain(Broker.Store.Queues, static queue => PopTopics.IsRetry(queue.Topic));
    }

    private protected override async Task<TestBroker> StartOwnAsync()
    {
        var broker = await PopTests.StartAsync();
        await broker.CreateTopicAsync("eu_Invoices");
        await broker.CreateTopicAsync("Invoices");
        return broker;
    }

    private static async Task FailAsync(TestBroker broker, string group, string topic, string retry)
    {
        await broker.SentAsync(topic, "for " + group);
        await broker.PoppedAsync(PopHeader(topic, invisibleMs: 1, group: group), 1);
        await broker.PassInvisibleTimeAsync();
        Assert.Equal(1, broker.Store.QueueBounds(retry, 0).Max);
    }

    private static async Task GetsOnlyAsync(TestBroker broker, string group, string topic)
    {
        var message = Assert.Single(await broker.PoppedAsync(PopHeader(topic, group: group), 1));
        Assert.Equal("for " + group, message.Text);
        await broker.AckedAsync(message, group);
        await GetsNothingAsync(broker, group, topic);
    }

    private static async Task GetsNothingAsync(TestBroker broker, string group, string topic)
    {
        var response = await broker.PopAsync(PopHeader(topic, group: group));
        Assert.Equal((ResponseCode.PollingTimeout, "NO_MESSAGE_IN_QUEUE"), response.Outcome());
    }
}

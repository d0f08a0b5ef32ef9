using RocketAspire.Broker.Tests.Transactions;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests;

/// <summary>Clients of other makers leave out fields that Apache's headers call required and that its brokers can do without.</summary>
public sealed class ForeignClientTests : BrokerTest
{
    [Fact]
    public async Task A_client_that_leaves_without_its_id_gives_its_queues_back()
    {
        await Broker.HeartbeatAsync(Broker.Client, "c1", "consumers", new SubscriptionData { Topic = "orders", SubVersion = 1 });

        await Broker.InvokeAsync(RequestCode.UnregisterClient, new ExtFields { { "consumerGroup", "consumers" } }).SucceedsAsync();
        var members = await Broker.InvokeAsync(RequestCode.GetConsumerListByGroup, new ConsumerGroupRequestHeader("consumers"));
        Assert.Equal("no consumer for this group, consumers", members.Remark);
    }

    [Fact]
    public async Task A_commit_that_names_no_message_id_counts()
    {
        var end = TestProducer.EndOf(await TestProducer.SendHalfAsync(Broker, "a"), MessageSysFlag.TransactionCommit).ToExtFields();
        var fields = new ExtFields();
        foreach (var name in (string[])["producerGroup", "tranStateTableOffset", "commitLogOffset", "commitOrRollback"])
            fields.Add(name, end[name]);

        await Broker.InvokeAsync(RequestCode.EndTransaction, fields).SucceedsAsync();
        Assert.Equal("a", TestBroker.Text(Assert.Single(await Broker.PulledAsync("orders"))));
    }

    [Fact]
    public async Task A_topic_needs_no_template_to_be_created()
    {
        var fields = new ExtFields
        {
            { "topic", "orders" },
            { "readQueueNums", 2 },
            { "writeQueueNums", 2 },
            { "perm", 6 },
            { "topicFilterType", "SINGLE_TAG" },
        };

        await Broker.InvokeAsync(RequestCode.UpdateAndCreateTopic, fields).SucceedsAsync();
        Assert.Equal(2, Broker.Node.Tables.Topics.Find("orders")!.ReadQueueNums);
    }

    [Fact]
    public async Task A_message_of_the_first_version_needs_neither_group_nor_template()
    {
        await Broker.CreateTopicAsync("orders");
        var fields = new ExtFields { { "topic", "orders" }, { "queueId", 0 }, { "sysFlag", 0 }, { "bornTimestamp", 1 }, { "flag", 0 } };

        await Broker.InvokeAsync(RequestCode.SendMessage, fields, "x"u8.ToArray()).SucceedsAsync();
        Assert.Equal("x", TestBroker.Text(Assert.Single(await Broker.PulledAsync("orders"))));
    }

    [Fact]
    public async Task A_pop_that_names_no_waiting_time_is_answered_at_once()
    {
        await Broker.CreateTopicAsync("orders");
        await Broker.SentAsync("orders", "x");
        await Broker.PutGroupAsync(new() { GroupName = "consumers" });
        var fields = new ExtFields
        {
            { "consumerGroup", "consumers" },
            { "topic", "orders" },
            { "queueId", 0 },
            { "maxMsgNums", 1 },
            { "invisibleTime", 60_000 },
        };

        var response = await Broker.InvokeAsync(RequestCode.PopMessage, fields);

        Assert.Equal(0, response.Code);
        Assert.Equal("x", TestBroker.Text(Assert.Single(MessageRecordCodec.DecodeAll(response.Body))));
    }
}

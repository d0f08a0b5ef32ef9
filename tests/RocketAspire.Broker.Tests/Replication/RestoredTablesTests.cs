using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Client;

namespace RocketAspire.Broker.Tests.Replication;

/// <summary>A master with an empty log answers requests before its slave sends the tables back.</summary>
public sealed class RestoredTablesTests
{
    private readonly LiveOptions _options = new(new BrokerOptions { BrokerName = "broker-a", Store = TestBroker.StoreIn("unused") });

    [Fact]
    public void A_change_of_a_topic_stays_and_the_topic_gets_its_attributes_back()
    {
        var (master, slave) = (new TopicConfigTable(_options, TimeProvider.System), new TopicConfigTable(_options, TimeProvider.System));
        var orders = new TopicConfig { TopicName = "orders", WriteQueueNums = 1 };
        slave.Put(orders with { Attributes = new(StringComparer.Ordinal) { ["message.type"] = "FIFO" } });
        slave.GetOrCreate("%RETRY%billing", 4, PermName.ReadWrite, 0);
        master.Put(orders with { WriteQueueNums = 2 });
        master.GetOrCreate("%RETRY%billing", 1, PermName.ReadWrite, 0);

        master.RestoreFromJson(slave.ToJson());

        Assert.Equal((2, "FIFO"), (master.Find("orders")!.WriteQueueNums, master.Find("orders")!.Attributes!["message.type"]));
        Assert.Equal(4, master.Find("%RETRY%billing")!.WriteQueueNums);
    }

    [Fact]
    public void A_change_of_a_group_stays_and_a_group_that_a_consumer_created_gets_its_settings_back()
    {
        var master = new SubscriptionGroupTable(_options, TimeProvider.System);
        var slave = new SubscriptionGroupTable(_options, TimeProvider.System);
        slave.Put(new SubscriptionGroupConfig { GroupName = "changed", RetryMaxTimes = 3 });
        slave.Put(new SubscriptionGroupConfig { GroupName = "consuming", RetryMaxTimes = 3 });
        master.Put(new SubscriptionGroupConfig { GroupName = "changed", RetryMaxTimes = 5 });
        Assert.NotNull(master.Find("consuming"));

        master.RestoreFromJson(slave.ToJson());

        Assert.Equal((5, 3), (master.Peek("changed")!.RetryMaxTimes, master.Peek("consuming")!.RetryMaxTimes));
    }
}

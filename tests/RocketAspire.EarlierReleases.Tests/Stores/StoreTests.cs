using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>Today's server takes over what a release stored. All tests of a class use one cluster, one after another.</summary>
public abstract class StoreTests(ReleasedStore store)
{
    private readonly RocketMQAdmin _admin = store.Cluster.Admin;

    private protected ClusterNodes Cluster => store.Cluster;

    private protected RocketMQProducerOptions Producer => new() { NameServers = Cluster.Topology.NameServerList, Group = Contents.Payers };

    [Fact]
    public async Task Every_message_is_served_byte_for_byte()
    {
        foreach (var master in await MastersAsync()) await ServesAllAsync(master);
    }

    [Fact]
    public async Task Topics_and_groups_are_as_they_were()
    {
        foreach (var master in await MastersAsync())
        {
            var topics = TopicConfigAndVersion.Decode(Table(master, "topics.json")).TopicConfigTable;
            var topicsToday = TopicConfigAndVersion.Decode(await master.TableAsync(RequestCode.GetAllTopicConfig)).TopicConfigTable;
            Assert.Equal("DELAY", topics[Contents.Reminders].Attributes?["message.type"]);
            Assert.All(topics, topic => Assert.Equal(topic.Value, topicsToday.GetValueOrDefault(topic.Key)));

            var groups = SubscriptionGroupAndVersion.Decode(Table(master, "subscriptionGroup.json")).Groups;
            var groupsToday = SubscriptionGroupAndVersion.Decode(await master.TableAsync(RequestCode.GetAllSubscriptiongroupConfig)).Groups;
            Assert.Equal(3, groups[Contents.Workers].RetryMaxTimes);
            Assert.All(groups, group => Assert.Equal(group.Value, groupsToday.GetValueOrDefault(group.Key)));
        }
    }

    [Fact]
    public async Task Groups_go_on_where_they_stood()
    {
        foreach (var master in await MastersAsync())
        {
            var offsets = ConsumerOffsets.Decode(Table(master, "consumerOffset.json"));
            var offsetsToday = ConsumerOffsets.Decode(await master.TableAsync(RequestCode.GetAllConsumerOffset));
            Assert.Equal(new() { [0] = 5, [1] = 6 }, offsets[(Contents.Orders, Contents.Workers)]);
            foreach (var (entry, queues) in offsets)
            {
                // Groups that pop, and the broker's own, go on by themselves.
                if (entry.Group == Contents.Workers) Assert.Equal(queues, offsetsToday[entry]);
                else Assert.All(queues, queue => Assert.InRange(offsetsToday[entry][queue.Key], queue.Value, long.MaxValue));
            }
        }
    }

    [Fact]
    public async Task Reminders_that_became_due_at_rest_are_delivered_and_later_ones_wait()
    {
        foreach (var master in await MastersAsync())
        {
            // Two messages have each text. A leader that takes over delivers again what the last one had not noted yet.
            List<string> texts = [];
            await Eventually.TrueAsync("what is due is delivered", async () =>
            {
                texts = [.. await master.TextsAsync(Contents.Reminders)];
                return new[] { Contents.Due, Contents.DueMeanwhile }.All(due => texts.Count(text => text == due) >= 2);
            });
            Assert.Equal([Contents.Due, Contents.DueMeanwhile], texts.Distinct());
        }
    }

    [Fact]
    public async Task An_open_transaction_is_asked_about_and_can_still_be_committed()
    {
        await using var producer = await RocketMQProducer.StartAsync(Producer with
        {
            TransactionChecker = static (message, _) =>
                new(Encoding.UTF8.GetString(message.Body.Span) == Contents.Open ? TransactionState.Commit : TransactionState.Unknown),
        }, Ct);
        foreach (var master in await MastersAsync())
        {
            // Brokers of a topic that the producer looked up hear of it by its heartbeats.
            var topic = Contents.Payments(master.Group);
            await producer.GetQueuesAsync(topic, Ct);
            await Eventually.TrueAsync($"{topic} has what was open", async () => (await master.TextsAsync(topic)).Contains(Contents.Open));
            Assert.Equal([Contents.Committed, Contents.Open], await master.TextsAsync(topic));
        }
    }

    [Fact]
    public async Task Popped_messages_that_were_not_acknowledged_come_again_and_no_others()
    {
        var pop = new PopMessageRequestHeader { ConsumerGroup = Contents.Poppers, Topic = Contents.Jobs, InvisibleTime = 10_000 };
        foreach (var master in await MastersAsync())
        {
            var jobs = await new PopConsumer(master).PopAsync(pop, 4);
            Assert.Equal(Enumerable.Repeat(Contents.Undone, 4), jobs.Select(static job => job.Record.Text));
        }
    }

    [Fact]
    public async Task A_deleted_topic_stays_away_and_one_made_again_has_no_old_messages()
    {
        Assert.Null(await _admin.GetRouteAsync(Contents.Deleted, Ct));
        foreach (var master in await MastersAsync()) Assert.Equal(["after the deletion"], await master.TextsAsync(Contents.MadeAgain));
    }

    [Fact]
    public async Task Users_policies_and_values_of_the_name_server_are_kept()
    {
        foreach (var broker in await _admin.Brokers.ListAsync(Ct))
        {
            var users = await ClusterNodes.AskAsync(() => _admin.Users.ListAsync(broker.Address, cancellationToken: Ct));
            Assert.Equal(["anna Super", "app Normal"], users.Select(static user => $"{user.Username} {user.UserType}").Order());
            var policies = await ClusterNodes.AskAsync(() => _admin.Users.GetPoliciesAsync(broker.Address, "app", Ct));
            var entry = Assert.Single(Assert.Single(policies!.Policies).Entries);
            Assert.Equal(("Topic:Orders", "Pub,Sub", AclInfo.Allow), (entry.Resource, string.Join(',', entry.Actions), entry.Decision));
        }

        Assert.Equal("broker-a:2;broker-b:2", await _admin.NameServers.GetValueAsync(Contents.KeyValueSpace, Contents.Orders, Ct));
    }

    [Fact]
    public async Task New_messages_join_the_old_ones_and_both_outlive_a_restart()
    {
        const string New = "new";
        await using (var producer = await RocketMQProducer.StartAsync(Producer with { Group = "writers" }, Ct))
        {
            foreach (var master in await MastersAsync())
            {
                var queue = new MessageQueue(Contents.Orders, master.Group, 0);
                Assert.True((await producer.SendAsync(new(queue.Topic, Encoding.UTF8.GetBytes(New)), queue, Ct)).IsAcknowledged);
            }
        }

        await Cluster.StopAsync();
        var logs = Cluster.Topology.Brokers.Select(static node => (node.BrokerName, Log: StoredLog.Read(node.StoreDirectory))).ToList();
        await Cluster.StartAsync();

        // Whatever the server wrote, it changed nothing that was there, on any node.
        foreach (var (group, log) in logs)
        {
            var before = StoredLog.ReadAgreed(store.StoresOf(group));
            Assert.Equal(before.Select(static record => record.Hex), log.Take(before.Count).Select(static record => record.Hex));
        }

        foreach (var master in await MastersAsync())
        {
            await ServesAllAsync(master);
            Assert.Equal(New, (await master.TextsAsync(Contents.Orders))[^1]);
        }
    }

    /// <summary>Checks each message that the release acknowledged, but those of topics that are gone.</summary>
    private async Task ServesAllAsync(BrokerReader master)
    {
        var topics = TopicConfigAndVersion.Decode(Table(master, "topics.json")).TopicConfigTable;
        var log = Log(master).Where(record => topics.ContainsKey(record.Message.Topic));
        foreach (var queue in log.GroupBy(static record => (record.Message.Topic, record.Message.QueueId)))
        {
            var expected = new List<string>();
            foreach (var record in queue)
            {
                // A topic that was deleted and made again begins anew.
                if (record.Message.QueueOffset == 0) expected.Clear();
                expected.Add(record.Hex);
            }

            var served = await master.PullAsync(queue.Key.Topic, queue.Key.QueueId);
            Assert.Equal(expected, served.Take(expected.Count).Select(static record => record.Hex));
        }
    }

    /// <summary>The records that the release may have acknowledged.</summary>
    private protected IReadOnlyList<StoredRecord> Log(BrokerReader master) => StoredLog.ReadAgreed(store.StoresOf(master.Group));

    /// <summary>A table that the release wrote.</summary>
    private byte[] Table(BrokerReader master, string name) =>
        File.ReadAllBytes(Path.Combine(store.StoresOf(master.Group)[0], "config", name));

    private protected async Task<IEnumerable<BrokerReader>> MastersAsync() =>
        (await Cluster.MastersAsync()).Select(master => new BrokerReader(Cluster.Connection, master));
}

public sealed class MasterSlaveStore() : ReleasedStore(Releases.First, "master-slave", "2m-2s-sync");

public sealed class DLedgerStore() : ReleasedStore(Releases.First, "dledger", "dledger");

public sealed class MasterSlaveStoreTests(MasterSlaveStore store) : StoreTests(store), IClassFixture<MasterSlaveStore>;

public sealed class DLedgerStoreTests(DLedgerStore store) : StoreTests(store), IClassFixture<DLedgerStore>;

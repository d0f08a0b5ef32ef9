using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;
using static RocketAspire.EarlierReleases.Tests.Stores.RetryContents;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>The checks of the earlier stores, and those of <see cref="RetryContents"/> with today's client.</summary>
public abstract class RetryStoreTests(ReleasedStore store) : PopStoreTests(store)
{
    private readonly ConcurrentQueue<RocketMQReceivedMessage> _received = new();

    /// <summary>A slow recording would hold no waiting timers, and the other tests would pass without them.</summary>
    [Fact]
    public async Task The_release_left_retries_in_both_retry_topics_and_the_others_in_timers()
    {
        foreach (var master in await MastersAsync())
        {
            var texts = Log(master).ToLookup(static record => record.Message.Topic, static record => record.Text);
            Assert.All(Groups, group =>
            {
                Assert.Equal([DoneAtRetry, DelayedTwice, Copied, InHand, Unread], texts[TopicNames.Retry(group)]);
                Assert.Equal([Revived], texts[PopTopics.Retry(Parcels, group, v2: false)]);
            });
        }
    }

    [Fact]
    public Task A_handler_that_pops_gets_each_waiting_retry() => HandlesAllAsync(Consumer(Cluster, PopGroup) with { Pop = true });

    [Fact]
    public async Task A_group_that_returns_to_queues_gets_each_waiting_retry()
    {
        // The offset waits at the popped messages until the broker has moved them to a retry topic. An earlier pull gets the originals.
        await Eventually.TrueAsync("the brokers return the popped messages", async () =>
            await ClusterNodes.AskAsync(() => Cluster.Admin.Groups.GetProgressAsync(QueueGroup, Parcels, Ct))
                is { Queues.Count: > 0, Backlog: 0 },
            TimeSpan.FromSeconds(90));
        await HandlesAllAsync(Consumer(Cluster, QueueGroup) with { ReadPopRetries = true });
    }

    [Fact]
    public async Task A_receiver_gets_each_waiting_retry()
    {
        await using var receiver = await RocketMQReceiver.StartAsync(Receiver(Cluster, ReceiverGroup), Ct);
        await GetsAllAsync(async () =>
        {
            foreach (var message in await receiver.ReceiveAsync(maxMessages: 32, TimeSpan.FromSeconds(1), Ct))
            {
                _received.Enqueue(message);
                await receiver.CompleteAsync(message, Ct);
            }
        });
    }

    private async Task HandlesAllAsync(RocketMQConsumerOptions options)
    {
        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            _received.Enqueue(message);
            return new(ConsumeResult.Success);
        }, Ct);
        await GetsAllAsync(static () => Task.CompletedTask);
    }

    private async Task GetsAllAsync(Func<Task> receive)
    {
        var waiting = (await MastersAsync()).SelectMany(Log)
            .Where(static record => record.Message.Topic == Parcels && Waiting.ContainsKey(record.Text)).ToList();
        Assert.NotEmpty(waiting);
        Assert.Distinct(waiting.Select(static record => record.Id));
        foreach (var record in waiting)
        {
            await Eventually.TrueAsync($"the message '{record.Text}' arrives", async () =>
            {
                if (!HasArrived(record)) await receive();
                return HasArrived(record);
            }, TimeSpan.FromSeconds(90));
        }

        Assert.Equal(Waiting.Keys.Order(), _received.Select(TextOf).Distinct().Order());
        Assert.All(_received, static message =>
        {
            Assert.Equal((Parcels, Tag), (message.Topic, message.Tag));
            // A pop whose answer is lost counts too.
            Assert.InRange(message.ReconsumeTimes, Waiting[TextOf(message)], int.MaxValue);
        });
    }

    private bool HasArrived(StoredRecord record) => _received.Any(message => message.MessageId == record.Id);
}

public sealed class ThirdMasterSlaveStore() : ReleasedStore(Releases.Third, "master-slave", "2m-2s-sync");

public sealed class ThirdMasterSlaveStoreTests(ThirdMasterSlaveStore store) : RetryStoreTests(store), IClassFixture<ThirdMasterSlaveStore>;

/// <summary>Ran with <c>enableLmq</c>, and has its offsets in <c>consumerOffset.json</c> all the same.</summary>
public sealed class LmqMasterSlaveStore() : ReleasedStore(Releases.Fourth, "master-slave", "2m-2s-sync", hasLmq: true);

public sealed class LmqMasterSlaveStoreTests(LmqMasterSlaveStore store) : RetryStoreTests(store), IClassFixture<LmqMasterSlaveStore>;

public sealed class SeventhMasterSlaveStore() : ReleasedStore(Releases.Seventh, "master-slave", "2m-2s-sync", hasLmq: true);

public sealed class SeventhDLedgerStore() : ReleasedStore(Releases.Seventh, "dledger", "dledger");

public sealed class SeventhMasterSlaveStoreTests(SeventhMasterSlaveStore store)
    : RetryStoreTests(store), IClassFixture<SeventhMasterSlaveStore>;

public sealed class SeventhDLedgerStoreTests(SeventhDLedgerStore store) : RetryStoreTests(store), IClassFixture<SeventhDLedgerStore>;

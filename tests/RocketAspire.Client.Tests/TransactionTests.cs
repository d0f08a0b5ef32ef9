using System.Collections.Concurrent;
using System.Net;
using System.Text;
using RocketAspire.Client.Sending;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class TransactionTests : OnEmbeddedCluster
{
    [Fact]
    public async Task What_the_local_part_leaves_open_the_checker_decides()
    {
        var topic = await Cluster.TopicAsync();
        var asked = new ConcurrentDictionary<string, int>();
        var options = Cluster.Producer() with
        {
            TransactionChecker = (half, _) =>
            {
                var text = Encoding.UTF8.GetString(half.Body.Span);
                var times = asked.AddOrUpdate($"{half.Topic}/{text}/{half.MessageId}", 1, static (_, count) => count + 1);
                if (text == "checker fails first" && times == 1) throw new InvalidOperationException("not now");
                return new(text == "to roll back" ? TransactionState.Rollback : TransactionState.Commit);
            },
        };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        var open = await producer.SendInTransactionAsync(Message(topic, "open"), static (_, _) => new(TransactionState.Unknown), Ct);
        var failing = Message(topic, "to roll back") with { MessageId = "failing" };
        var failed = await Assert.ThrowsAsync<IOException>(
            async () => await producer.SendInTransactionAsync(failing, static (_, _) => throw new IOException("local part"), Ct));
        await producer.SendInTransactionAsync(Message(topic, "checker fails first"), static (_, _) => new(TransactionState.Unknown), Ct);

        Assert.Equal(TransactionState.Unknown, open.State);
        Assert.Equal("local part", failed.Message);
        await Eventually.TrueAsync("both committed ones", async () => (await Cluster.ReadAsync(topic)).Count == 2);
        Assert.Contains($"{topic}/open/{open.Send.MessageId}", asked.Keys);
        await Eventually.TrueAsync("the third was asked about", () => asked.ContainsKey($"{topic}/to roll back/failing"));
        Assert.Equal(2, (await Cluster.ReadAsync(topic)).Count);
    }

    [Theory]
    [InlineData(true, "late marker")]
    [InlineData(false, "marker")]
    public async Task The_rollback_of_a_second_instance_counts_only_for_an_old_message(bool isYoung, string expected)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("transactionCheckMax=1000");
        var (topic, asked) = (await cluster.TopicAsync(queues: 1), 0);
        var options = cluster.Producer() with
        {
            TransactionChecker = (_, _) =>
            {
                Interlocked.Increment(ref asked);
                return new(TransactionState.Rollback);
            },
        };
        if (!isYoung) options = options with { MinRollbackAge = TimeSpan.FromMilliseconds(1) };
        await using var first = await RocketMQProducer.StartAsync(options, Ct);
        await using var second = await RocketMQProducer.StartAsync(options, Ct);

        await first.SendInTransactionAsync(Message(topic, "late"), async (_, _) =>
        {
            await Eventually.TrueAsync("the other instance's answer", () => isYoung
                ? Volatile.Read(ref asked) > 1
                : Volatile.Read(ref asked) > 0 && !cluster.Broker().Pending.MayHaveOpenTransactions);
            return isYoung ? TransactionState.Commit : TransactionState.Unknown;
        }, Ct);
        await first.SendAsync(Message(topic, "marker"), Ct);

        var stored = await cluster.ReadAsync(topic, isYoung ? 2 : 1);
        Assert.Equal(expected, string.Join(' ', stored.Select(static message => Encoding.UTF8.GetString(message.Body.Span))));
    }

    [Fact]
    public async Task Thousands_of_checks_wait_for_a_busy_checker_and_each_transaction_only_once()
    {
        const int Count = 3000;
        var checks = new WaitingChecks();

        foreach (var round in (int[])[1, 2])
        {
            for (var id = 0; id < Count; id++) Assert.True(checks.TryAdd(CheckOf(id, round)));
        }

        for (var id = 0; id < Count; id++)
        {
            var check = await checks.TakeAsync(Ct);
            Assert.Equal(($"{id}", 2), (check.Half.MessageId, check.Header.CommitLogOffset));
        }

        Assert.True(checks.TryAdd(CheckOf(0, round: 3, WaitingChecks.MostMebibytes << 20)));
        for (var id = 1; id < WaitingChecks.LeastChecks; id++) Assert.True(checks.TryAdd(CheckOf(id, round: 3)));
        Assert.False(checks.TryAdd(CheckOf(Count, round: 3)));
        Assert.Equal(3, (await checks.TakeAsync(Ct)).Header.CommitLogOffset);
        Assert.True(checks.TryAdd(CheckOf(Count, round: 4)));

        static WaitingCheck CheckOf(int id, int round, int bytes = 1)
        {
            var properties = Encoding.UTF8.GetBytes($"{MessageProperties.UniqKey}\u0001{id}\u0002");
            var half = new MessageRecord
            {
                Topic = "Orders",
                Body = new byte[bytes],
                Properties = properties,
                BornHost = new(IPAddress.Loopback, 1),
                StoreHost = new(IPAddress.Loopback, 2),
            };
            return new("broker", null, new() { CommitLogOffset = round, TranStateTableOffset = round }, new(half, "broker-a", null));
        }
    }

    [Fact]
    public async Task What_stays_open_is_not_waited_for()
    {
        var topic = await Cluster.TopicAsync();
        var asked = new ConcurrentDictionary<string, int>();
        var options = Cluster.Producer() with
        {
            RequestTimeout = TimeSpan.FromMinutes(1),
            TransactionChecker = (half, _) =>
                new(
                    asked.AddOrUpdate(half.MessageId, 1, static (_, count) => count + 1) > 1
                        ? TransactionState.Commit
                        : TransactionState.Unknown
                ),
        };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        // Brokers don't answer that a transaction is open. A producer that waited for an answer would wait for the request's timeout.
        for (var i = 0; i < 3; i++)
        {
            var open = await producer
                .SendInTransactionAsync(Message(topic, $"{i}"), static (_, _) => new(TransactionState.Unknown), Ct)
                .AsTask()
                .SoonAsync();
            Assert.True(open.EndDelivered);
        }

        await Eventually.TrueAsync("all three at the second question", async () => (await Cluster.ReadAsync(topic)).Count == 3);
    }

    [Fact]
    public async Task The_local_part_decides_though_its_broker_asks_while_it_runs()
    {
        var topic = await Cluster.TopicAsync();
        var asked = 0;
        await using var producer = await RocketMQProducer.StartAsync(Cluster.Producer() with
        {
            TransactionChecker = (_, _) =>
            {
                Interlocked.Increment(ref asked);
                return new(TransactionState.Rollback);
            },
        }, Ct);

        var open = new TaskCompletionSource();
        var sending = producer.SendInTransactionAsync(Message(topic, "slow"), async (_, _) =>
        {
            await open.Task.WaitAsync(Eventually.LongestHold, CancellationToken.None);
            return TransactionState.Commit;
        }, Ct).AsTask();
        // A broker asks about all that is open in one round: when it asks about this one, it has asked about the slow one too.
        await producer.SendInTransactionAsync(Message(topic, "left open"), static (_, _) => new(TransactionState.Unknown), Ct);
        await Eventually.TrueAsync("a question", () => Volatile.Read(ref asked) > 0);
        open.SetResult();

        Assert.Equal((TransactionState.Commit, true), ((await sending).State, (await sending).EndDelivered));
        await Eventually.TrueAsync("the committed message", async () => (await Cluster.ReadAsync(topic)).Count > 0);
        Assert.Equal(["slow"], (await Cluster.ReadAsync(topic)).Select(static message => Encoding.UTF8.GetString(message.Body.Span)));
    }
}

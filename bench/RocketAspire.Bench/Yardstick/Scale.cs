using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using RocketAspire.Client;

namespace RocketAspire.Bench.Yardstick;

/// <summary>Messages that wait, and who reads them.</summary>
internal sealed record Backlog(string Name, int Messages = 100_000, int Groups = 1, int Topics = 1, int Queues = 8)
{
    public IEnumerable<string> TopicNames =>
        Enumerable.Range(0, Topics).Select(static i => string.Create(CultureInfo.InvariantCulture, $"Topic-{i}"));
}

/// <summary>Reads a backlog, and one of ten times the size, each from a new broker: a message must not cost more with the size.</summary>
internal static class Scale
{
    private const int MessageBytes = 256;
    private const int BatchSize = 100;

    private static readonly Backlog[] Backlogs =
    [
        new("100,000 messages"),
        new("1,000,000 messages", Messages: 1_000_000),
        new("3 groups", Groups: 3),
        new("30 groups", Groups: 30),
        new("100 topics", Topics: 100),
        new("1,000 topics", Topics: 1_000),
        new("1,000 queues", Topics: 10, Queues: 100),
        new("10,000 queues", Topics: 100, Queues: 100),
    ];

    public static async Task PrintAsync(string? only)
    {
        Console.WriteLine("| backlog | messages read per second | broker's processor time per message | broker's memory |");
        Console.WriteLine("|---|---|---|---|");
        foreach (var backlog in Backlogs.Where(b => only is null || b.Name.Contains(only, StringComparison.Ordinal)))
            Console.WriteLine(await MeasureAsync(backlog).ConfigureAwait(false));
    }

    private static async Task<string> MeasureAsync(Backlog backlog)
    {
        await using var cluster = new DefaultCluster();
        await cluster.StartAsync().ConfigureAwait(false);
        await FillAsync(cluster, backlog).ConfigureAwait(false);

        var expected = (long)backlog.Messages * backlog.Groups;
        var received = 0L;
        var all = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var before = cluster.BrokerUsage().ProcessorTime;
        var began = Stopwatch.GetTimestamp();
        var consumers = new ConcurrentBag<RocketMQConsumer>();
        await Parallel.ForAsync(0, backlog.Groups, async (group, _) => consumers.Add(await ReadAsync(group).ConfigureAwait(false)))
            .ConfigureAwait(false);
        await all.Task.ConfigureAwait(false);
        var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        var processor = cluster.BrokerUsage().ProcessorTime - before;
        var (rate, cost) = (expected / seconds, processor.TotalMicroseconds / expected);
        var row = string.Create(
            CultureInfo.InvariantCulture, $"| {backlog.Name} | {rate:#,0} | {cost:0.0} µs | {cluster.BrokerUsage().Memory >> 20} MB |");
        foreach (var consumer in consumers) await consumer.DisposeAsync().ConfigureAwait(false);
        return row;

        ValueTask<RocketMQConsumer> ReadAsync(int group) => RocketMQConsumer.StartBatchAsync(
            new RocketMQConsumerOptions
            {
                NameServers = cluster.NameServer,
                Group = string.Create(CultureInfo.InvariantCulture, $"group-{group}"),
                ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
                ConsumeBatchSize = 32,
                Subscriptions = [.. backlog.TopicNames.Select(static topic => TopicSubscription.Tags(topic))],
            },
            (messages, _) =>
            {
                if (Interlocked.Add(ref received, messages.Count) >= expected) all.TrySetResult();
                return new ValueTask<ConsumeResult>(ConsumeResult.Success);
            });
    }

    private static async Task FillAsync(DefaultCluster cluster, Backlog backlog)
    {
        var producer = await RocketMQProducer
            .StartAsync(new RocketMQProducerOptions { NameServers = cluster.NameServer, Group = "fill" })
            .ConfigureAwait(false);
        await using var producerEnds = producer.ConfigureAwait(false);
        var admin = new RocketMQAdmin(producer.Client.Connection);
        foreach (var topic in backlog.TopicNames)
        {
            var config = new TopicConfig { TopicName = topic, ReadQueueNums = backlog.Queues, WriteQueueNums = backlog.Queues };
            await admin.Topics.CreateOrUpdateAsync(config).ConfigureAwait(false);
        }

        var body = new byte[MessageBytes];
        var batches = backlog.TopicNames.SelectMany(topic => Enumerable.Repeat(topic, backlog.Messages / backlog.Topics / BatchSize));
        await Parallel.ForEachAsync(batches, async (topic, stop) =>
        {
            var sent = await producer
                .SendBatchAsync([.. Enumerable.Range(0, BatchSize).Select(_ => new RocketMQMessage(topic, body))], stop)
                .ConfigureAwait(false);
            if (!sent.IsAcknowledged) throw new InvalidOperationException($"a batch was answered with {sent.Status}");
        }).ConfigureAwait(false);
    }
}

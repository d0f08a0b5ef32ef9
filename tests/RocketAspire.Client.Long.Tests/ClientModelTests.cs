using System.Text;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Long.Tests.ModelSteps;

namespace RocketAspire.Client.Long.Tests;

/// <summary>A producer and consumers against brokers that misbehave. ROCKETASPIRE_CLIENT_SEED repeats a run's choices.</summary>
public sealed class ClientModelTests
{
    private const int Keys = 12;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(1);

    /// <param name="orderly">The consumer takes its queues in order.</param>
    /// <param name="moves">
    /// Queues also move between members, brokers go and come, offsets are corrected and handlers fail, so that messages may be handled
    /// twice.
    /// </param>
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Whatever_brokers_do_nothing_is_lost_out_of_order_or_there_twice_without_a_cause(bool orderly, bool moves)
    {
        var seed = Seed();
        var mischief = new Mischief(seed, CallTimeout, corrects: moves);
        var history = new History();
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 2, queues: 2, Brokers);
        await using var producer = await RocketMQProducer.StartAsync(ProducerOptions(cluster) with { Observers = [history] }, Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(ConsumerOptions(cluster, orderly), HandleAsync, Ct);
        await Eventually.TrueAsync("all queues", () => consumer.Assignment.Count == 9);
        // A producer keeps the keys of absent brokers that it has seen. One whose first route lacks a broker moves keys when it appears.
        Assert.Equal(6, (await producer.GetQueuesAsync(ScriptedCluster.Topic, Ct)).Count);
        foreach (var name in Brokers)
            cluster[name].Script = (connection, request, work) => mischief.AnswerAsync(cluster[name], connection, request, work);

        using var end = new CancellationTokenSource(Duration, TestClock.Current);
        var sending = Task.WhenAll(Enumerable.Range(0, Keys).Select(key => SendAsync(producer, key, end.Token)));
        if (moves)
        {
            await MoveAsync(cluster, mischief,
                () => RocketMQConsumer.StartAsync(ConsumerOptions(cluster, orderly), HandleAsync, Ct).AsTask(), Forget, end.Token);
        }
        await sending;
        mischief.End();

        try
        {
            await Eventually.TrueAsync(
                "all stored messages to be handled", () => IsDone(cluster, mischief, history), TimeSpan.FromSeconds(60));
        }
        catch (TimeoutException)
        {
            // The judge names what is missing.
        }

        var problems = history.Judge(Stored(cluster), mischief.PassedOver.Keys, orderly, once: !moves).Take(20).ToList();
        TestContext.Current.TestOutputHelper?.WriteLine($"{history.SentCount} sent, {history.Handled.Count} handled; {mischief}");
        Assert.True(problems.Count == 0, $"ROCKETASPIRE_CLIENT_SEED={seed}:\n{string.Join('\n', problems)}");
        Assert.True(history.SentCount > Keys);
        await Eventually.TrueAsync("progress at each queue's end", () => Brokers.All(name => cluster[name].Content.All()
            .Select((queue, id) => queue.Count == 0 || cluster[name].Content.Progress("consumers", id) == queue.Count)
            .All(static isDone => isDone)));

        // What a broker didn't hear of a member's leaving, it learns after two minutes from silence, and its locks run out after one.
        void Forget(RocketMQConsumer member)
        {
            foreach (var name in Brokers) cluster[name].Content.Forget(member.Client.ClientId);
        }

        ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            if (moves && mischief.Draw(20) == 0) throw new InvalidOperationException("by chance");
            history.Handle(message);
            return new(ConsumeResult.Success);
        }
    }

    private static RocketMQProducerOptions ProducerOptions(ScriptedCluster cluster) => cluster.Producer() with
    {
        RequestTimeout = CallTimeout,
        SendTimeout = TimeSpan.FromSeconds(2),
        RouteInterval = TimeSpan.FromMilliseconds(300),
        HeartbeatInterval = TimeSpan.FromMilliseconds(500),
    };

    private static RocketMQConsumerOptions ConsumerOptions(ScriptedCluster cluster, bool orderly) => cluster.Consumer() with
    {
        Orderly = orderly,
        RequestTimeout = CallTimeout,
        PollTimeout = TimeSpan.FromMilliseconds(200),
        RouteInterval = TimeSpan.FromMilliseconds(300),
        HeartbeatInterval = TimeSpan.FromMilliseconds(500),
        RebalanceInterval = TimeSpan.FromMilliseconds(200),
        SuspendTime = TimeSpan.FromMilliseconds(20),
        PullBatchSize = 4,
    };

    /// <summary>One message of the key after the other, whatever becomes of them.</summary>
    private static async Task SendAsync(RocketMQProducer producer, int key, CancellationToken end)
    {
        for (var number = 0; !end.IsCancellationRequested; number++)
        {
            try
            {
                var message = new RocketMQMessage(ScriptedCluster.Topic, Encoding.UTF8.GetBytes($"key{key}-{number}"));
                await producer.SendAsync(message with { ShardingKey = $"{key}" }, CancellationToken.None);
            }
            catch (RocketMQException)
            {
                // The history has it.
            }

            await TestClock.DelayAsync(TimeSpan.FromMilliseconds(10));
        }
    }

    private static bool IsDone(ScriptedCluster cluster, Mischief mischief, History history)
    {
        var handled = history.Handled.ToHashSet(StringComparer.Ordinal);
        return Stored(cluster).All(place => handled.Contains(place.Value) || mischief.PassedOver.ContainsKey(place.Key));
    }

    private static Dictionary<(string Broker, int Queue, long Offset), string> Stored(ScriptedCluster cluster) => Brokers
        .SelectMany(name => cluster[name].Content.All().SelectMany(static queue => queue).Select(record => (name, record)))
        .ToDictionary(static place => (place.name, place.record.QueueId, place.record.QueueOffset), static place => Text(place.record));

    private static string Text(MessageRecord record) => Encoding.UTF8.GetString(record.Body.Span);
}

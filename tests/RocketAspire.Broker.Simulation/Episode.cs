using System.Diagnostics;
using RocketAspire.Broker.Simulation.Clients;
using RocketAspire.Broker.Simulation.Cluster;
using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Broker.Simulation.Plans;

namespace RocketAspire.Broker.Simulation;

/// <param name="Violation">Null when every rule held.</param>
/// <param name="Steps">How many steps of the plan began.</param>
internal sealed record Outcome(ViolationException? Violation, int Steps, long Deliveries, IReadOnlyList<string> History);

/// <summary>Runs one plan on new brokers, ends all faults, and demands everything that the brokers still owe.</summary>
/// <remarks>
/// Threads and connections are real, so a seed repeats the steps but not their timing. Plans have no name server, proxy, filter or
/// send-back. All nodes and clients share one clock, and consumers that pull pause while their topic is deleted.
/// </remarks>
internal sealed class Episode
{
    private static readonly long[] InvisibleTimesMs = [5000, 20_000, 60_000, 600_000];

    private readonly World _world;
    private readonly Producer _producer;
    private readonly List<Consumer> _consumers;
    private readonly Operator _operator;
    private readonly Faults _faults;
    private readonly RebuildCheck _rebuild;
    private readonly FinalCheck _end;
    private int _steps;

    private Episode(World world)
    {
        _world = world;
        _producer = new Producer(world);
        _consumers = [.. world.Model.Subscriptions.Select(reader => Consumer.For(world, reader))];
        _operator = new Operator(world, _producer, _consumers);
        _faults = new Faults(world, Lite) { WorkAsync = SendAndFinishAsync };
        _rebuild = new RebuildCheck(world, _faults);
        _end = new FinalCheck(world, _producer, _consumers, _operator, _faults);
    }

    private PopConsumer Lite => (PopConsumer)_consumers[^1];

    public static async Task<Outcome> RunAsync(Plan plan, TimeSpan waitLimit, bool isDetailed = false)
    {
        var world = new World(plan, isDetailed, waitLimit);
        var episode = new Episode(world);
        try
        {
            await episode.RunAsync();
            return new Outcome(null, episode._steps, world.Model.Deliveries, world.History.Lines());
        }
        catch (Exception e)
        {
            var violation = e as ViolationException ?? new ViolationException(Rule.Recovers, e.ToString());
            return new Outcome(violation, episode._steps, world.Model.Deliveries, world.History.Lines());
        }
        finally
        {
            foreach (var node in world.Cluster.Nodes) await node.EndAsync(Ending.Kill);
        }
    }

    private async Task RunAsync()
    {
        foreach (var node in _world.Cluster.Nodes) await _faults.StartAsync(node);
        await _end.UntilAsync(Rule.Recovers, async () => await _operator.CompleteAsync() ? null : "topics can't be created");
        _world.Disturbances = 0;
        foreach (var step in _world.Plan.Steps)
        {
            _steps++;
            // A client waits for an election.
            for (var second = 0; second < 15 && _world.Cluster is { Writer: null, Nodes.Count: > 2 } && !step.IsFault; second++)
                await _world.Cluster.PassAsync(TimeSpan.FromSeconds(1));
            await _operator.CompleteAsync();
            await RunAsync(step.Kind, new Random(step.Seed));
            await _faults.FollowAsync();
            await _world.Cluster.CheckNodesAsync();
        }

        Lite.LiteTopics = Names.LiteTopics;
        await _end.RunAsync();
    }

    private Task RunAsync(StepKind kind, Random random) => kind switch
    {
        StepKind.Send => _producer.SendAsync(random),
        StepKind.SendLarge => _producer.SendLargeAsync(random),
        StepKind.SendBatch => _producer.SendBatchAsync(random),
        StepKind.SendLite => _producer.SendLiteAsync(random),
        StepKind.SendTimed => _producer.SendAsync(random, SendKind.Timed),
        StepKind.SendHalf => _producer.SendAsync(random, SendKind.Transactional),
        StepKind.Recall => _producer.RecallAsync(random),
        StepKind.EndTransaction => _producer.EndTransactionAsync(random),
        StepKind.Receive => Any(random).ReceiveAsync(random.Next(1, 33), InvisibleTime(random)),
        StepKind.ReceiveAll => ReceiveAllAsync(Any(random)),
        StepKind.ReceiveConcurrently => ReceiveConcurrentlyAsync(random),
        StepKind.Acknowledge => Any(random).AcknowledgeAsync(random.Next(1, 10)),
        StepKind.ChangeInvisibleTime => (Any(random) as PopConsumer)?.ChangeInvisibleTimeAsync(InvisibleTime(random)) ?? Task.CompletedTask,
        StepKind.SubscribeLite => SubscribeLite(random),
        StepKind.Reset => _operator.ResetAsync(random),
        StepKind.RecreateTopic => _operator.RecreateTopicAsync(random),
        StepKind.RecreateGroup => _operator.RecreateGroupAsync(random),
        StepKind.Resize => _operator.ResizeAsync(random),
        StepKind.UseStale => _consumers[Math.Max(0, random.Next(-2, _consumers.Count))].UseStaleAsync(random, InvisibleTime(random)),
        StepKind.ContradictTransaction => _producer.ContradictAsync(random),
        StepKind.JumpClock => JumpClock(random),
        StepKind.Rebuild => _rebuild.RunAsync(null),
        StepKind.RebuildAfterJump => _rebuild.RunAsync(Jump(random)),
        StepKind.Wait => WaitAsync(TimeSpan.Zero, TimeSpan.FromMilliseconds(random.Next(3) == 0 ? random.Next(25_000) : random.Next(2000))),
        StepKind.WaitLong => WaitAsync(TimeSpan.FromSeconds(random.Next(3) switch { 0 => 0, 1 => 60, _ => 660 }), TimeSpan.FromSeconds(35)),
        _ => _faults.RunAsync(kind, random),
    };

    private static long InvisibleTime(Random random) => InvisibleTimesMs[random.Next(InvisibleTimesMs.Length)];

    private static TimeSpan Jump(Random random) =>
        TimeSpan.FromSeconds((random.Next(2) == 0 ? random.Next(1, 90) : random.Next(3600, 4 * 86_400)) * (random.Next(2) == 0 ? 1 : -1));

    private Task JumpClock(Random random)
    {
        _world.Jump(Jump(random));
        return Task.CompletedTask;
    }

    private Consumer Any(Random random) => _consumers[random.Next(_consumers.Count)];

    private Task SubscribeLite(Random random)
    {
        Lite.LiteTopics = [.. Names.LiteTopics.Where(_ => random.Next(2) == 0)];
        _world.History.Add($"subscribe to {string.Join(' ', Lite.LiteTopics)}");
        return Task.CompletedTask;
    }

    private async Task WaitAsync(TimeSpan jump, TimeSpan ticks)
    {
        _world.History.Add($"wait {(jump + ticks).TotalSeconds:0.0} s");
        await _producer.HeartbeatAsync();
        _world.Cluster.Jump(jump);
        await _world.Cluster.PassAsync(ticks);
    }

    private async Task SendAndFinishAsync(Random random)
    {
        await _producer.SendBatchAsync(random);
        await _producer.SendAsync(random);
        await _producer.SendLiteAsync(random);
        foreach (var consumer in _consumers) await consumer.ReceiveAllAsync();
    }

    /// <summary>Without faults, each new message that nothing blocks must come although the clock stands still.</summary>
    private async Task ReceiveAllAsync(Consumer consumer)
    {
        var (reader, waiting) = (consumer.Reader, Stopwatch.StartNew());
        while (true)
        {
            await consumer.ReceiveAllAsync();
            _world.Lite.Expire(_world.Clock.Elapsed);
            var withheld = _world.Model.Owed(reader)
                .Where(message => message.QueueId < _world.Queues[message.Topic])
                .FirstOrDefault(message => message.Kind == SendKind.Plain && !reader[message].WasDelivered && !consumer.IsBlocked(message));
            if (withheld is null || _world.Disturbances > 0) return;
            if (waiting.Elapsed > _world.WaitLimit) throw new ViolationException(Rule.NothingWithheld, $"{reader} doesn't get {withheld}");
            await _world.Cluster.PassAsync(TimeSpan.FromMilliseconds(1));
        }
    }

    /// <summary>Several consumers of one group pop and acknowledge at once, while the broker's timers fire.</summary>
    private async Task ReceiveConcurrentlyAsync(Random random)
    {
        const int Consumers = 4;
        var consumer = _consumers[0];
        for (var i = 0; i < 3; i++) await _producer.SendBatchAsync(random);
        var receiving = Task.WhenAll(Enumerable.Range(0, Consumers).Select(_ => Task.Run(async () =>
        {
            while (await consumer.ReceiveAsync(1, 600_000)) await consumer.AcknowledgeAsync(1);
        })));
        for (var tick = 0; tick < 50 && !receiving.IsCompleted; tick++) await _world.Cluster.PassAsync(TimeSpan.FromMilliseconds(200));
        await receiving;
    }
}

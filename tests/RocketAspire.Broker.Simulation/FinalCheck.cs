using System.Diagnostics;
using RocketAspire.Broker.Simulation.Clients;
using RocketAspire.Broker.Simulation.Cluster;
using RocketAspire.Broker.Simulation.Model;

namespace RocketAspire.Broker.Simulation;

/// <summary>Ends an episode: without faults the brokers must take messages again, deliver all that they owe, and repeat nothing.</summary>
internal sealed class FinalCheck(World world, Producer producer, IReadOnlyList<Consumer> consumers, Operator admin, Faults faults)
{
    private const int LeastRounds = 60;

    private static readonly TimeSpan Round = TimeSpan.FromSeconds(3);

    public async Task RunAsync()
    {
        world.History.Add("the steps are over");
        await faults.HealAsync();
        admin.RestoreQueues();
        // Invisible times and timers follow the wall clock.
        world.Cluster.Jump(world.Clock.Behind);
        await DemandAllAsync();

        // Whatever a timer, a check or a start would bring back comes now.
        await world.Cluster.PassAsync(TimeSpan.FromSeconds(35));
        await ReceiveAllAsync();
        world.History.Add("all nodes restart");
        foreach (var node in world.Cluster.Nodes) await faults.EndAsync(node, Ending.Stop);
        foreach (var node in world.Cluster.Nodes) await faults.StartAsync(node);
        await DemandAllAsync();
        CheckDamageIsNamed();
    }

    /// <summary>Lets time pass until nothing is missing, for minutes of the simulated clock and the wait limit of the real one.</summary>
    public async Task UntilAsync(Rule rule, Func<Task<string?>> findMissingAsync)
    {
        var waiting = Stopwatch.StartNew();
        for (var round = 0; await findMissingAsync() is { } missing; round++)
        {
            await world.Cluster.CheckNodesAsync();
            if (round > LeastRounds && waiting.Elapsed > world.WaitLimit) throw new ViolationException(rule, $"{missing}; {world.Cluster}");
            await world.Cluster.PassAsync(Round);
            // The clock slows down, so that nodes on a busy machine catch up with it.
            if (round > LeastRounds / 2) await Task.Delay(Math.Min(round - (LeastRounds / 2), 100));
        }
    }

    private async Task DemandAllAsync()
    {
        await UntilAsync(Rule.Recovers, async () => await admin.CompleteAsync() ? null : "topics can't be created");
        foreach (var topic in Names.Topics)
        {
            for (var queueId = 0; queueId < Names.Queues; queueId++)
                await UntilAsync(Rule.Recovers, async () => await producer.ProbeAsync(topic, queueId) ? null : $"{topic} takes no message");
        }

        var random = new Random(world.Plan.Seed);
        while (await producer.EndTransactionAsync(random))
        {
            // Until none is open.
        }

        var rounds = 0;
        await UntilAsync(Rule.NothingLost, async () =>
        {
            await producer.HeartbeatAsync();
            await ReceiveAllAsync();
            var owed = consumers.SelectMany(c => world.Model.Owed(c.Reader).Select(message => (c.Reader, Message: message))).ToList();
            if (owed.Count == 0) return null;
            // Long invisible times and timers.
            if (++rounds is 15 or 25) world.Cluster.Jump(TimeSpan.FromMinutes(rounds == 15 ? 11 : 120));
            return $"{owed[0].Reader} doesn't get {owed[0].Message}, and {owed.Count - 1} more deliveries are missing";
        });
        await UntilAsync(Rule.Recovers, () => Task.FromResult(world.Cluster.IsLevel ? null : "the nodes' logs differ"));
    }

    private async Task ReceiveAllAsync()
    {
        foreach (var consumer in consumers) await consumer.ReceiveAllAsync();
        world.Lite.Expire(world.Clock.Elapsed);
    }

    private void CheckDamageIsNamed()
    {
        foreach (var consumer in consumers)
        {
            foreach (var message in world.Model.LostToDamage(consumer.Reader))
            {
                var (from, to, _) = message.Damage!.Value;
                if (!world.History.HasNamed(from, to))
                    throw new ViolationException(Rule.DamageIsNamed, $"{consumer.Reader} never got {message}, and no log names {from}");
            }
        }
    }
}

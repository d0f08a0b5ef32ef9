using RocketAspire.Broker.Simulation.Cluster;
using RocketAspire.Broker.Simulation.Model;

namespace RocketAspire.Broker.Simulation;

/// <summary>Demands that a restarted broker or a new leader rebuilds the state that the running broker has made durable.</summary>
internal sealed class RebuildCheck(World world, Faults faults)
{
    private const int MostSeconds = 60;

    /// <summary>Stops the node that takes writes, or all nodes while the clock jumps, and compares the states before and after.</summary>
    public async Task RunAsync(TimeSpan? jump)
    {
        if (world.Cluster.IsTroubled || await SettledStateAsync() is not { } before || world.Cluster.Writer is not { } writer) return;
        var nodes = jump is null ? [writer] : world.Cluster.Nodes;
        world.History.Add($"{string.Join(' ', nodes)} restart, and must rebuild their state");
        world.Disturbances++;
        foreach (var node in nodes) await faults.EndAsync(node, Ending.Stop);
        if (jump is { } by) world.Jump(by);
        foreach (var node in nodes) await faults.StartAsync(node);
        // A node that returns without the end of its log, or with a damaged record, rebuilds less.
        if (await SettledStateAsync() is not { } after || faults.HasDamaged) return;
        var now = Math.Max(world.Clock.Now, world.Clock.Now - (long)(jump?.TotalMilliseconds ?? 0));
        List<string> Lasting(List<Fact> facts) => [.. facts.Where(fact => fact.Until > now).Select(static fact => fact.Text)];
        var (gone, added) = (Lasting(before), Lasting(after));
        added.RemoveAll(gone.Remove);
        if (gone.Count + added.Count > 0)
            throw new ViolationException(Rule.StateIsRebuilt, $"before: {string.Join("; ", gone)}; after: {string.Join("; ", added)}");
    }

    /// <summary>Null when the nodes don't agree in time.</summary>
    private async Task<List<Fact>?> SettledStateAsync()
    {
        for (var second = 0; second < MostSeconds; second++)
        {
            await world.Cluster.PassAsync(TimeSpan.FromSeconds(1));
            if (world.Cluster.Writer?.Broker is not { } broker || !broker.Replication.Writes.AcceptsWrites(out _)) continue;
            // The second round finds the pop state loaded, also when the first one found the queues behind the log.
            for (var round = 0; round < 2; round++) await world.Clock.WaitAsync(broker.Pending.DeliverDueAsync(), "a round of deliveries");
            if (world.Cluster is not { IsLevel: true, HasEqualTables: true }) continue;
            var facts = FactsOf(broker).ToList();
            if (world.Cluster.Writer?.Broker == broker && broker.Store.DispatchedOffset >= broker.Store.ConfirmOffset) return facts;
        }

        return null;
    }

    private IEnumerable<Fact> FactsOf(EmbeddedBroker broker)
    {
        foreach (var topic in Names.Topics) yield return new($"{topic} has {broker.Tables.Topics.Find(topic)?.ReadQueueNums} queues");
        foreach (var reader in world.Model.Subscriptions)
        {
            yield return new($"{reader} exists: {broker.Tables.Groups.Peek(reader.Group) is not null}");
            for (var queueId = 0; queueId < Names.Queues; queueId++)
            {
                var next = broker.Tables.ConsumerOffsets.Query(reader.Group, reader.Topic, queueId);
                if (reader.Reading == Reading.Pop) next = Math.Max(next, broker.Pending.NextPop(reader.Group, reader.Topic, queueId) ?? -1);
                yield return new($"{reader} continues queue {queueId} at {next}");
            }
        }

        // Only memory and a file of one node hold the messages in hand of ordered groups.
        foreach (var hidden in broker.Pending.Invisible.Where(static hidden => !hidden.IsOrdered))
            yield return new($"{hidden with { IsChanged = false }}", hidden.VisibleAtMs);
    }

    /// <param name="Until">Unix milliseconds at which time alone changes it.</param>
    private sealed record Fact(string Text, long Until = long.MaxValue);
}

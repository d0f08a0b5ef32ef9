using System.Collections.Concurrent;
using RocketAspire.Chaos.Cluster;
using RocketAspire.Chaos.Load;
using RocketAspire.Chaos.Report;
using RocketAspire.Local;
using RocketAspire.TestSupport.Processes;

namespace RocketAspire.Chaos.Faults;

/// <summary>
/// Damages the stores of nodes. A group survives the loss of one node's disk, so no other disk of the group is damaged before
/// that node has caught up. Kills and partitions continue meanwhile, except while a DLedger node has lost the end of its log: the
/// node doesn't notice the loss, and two such nodes could elect a leader that lacks acknowledged messages.
/// </summary>
/// <remarks>With 2m-2s-async, a master loses its disk only when its slave has all acknowledged messages.</remarks>
internal sealed class StoreFaults(
    ProcessCluster cluster, ClusterProbe probe, RunLoad load, Turns turns, bool loseNothingUnsynced, Timeline timeline)
{
    private static readonly TimeSpan BusyLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AloneLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<string, NodeProcess> _damaged = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _wipedMasters = new(StringComparer.Ordinal);

    /// <summary>False once a master's log was wiped. Consumers may have read unacknowledged messages from it.</summary>
    public bool ReadsArePermanent(string group) => !_wipedMasters.ContainsKey(group);

    public async Task RunAsync(FaultEvent fault, CancellationToken healNow)
    {
        var random = new Random(fault.Choice);
        var group = cluster.Groups[fault.Group % cluster.Groups.Length];
        var target = Target(fault.Kind, group, random);
        if (!_damaged.TryAdd(group, target))
        {
            LeaveOut(fault, $"{_damaged.GetValueOrDefault(group)?.Name} of {group} has a damaged disk already");
            return;
        }

        if (!target.Node.HasElectedMaster || fault.Kind is not (FaultKind.TruncateLog or FaultKind.FlipTail))
        {
            await DamageAndRepairAsync(fault, target, random, healNow).ConfigureAwait(false);
        }
        else
        {
            using var alone = await turns.TryTakeAloneAsync(AloneLimit).ConfigureAwait(false);
            if (alone is not null && await AllAreLevelAsync(group, healNow).ConfigureAwait(false))
                await DamageAndRepairAsync(fault, target, random, healNow).ConfigureAwait(false);
            else
                LeaveOut(fault, $"{group} isn't whole");
        }

        _damaged.TryRemove(group, out _);
    }

    /// <summary>
    /// Any node of a group of equals. With masters and slaves a slave, whose log is compared with its master's at each
    /// meeting; a master that lost the end of its log while its machine ran on can't know it.
    /// </summary>
    private NodeProcess Target(FaultKind kind, string group, Random random)
    {
        var leader = probe.LeaderOf(group);
        var nodes = cluster
            .BrokersOf(group)
            .Where(b => b != leader || b.Node.HasElectedMaster || kind is FaultKind.Wipe or FaultKind.FlipState)
            .ToList();
        return nodes[random.Next(nodes.Count)];
    }

    private async Task<bool> AllAreLevelAsync(string group, CancellationToken healNow)
    {
        foreach (var broker in cluster.BrokersOf(group))
            if (!await probe.CatchesUpAsync(broker, AloneLimit, healNow).ConfigureAwait(false)) return false;
        return true;
    }

    private async Task DamageAndRepairAsync(FaultEvent fault, NodeProcess target, Random random, CancellationToken healNow)
    {
        if (await TryDamageAsync(fault, target, random, healNow).ConfigureAwait(false) is not { } damage) return;
        await RepairAsync(target, damage.Place, healNow).ConfigureAwait(false);
    }

    private async Task<Damaged?> TryDamageAsync(FaultEvent fault, NodeProcess target, Random random, CancellationToken healNow)
    {
        var isMaster = target == probe.LeaderOf(target.Group) && !target.Node.HasElectedMaster;
        // Everything that the other nodes lack must be unacknowledged, or wait until they have it.
        using var hold =
            isMaster && fault.Kind == FaultKind.Wipe && loseNothingUnsynced
                ? await load.HoldAsync(target.Group).ConfigureAwait(false)
                : null;
        if (hold is not null && !await AllAreLevelAsync(target.Group, healNow).ConfigureAwait(false))
        {
            LeaveOut(fault, $"the other nodes don't have all that {target.Name} acknowledged");
            return null;
        }

        using var lease = await Lease.TryTakeAsync([target], BusyLimit).ConfigureAwait(false);
        if (lease is null)
        {
            LeaveOut(fault, $"{target.Name} is in another fault's hands");
            return null;
        }

        target.Kill();
        var damage = Damage(fault.Kind, target.Store, random);
        if (damage.What is null)
        {
            damage = damage with { Place = null };
            LeaveOut(fault, $"{target.Name} was killed, but its store has nothing to damage");
        }
        else
        {
            timeline.Say($"{FaultKinds.NameOf(fault.Kind)}: {target.Name}: {damage.What}");
        }

        if (isMaster && fault.Kind == FaultKind.Wipe) OnMasterWiped(target.Group);
        await Task.Delay(fault.Hold, healNow).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        target.Start();
        timeline.Say($"  started {target.Name}");
        return damage;
    }

    private static Damaged Damage(FaultKind kind, string store, Random random) => kind switch
    {
        FaultKind.Wipe => Wipe(store),
        FaultKind.TruncateLog => new(StoreDamage.Truncate(store, random)),
        FaultKind.FlipTail => new(StoreDamage.FlipTail(store, random, out var place), place),
        FaultKind.FlipMiddle => new(StoreDamage.FlipMiddle(store, random, out var place), place),
        FaultKind.FlipIndex => new(StoreDamage.FlipAny(StoreDamage.QueueAndIndexFiles(store), random)),
        _ => new(StoreDamage.FlipAny(StoreDamage.StateFiles(store), random)),
    };

    private static Damaged Wipe(string store)
    {
        StoreDamage.Wipe(store);
        return new("its store is gone");
    }

    private void OnMasterWiped(string group)
    {
        _wipedMasters[group] = true;
        foreach (var consumer in load.Consumers.Where(c => c.Queue.Group == group)) consumer.OnLogWiped();
    }

    /// <summary>
    /// Waits until the node has caught up and its damaged byte is restored. If this fails although no other fault hits the group,
    /// the store is emptied, as an operator would do. For a DLedger node the run then reports a failure.
    /// </summary>
    private async Task RepairAsync(NodeProcess target, (string File, long At)? damaged, CancellationToken healNow)
    {
        if (await IsWholeAsync(target, damaged, healNow).ConfigureAwait(false)) return;
        using var lease = await TakeGroupAsync(target.Group).ConfigureAwait(false);
        if (await IsWholeAsync(target, damaged, CancellationToken.None).ConfigureAwait(false)) return;
        var caughtUp = await probe.CatchesUpAsync(target, TimeSpan.Zero, CancellationToken.None).ConfigureAwait(false);
        var text = $"{target.Name} {(caughtUp ? "did not mend the damage" : "did not catch up")}";
        if (target.Node.HasElectedMaster) timeline.Failures.Enqueue($"{text} within {CatchUpLimit.TotalSeconds:0} s");
        timeline.Say($"  {text}: its store is emptied by hand");
        target.Kill();
        StoreDamage.Wipe(target.Store);
        target.Start();
        if (!await probe.CatchesUpAsync(target, CatchUpLimit, CancellationToken.None).ConfigureAwait(false))
            timeline.Say($"  {target.Name} did not catch up after that either");
    }

    private async Task<bool> IsWholeAsync(NodeProcess target, (string File, long At)? damaged, CancellationToken healNow)
    {
        if (!await probe.CatchesUpAsync(target, CatchUpLimit, healNow).ConfigureAwait(false)) return false;
        timeline.Say($"  {target.Name} has caught up");
        if (damaged is not { } place) return true;
        var others = cluster.BrokersOf(target.Group).Where(b => b != target).ToList();
        var isMended = await Wait.UntilAsync(
                () => Task.FromResult(others.TrueForAll(b => StoreDamage.IsSame(target.Store, b.Store, place))),
                CatchUpLimit,
                Between,
                healNow
            )
            .ConfigureAwait(false);
        if (isMended) timeline.Say($"  {target.Name} has the byte again that was damaged");
        return isMended;
    }

    private async Task<Lease> TakeGroupAsync(string group)
    {
        var nodes = cluster.BrokersOf(group).ToList();
        while (true)
        {
            // Every other fault ends by itself, or when all are taken back.
            if (await Lease.TryTakeAsync(nodes, BusyLimit).ConfigureAwait(false) is { } lease) return lease;
        }
    }

    private void LeaveOut(FaultEvent fault, string why) => timeline.LeaveOut(FaultKinds.NameOf(fault.Kind), why);

    /// <param name="What">In words; null when there was nothing to damage.</param>
    /// <param name="Place">A byte of the log that another node has as it was.</param>
    private sealed record Damaged(string? What, (string File, long At)? Place = null);
}

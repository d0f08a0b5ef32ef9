using RocketAspire.Broker.Simulation.Clients;
using RocketAspire.Broker.Simulation.Cluster;
using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Broker.Simulation.Plans;
using RocketAspire.Faults;

namespace RocketAspire.Broker.Simulation;

/// <summary>Breaks nodes and their disks, and tells the model what each fault excuses.</summary>
/// <remarks>
/// A plan damages one disk of a group, and only while all nodes have the same log. It spares the last record after a kill. The wall clock
/// jumps forward and back by seconds or days, also while all nodes are stopped.
/// </remarks>
internal sealed class Faults(World world, PopConsumer lite)
{
    private const int MostDamages = 2;

    // Each of them may be a volume of its own; the empty name stands for one volume with all files.
    private static readonly string[] Volumes = ["", "", "commitlog", "consumequeue", "index", "config", "store"];

    private int _damages;
    private SimNode? _damaged;
    private bool _hasSlaveLostPower;

    /// <summary>Sends messages and lets all groups finish them.</summary>
    public Func<Random, Task> WorkAsync { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Whether a node has lost bytes of its files, or all of them.</summary>
    public bool HasDamaged => _damages > 0;

    private SimCluster Cluster => world.Cluster;

    public async Task RunAsync(StepKind kind, Random random)
    {
        // Most faults hit the node that takes writes.
        var (anyNode, hitsWriter) = (Cluster.Nodes[random.Next(Cluster.Nodes.Count)], random.Next(2) == 0);
        var node = hitsWriter ? Cluster.Writer ?? anyNode : anyNode;
        if (kind == StepKind.Heal)
        {
            await HealAsync();
            return;
        }

        world.Disturbances++;
        if (kind is not (StepKind.Damage or StepKind.LoseDisk or StepKind.StartOnFullDisk)) world.History.Add($"{kind} {node}");
        switch (kind)
        {
            case StepKind.Restart or StepKind.Kill or StepKind.LosePower:
                await EndAsync(node, kind == StepKind.Restart ? Ending.Stop : kind == StepKind.Kill ? Ending.Kill : Ending.PowerLoss);
                await StartAsync(node);
                break;
            case StepKind.StopNode:
                await EndAsync(node, random.Next(2) == 0 ? Ending.Stop : Ending.Kill);
                break;
            case StepKind.LosePowerSoon:
                node.Device.PowerOffAt = node.Device.Operations + random.Next(1, 40);
                break;
            case StepKind.LosePowerAtStart:
                await EndAsync(node, (Ending)random.Next(3));
                node.Device.PowerOffAt = node.Device.Operations + random.Next(1, 40);
                await StartAsync(node);
                break;
            case StepKind.Isolate:
                node.Network.Change(FaultyNetwork.AllPeers, static faults => faults with { IsRefused = true });
                break;
            case StepKind.FillDisk:
                Fill(node, random);
                break;
            case StepKind.StartOnFullDisk:
                await StartOnFullDiskAsync(node);
                break;
            case StepKind.Damage:
                await DamageAsync(node, random);
                break;
            default:
                await LoseDiskAsync(node, random);
                break;
        }
    }

    /// <summary>Call around each step: a machine whose power has failed starts again, and a lasting fault excuses duplicates.</summary>
    public async Task FollowAsync()
    {
        if (Cluster.Nodes.Any(static node => node.Device.IsFullFor is not null || node.Device.PowerOffAt > 0))
            world.Model.ProgressForgotten(keepsLog: false);
        foreach (var node in Cluster.Nodes.Where(static node => node.Device.IsOff))
        {
            world.History.Add($"the power of {node} has failed");
            await EndAsync(node, Ending.PowerLoss);
            await StartAsync(node);
        }
    }

    /// <summary>Ends all faults. It restarts no node that runs.</summary>
    public async Task HealAsync()
    {
        await FollowAsync();
        if (!Cluster.IsTroubled) return;
        world.History.Add("all faults end");
        foreach (var node in Cluster.Nodes)
        {
            node.Device.IsFullFor = null;
            node.Network.Heal();
            if (!node.Device.KeepPower()) await EndAsync(node, Ending.PowerLoss);
            if (node.Broker is null) await StartAsync(node);
        }
    }

    public async Task EndAsync(SimNode node, Ending ending)
    {
        // Without room or power, an orderly stop can't save progress either.
        var isClean = ending == Ending.Stop && node.Device is { IsFullFor: null, PowerOffAt: 0 };
        var isWriter = world.Plan.Topology != Topology.Slave || node == Cluster.Nodes[0];
        var wasOff = node.Device.IsOff;
        await node.EndAsync(wasOff ? Ending.PowerLoss : ending);
        if (!node.Device.KeepPower()) await node.EndAsync(ending = Ending.PowerLoss);
        var losesUnsynced = (wasOff || ending == Ending.PowerLoss) && !world.Plan.HasSyncFlush;
        _hasSlaveLostPower |= losesUnsynced && !isWriter;
        if (!isWriter) return;
        if (losesUnsynced) NoteCut();
        lite.LoseReceipts();
        world.Lite.Expire(world.Clock.Elapsed);
        world.Lite.IndexLost();
        if (!isClean) world.Model.ProgressForgotten(keepsLog: ending == Ending.Kill && node.Device.IsFullFor is null);
    }

    public async Task StartAsync(SimNode node)
    {
        if (await node.StartAsync() is { } reason && node.Device is { IsFullFor: null, IsOff: false })
            throw new ViolationException(Rule.Recovers, $"{node} doesn't start: {reason}");
    }

    private void NoteCut()
    {
        var hasWholeSlave = world.Plan.Topology == Topology.Slave && !_hasSlaveLostPower && !HasDamaged;
        world.Model.LogCut(keepsAcknowledged: hasWholeSlave);
        // A broker tells the receipt of a lost message by its time, and no machine starts within a millisecond.
        world.Clock.Advance(TimeSpan.FromMilliseconds(1));
    }

    private void Fill(SimNode node, Random random)
    {
        var (volume, percent) = (Volumes[random.Next(Volumes.Length)], random.Next(2) == 0 ? 100 : 30);
        // The nodes of a group store the same, so their disks often fill together.
        foreach (var full in random.Next(2) == 0 ? Cluster.Nodes : [node])
        {
            var writes = new Random(random.Next());
            world.History.Add($"{percent} % of the writes of {full} to /{volume} find no room");
            full.Device.IsFullFor = path => (volume.Length == 0 || FileDamage.FolderOf(path) == volume) && writes.Next(100) < percent;
        }
    }

    /// <summary>A broker must start on a full disk, because only a running one deletes old files.</summary>
    private async Task StartOnFullDiskAsync(SimNode node)
    {
        if (Cluster.IsTroubled || _damages > 0) return;
        world.History.Add($"{node} stops, and starts on a full disk");
        await EndAsync(node, Ending.Stop);
        node.Device.IsFullFor = static _ => true;
        if (await node.StartAsync() is { } reason)
            throw new ViolationException(Rule.Recovers, $"{node} doesn't start on a full disk: {reason}");
    }

    private async Task DamageAsync(SimNode node, Random random)
    {
        // A group promises to survive the damage of one disk.
        node = _damaged ??= node;
        // After a power loss with ASYNC_FLUSH, a flipped bit in the offset of a queue's first record keeps the store from opening.
        if (world.Model.Cuts > 0 || _hasSlaveLostPower) return;
        if (Cluster.IsTroubled || _damages >= MostDamages || !await IsLevelAsync()) return;
        _damages++;
        var ending = random.Next(2) == 0 ? Ending.Stop : Ending.Kill;
        world.History.Add($"{ending} {node}");
        await EndAsync(node, ending);
        if (FileDamage.Inflict(node.Device, ending == Ending.Kill, random) is { } damage)
        {
            world.History.Add(damage.Description);
            world.Model.ProgressForgotten(keepsLog: false);
            foreach (var record in damage.Records)
            {
                if (record.MessageId is { } id) world.Model.Messages[id].Damage = (record.From, record.To, record.IsBodyHit);
                else world.Model.BansForgotten();
            }
        }

        await StartAsync(node);
    }

    /// <summary>Gives the nodes some time to copy all from each other: only that is promised to survive the loss of bytes.</summary>
    private async Task<bool> IsLevelAsync()
    {
        for (var second = 0; second < 15; second++)
        {
            if (Cluster is { IsLevel: true, HasEqualTables: true, Writer: not null }) return true;
            await Cluster.PassAsync(TimeSpan.FromSeconds(1));
        }

        return false;
    }

    /// <summary>Once. A DLedger group needs all nodes level for it, and a master's slave may lag.</summary>
    private async Task LoseDiskAsync(SimNode node, Random random)
    {
        if (Cluster.IsTroubled || _damages > 0) return;
        if (!await IsLevelAsync()) return;
        var isMaster = world.Plan.Topology == Topology.Slave && node == Cluster.Nodes[0];
        var slave = isMaster && !MayCopyMessages() ? Cluster.Nodes[1] : null;
        if (slave is not null) await LagAsync(slave, random);
        world.History.Add($"{node} gets an empty disk");
        await EndAsync(node, Ending.PowerLoss);
        if (slave is not null)
        {
            NoteCut();
            slave.Device.IsFullFor = null;
        }

        _damages = MostDamages;
        node.ReplaceDisk();
        await StartAsync(node);
    }

    /// <summary>
    /// Whether the master may copy a delayed, half or popped message. A slave can get that progress without the copy, and the message is
    /// then lost with the master's disk: a limit that docs/architecture/replication.md names.
    /// </summary>
    private bool MayCopyMessages()
    {
        var model = world.Model;
        var hasOpenTransaction = model.Messages.Any(message => message.Kind == SendKind.Transactional && !world.Decisions.Has(message));
        return hasOpenTransaction || model.Subscriptions.Any(reader => model.Owed(reader).Any(message => Waits(reader, message)));

        static bool Waits(Subscription reader, SentMessage message) =>
            message.HasLevel
            || message.Kind == SendKind.Transactional
            || (reader.Reading == Reading.Pop && (reader.HasLostAnswer || reader[message].WasDelivered));
    }

    /// <summary>The slave's log stands still, while its offsets follow the groups.</summary>
    private async Task LagAsync(SimNode slave, Random random)
    {
        world.History.Add($"the log of {slave} finds no room");
        slave.Device.IsFullFor = static path => FileDamage.FolderOf(path) == "commitlog";
        await WorkAsync(random);
        for (var tick = 0; tick < 20 && !Cluster.HasEqualTables; tick++) await Cluster.PassAsync(TimeSpan.FromMilliseconds(200));
    }
}

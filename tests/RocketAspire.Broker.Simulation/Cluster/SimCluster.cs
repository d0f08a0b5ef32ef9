using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Broker.Simulation.Plans;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Simulation.Cluster;

/// <summary>The nodes of one broker name, and the way to the one that takes writes.</summary>
internal sealed class SimCluster
{
    private static readonly TimeSpan NoTimeout = TimeSpan.FromMinutes(5);

    private readonly SimClock _clock;
    private readonly History _history;
    private readonly Lock _gate = new();
    private int _term;

    // The term of a leader that has answered after a later term began, until its successor is asked.
    private int? _outdatedTerm;

    public SimCluster(Plan plan, SimClock clock, History history, IRequestProcessor producer)
    {
        (_clock, _history) = (clock, history);
        var count = plan.Topology switch { Topology.Alone => 1, Topology.Slave => 2, _ => 3 };
        List<int> ports = [.. Enumerable.Range(0, count).Select(static _ => FreePorts.Next())];
        Nodes = [.. ports.Select((_, i) => new SimNode($"n{i}", NodeSettings.Of(plan, i, ports), plan.Seed + i, clock, history, producer))];
    }

    /// <summary>A DLedger group has held an election. A busy machine can cause one too.</summary>
    public event Action? Elected;

    /// <summary>A node has answered a request, and the caller doesn't have the answer yet.</summary>
    public event Action<EmbeddedBroker>? Answered;

    public IReadOnlyList<SimNode> Nodes { get; }

    public IEnumerable<EmbeddedBroker> Running => Nodes.Select(static node => node.Broker).OfType<EmbeddedBroker>();

    /// <summary>The master, or the leader of the highest term; null when none runs.</summary>
    public SimNode? Writer => Nodes
        .Where(static node => node.Broker?.Replication.Role is ReplicationRole.Master or ReplicationRole.Leader)
        .MaxBy(static node => node.Broker!.RaftStatus?.Term ?? 0);

    /// <summary>Whether a fault lasts: a node is down or cut off, or a disk is full or about to lose power.</summary>
    public bool IsTroubled => Nodes.Any(static node =>
        node.Broker is null || node.Device.IsFullFor is not null || node.Device.PowerOffAt > 0 || node.Network.Rules.Count > 0);

    /// <summary>A write that has failed because the power is gone may have reached the disk.</summary>
    public bool HasLostPower => Nodes.Any(static node => node.Device.IsOff);

    public bool IsLevel =>
        Nodes.All(static node => node.Broker is not null)
        && Running.Select(static broker => broker.Store.MaxPhysicalOffset).Distinct().Count() == 1;

    /// <summary>Whether the nodes that run have the same topics, groups and offsets.</summary>
    public bool HasEqualTables =>
        Running.Select(static broker => string.Concat(broker.Tables.All.Select(static table => Convert.ToHexString(table.ToJson()))))
            .Distinct().Count() == 1;

    /// <summary>Asks the writer. Null when there is none, or when its answer was lost.</summary>
    public Task<RemotingCommand?> CallAsync(int code, ExtFields? fields, byte[]? body = null) =>
        CallAsync(static node => node.Client, code, fields, body);

    /// <summary>Asks the writer over the operator's connection.</summary>
    public Task<RemotingCommand?> AdministerAsync(int code, ExtFields? fields, byte[]? body = null) =>
        CallAsync(static node => node.Admin, code, fields, body);

    private async Task<RemotingCommand?> CallAsync(Func<SimNode, RemotingClient?> clientOf, int code, ExtFields? fields, byte[]? body)
    {
        if (Writer is not { } node || clientOf(node) is not { } client) return null;
        var term = node.Broker?.RaftStatus?.Term ?? 0;
        NoteSuccessor(node, term);
        var request = RemotingCommand.CreateRequest(code, fields, body);
        var call = client.InvokeAsync(node.Address, request, NoTimeout, CancellationToken.None).AsTask();
        try
        {
            await _clock.WaitAsync(call, $"request {code} to {node}");
            if (node is { Broker: { } broker, Device.IsOff: false }) Answered?.Invoke(broker);
            return await call;
        }
        catch (Exception e) when (e is RemotingConnectException or RemotingSendException)
        {
            return null;
        }
        finally
        {
            NoteElection();
            lock (_gate) _outdatedTerm = term < _term ? term : _outdatedTerm;
        }
    }

    /// <summary>Lets time pass in ticks, between which the nodes' threads can work.</summary>
    public async Task PassAsync(TimeSpan time)
    {
        var tick = Nodes.Count == 1 ? SimClock.Tick * 4 : SimClock.Tick * 2;
        for (; time > TimeSpan.Zero; time -= tick)
        {
            _clock.Advance(time < tick ? time : tick);
            await Task.Delay(1);
        }

        NoteElection();
    }

    /// <summary>Sets the wall clock, also for times that would take too many ticks.</summary>
    public void Jump(TimeSpan time)
    {
        _clock.Jump(time);
        foreach (var broker in Running) broker.OnClockJumped();
    }

    /// <summary>A node whose own check fails has found a defect too.</summary>
    public async Task CheckNodesAsync()
    {
        foreach (var node in Nodes)
        {
            if (node is { Broker.Failed.IsCompleted: true, Device.IsOff: false })
                throw new ViolationException(Rule.Recovers, $"{node} has stopped itself: {await node.Broker.Failed}");
        }
    }

    public override string ToString() => string.Join("; ", Nodes.Select(static node => node.Broker is { } broker
        ? $"{node}: {broker.Replication.Role}, log {broker.Store.MinPhysicalOffset} to {broker.Store.MaxPhysicalOffset}, queues up to "
            + $"{broker.Store.DispatchedOffset} {broker.RaftStatus?.Reason}{broker.StoreProblem}"
        : $"{node}: down"));

    /// <summary>A term begins before its leader is elected. The progress that the old leader takes meanwhile is lost too.</summary>
    private void NoteSuccessor(SimNode node, int term)
    {
        lock (_gate)
        {
            if (_outdatedTerm is not { } outdated || term <= outdated) return;
            _outdatedTerm = null;
            _history.Add($"{node} replaces the leader of term {outdated}, which has answered during the election");
            Elected?.Invoke();
        }
    }

    private void NoteElection()
    {
        lock (_gate)
        {
            var term = Running.Select(static broker => broker.RaftStatus?.Term ?? 0).DefaultIfEmpty().Max();
            if (term <= _term) return;
            _term = term;
            _history.Add($"term {term}");
            Elected?.Invoke();
        }
    }
}

using RocketAspire.Broker.Simulation.Clients;
using RocketAspire.Broker.Simulation.Cluster;
using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Broker.Simulation.Plans;

namespace RocketAspire.Broker.Simulation;

/// <summary>What all actors of an episode share.</summary>
internal sealed class World
{
    public World(Plan plan, bool isDetailed, TimeSpan waitLimit)
    {
        (Plan, WaitLimit) = (plan, waitLimit);
        History = new History(Clock, isDetailed);
        Cluster = new SimCluster(plan, Clock, History, Decisions);
        Model = new BrokerModel(() => Clock.Now, IsDeleted);
        Lite = new LiteLifetimes(Model, plan.HasLiteExpiry);
        Cluster.Elected += () =>
        {
            Model.ProgressForgotten(keepsLog: true);
            Disturbances++;
        };
        Cluster.Answered += FindLostMessages;
    }

    public Plan Plan { get; }

    /// <summary>Real time after which something that must happen counts as missing.</summary>
    public TimeSpan WaitLimit { get; }

    public SimClock Clock { get; } = new();

    public TransactionDecisions Decisions { get; } = new();

    public History History { get; }

    public SimCluster Cluster { get; }

    public BrokerModel Model { get; }

    public LiteLifetimes Lite { get; }

    /// <summary>Faults and elections so far. Without any, the broker must answer promptly and exactly.</summary>
    public int Disturbances { get; set; }

    /// <summary>Topics that exist, with their groups, as far as the operator knows.</summary>
    public HashSet<string> ReadyTopics { get; } = [];

    public Dictionary<string, int> Queues { get; } = Names.Topics.ToDictionary(static topic => topic, static _ => Names.Queues);

    /// <summary>Sets the wall clock of all nodes and clients, forward or back.</summary>
    public void Jump(TimeSpan by)
    {
        History.Add($"the clock jumps by {by.TotalSeconds} s");
        if (by < TimeSpan.Zero) Model.ClockGoesBack();
        Cluster.Jump(by);
        Lite.Expire(Clock.Elapsed);
        if (by < TimeSpan.Zero) Lite.ClockWentBack(Clock.Now);
    }

    private void FindLostMessages(EmbeddedBroker broker)
    {
        if (!broker.Replication.Writes.AcceptsWrites(out _)) return;
        lock (Model)
        {
            var lost = Model.LogReopened(IsInLog);
            if (lost.Count > 0) History.Add($"the log has lost {string.Join(' ', lost)}");
        }

        bool IsInLog(SentMessage message) =>
            broker.Store.ReadRecord(message.Position) is { } record && SentMessage.IdOf(record.Body.Span) == message.Id;
    }

    private bool IsDeleted(SentMessage message) =>
        Plan.HasRetention
        && Clock.Elapsed - message.SentAt >= NodeSettings.Retention.TotalMilliseconds
        && Cluster.Running.Any(broker => broker.Store.MinPhysicalOffset > message.Position);
}

namespace RocketAspire.Broker.Simulation.Plans;

/// <summary>The settings and steps of one episode, which a seed determines.</summary>
internal sealed record Plan(Topology Topology, int Seed, IReadOnlyList<Step> Steps)
{
    private const int Length = 120;

    /// <summary>Whether the broker deletes log files after ten minutes.</summary>
    public bool HasRetention { get; init; }

    /// <summary>Whether lite topics expire one minute after their last message.</summary>
    public bool HasLiteExpiry { get; init; }

    /// <summary>Whether answers wait for the disk. Otherwise a power loss may destroy acknowledged messages.</summary>
    public bool HasSyncFlush { get; init; }

    /// <summary>Whether nearly all sends go to the first topic, so that its queues fill several files and the others grow old.</summary>
    public bool HasOneTopic { get; init; }

    /// <summary>
    /// Each plan uses only some kinds of steps. With all kinds, a fault would soon excuse every duplicate, and no state would grow old.
    /// </summary>
    public static Plan Of(Topology topology, int seed)
    {
        var random = new Random(seed);
        var hasSyncFlush = topology == Topology.DLedger || random.Next(4) > 0;
        var kinds = new List<StepKind>();
        foreach (var kind in Enum.GetValues<StepKind>().Where(kind => Suits(kind, topology)))
        {
            var (percent, weight) = OddsOf(kind);
            if (random.Next(100) < percent) kinds.AddRange(Enumerable.Repeat(kind, weight * random.Next(1, 4)));
        }

        var steps = Enumerable.Range(0, Length).Select(_ => new Step(kinds[random.Next(kinds.Count)], random.Next()));
        return new Plan(topology, seed, [.. steps])
        {
            HasSyncFlush = hasSyncFlush,
            HasRetention = random.Next(2) == 0,
            HasLiteExpiry = random.Next(2) == 0,
            HasOneTopic = random.Next(3) == 0,
        };
    }

    public override string ToString() =>
        $"{Topology}, seed {Seed}, {(HasSyncFlush ? "SYNC_FLUSH" : "ASYNC_FLUSH")}"
        + (HasRetention ? ", retention" : "") + (HasLiteExpiry ? ", lite topics expire" : "");

    private static bool Suits(StepKind kind, Topology topology) =>
        topology != Topology.Alone || kind is not (StepKind.StopNode or StepKind.Isolate or StepKind.LoseDisk);

    /// <summary>The share of plans that use the kind, and its weight among their steps.</summary>
    private static (int Percent, int Weight) OddsOf(StepKind kind) => kind switch
    {
        StepKind.Send or StepKind.Wait => (100, 6),
        StepKind.Heal => (100, 2),
        StepKind.Receive or StepKind.Acknowledge or StepKind.ReceiveAll => (80, 6),
        StepKind.SendLarge or StepKind.SendBatch or StepKind.SendLite or StepKind.SendTimed or StepKind.SendHalf => (50, 4),
        StepKind.Recall or StepKind.EndTransaction or StepKind.ChangeInvisibleTime or StepKind.WaitLong => (60, 2),
        StepKind.ReceiveConcurrently or StepKind.SubscribeLite => (40, 2),
        StepKind.UseStale => (50, 3),
        StepKind.Reset or StepKind.RecreateTopic or StepKind.ContradictTransaction => (40, 1),
        StepKind.RecreateGroup or StepKind.Resize or StepKind.JumpClock => (30, 1),
        StepKind.Restart or StepKind.Rebuild or StepKind.Kill or StepKind.FillDisk => (40, 1),
        _ => (20, 1),
    };
}

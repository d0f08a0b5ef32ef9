using System.Security.Cryptography;

namespace RocketAspire.Broker.Simulation.Groups;

internal enum GroupMode
{
    Plain,
    Ordered,
    Broadcast,
}

/// <summary>The settings and steps of one episode of a consumer group, which a seed determines.</summary>
/// <remarks>
/// A seed chooses the kind of consumer, the topology, a filter and an aged topic, and then power cuts with ASYNC_FLUSH, promotions of
/// lagging slaves, outages and changes of members. Only one master is down at a time.
/// </remarks>
internal sealed record GroupPlan
{
    public required int Seed { get; init; }

    public required GroupMode Mode { get; init; }

    /// <summary>Null: the engine behaves like no release of Apache.</summary>
    public required string? BehaveLike { get; init; }

    public required IReadOnlyList<string> Brokers { get; init; }

    public required bool HasSlaves { get; init; }

    /// <summary>Whether the first message of each queue is deleted, as in any topic that is older than its retention.</summary>
    public required bool IsAged { get; init; }

    public required bool HasFilter { get; init; }

    /// <summary>A longer interval makes a power cut take a longer tail.</summary>
    public required int LogFlushMs { get; init; }

    /// <summary>A long interval makes a crash lose offsets, and a short one keeps offsets that lie beyond the log.</summary>
    public required int OffsetFlushMs { get; init; }

    public IReadOnlyList<GroupStep> Steps { get; init; } = [];

    public static GroupPlan Of(int seed)
    {
        // Without the hash, neighboring seeds would make alike choices.
        var random = new Random(BitConverter.ToInt32(SHA256.HashData(BitConverter.GetBytes(seed))));
        var plan = new GroupPlan
        {
            Seed = seed,
            Mode = OneOf(GroupMode.Plain, GroupMode.Plain, GroupMode.Ordered, GroupMode.Broadcast),
            BehaveLike = OneOf(null, null, "4.9", "5.3", "5.5"),
            Brokers = OneOf<string[]>(["broker-a"], ["broker-a", "broker-b"]),
            HasSlaves = OneOf(true, false),
            IsAged = OneOf(true, true, false),
            HasFilter = OneOf(true, false, false, false),
            LogFlushMs = OneOf(500, 1500, 3000),
            OffsetFlushMs = OneOf(100, 1000, 5000),
        };
        return plan with { Steps = new GroupScript(plan, random).Write() };

        T OneOf<T>(params T[] choices) => choices[random.Next(choices.Length)];
    }

    public override string ToString() =>
        $"seed {Seed}, {Mode}, like {BehaveLike ?? "no release"}, {Brokers.Count}m-{(HasSlaves ? Brokers.Count : 0)}s"
        + (IsAged ? ", aged" : "") + (HasFilter ? ", filter" : "") + $", log flush {LogFlushMs} ms, offset flush {OffsetFlushMs} ms";
}

using RocketAspire.Console.Cluster;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>A replica counts when it keeps up, not when it answers.</summary>
public sealed class ReplicaMarksTests
{
    private readonly ManualTimeProvider _time = new();
    private readonly ReplicaMarks _marks;

    public ReplicaMarksTests() => _marks = new(_time);

    [Fact]
    public void A_replica_that_is_always_one_poll_behind_keeps_up()
    {
        for (var end = 100; end < 10_000; end += 100) Assert.Equal("up", Poll(Node(0, end), Node(1, end - 100)));
    }

    [Fact]
    public void A_replica_that_copies_too_slowly_is_degraded_until_it_has_caught_up()
    {
        var conditions = Enumerable.Range(1, 6).Select(poll => Poll(Node(0, 100 * poll), Node(1, poll))).ToList();

        Assert.Equal(["up", "up", "up", "degraded", "degraded", "degraded"], conditions);
        Assert.Equal("up", Poll(Node(0, 600), Node(1, 600)));
    }

    [Fact]
    public void A_replica_needn_t_have_what_its_master_has_lost()
    {
        Poll(Node(0, 900), Node(1, 500));

        for (var poll = 0; poll < 5; poll++) Assert.Equal("up", Poll(Node(0, 500), Node(1, 500)));
    }

    [Fact]
    public void A_full_disk_of_a_replica_degrades_the_cluster_and_that_of_a_master_stops_it()
    {
        var full = new Dictionary<string, string> { ["storeProblem"] = "the broker's disk is full" };

        Assert.Equal("degraded", Poll(Node(0, 1), Node(1, 1) with { Runtime = full }));
        Assert.Equal("stores nothing", Poll(Node(0, 1) with { Runtime = full }, Node(1, 1)));
    }

    private static BrokerState Node(int id, int logEnd) => new()
    {
        Cluster = "cluster",
        Group = "broker-a",
        Id = id,
        Address = $"127.0.0.1:{10911 + id}",
        Runtime = new Dictionary<string, string> { ["commitLogMaxOffset"] = $"{logEnd}" },
    };

    private string Poll(params BrokerState[] nodes)
    {
        _time.Advance(TimeSpan.FromSeconds(2));
        var group = _marks.AddTo(new("cluster", "broker-a", nodes), ClusterSnapshot.Empty, _time.GetTimestamp());
        return ClusterCondition.Of(new() { At = _time.GetUtcNow(), Groups = [group] }).Text;
    }
}

using RocketAspire.Console.Cluster;
using RocketAspire.Operations.Lag;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The lists of groups and topics show their state, and show what is unknown as unknown.</summary>
public sealed class ListTests
{
    [Fact]
    public void A_cluster_whose_controllers_have_no_leader_is_not_green()
    {
        BrokerState master = new() { Cluster = "c", Group = "broker-a", Id = 0, Address = "127.0.0.1:10911" };
        var now = new ClusterSnapshot { At = DateTimeOffset.UnixEpoch, Groups = [new("c", "broker-a", [master])] };

        Assert.True(ClusterCondition.Of(now with { Controllers = [new("127.0.0.1:9878", IsLeader: true, null)] }).IsGood);
        Assert.Equal("degraded", ClusterCondition.Of(now with { Controllers = [new("127.0.0.1:9878", IsLeader: false, null)] }).Text);
    }

    [Fact]
    public async Task Turns_keep_their_limit_of_requests_and_reach_every_name()
    {
        var time = new ManualTimeProvider();
        var turns = new RequestTurns(requestsPerSecond: 10, time);
        var names = Enumerable.Range(0, 1000).Select(static i => ($"group-{i}", i < 50 ? RequestTurns.Often : RequestTurns.Seldom))
            .ToList();
        var read = new List<string>();

        for (var seconds = 0; seconds < 600; seconds += 6)
        {
            await turns.RunAsync(names, name =>
            {
                read.Add(name);
                return Task.FromResult(2);
            });
            time.Advance(TimeSpan.FromSeconds(6));
        }

        Assert.InRange(read.Count * 2, 5000, 6120);
        Assert.Equal(1000, read.Distinct().Count());
    }
}

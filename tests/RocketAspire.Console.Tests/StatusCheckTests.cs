using RocketAspire.Console.Cluster;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

public sealed class StatusCheckTests
{
    private static readonly BrokerState Master = new() { Cluster = "c", Group = "broker-a", Id = 0, Address = "127.0.0.1:10911" };

    [Fact]
    public void A_broker_with_a_failed_disk_and_a_group_with_conflicting_members_are_reported()
    {
        var runtime = new Dictionary<string, string>
        {
            ["storeProblem"] = "the log in /data could not be synced",
            ["groupProblem_billing"] = "c1 (10.0.0.1:1) wants this and c2 (10.0.0.2:1) that",
        };
        var now = ClusterOf(Master with { Runtime = runtime });

        var bad = StatusCheck
            .Of(now)
            .Where(static finding => !finding.IsGood)
            .ToDictionary(static finding => finding.Text, static finding => finding.Subject);

        Assert.Equal("127.0.0.1:10911 (the log in /data could not be synced)", bad["broker stores no messages:"]);
        Assert.Equal(
            "billing: c1 (10.0.0.1:1) wants this and c2 (10.0.0.2:1) that",
            bad["members of a consumer group have conflicting settings:"]
        );
    }

    [Fact]
    public void A_group_without_any_broker_is_not_called_readable_or_without_topics()
    {
        var now = ClusterOf(Master with { Health = BrokerHealth.Gone });

        Assert.Equal(
            ["no broker of the group answers, so its messages can be neither read nor written:", "broker is no longer registered:"],
            StatusCheck.Of(now).Where(static finding => !finding.IsGood).Select(static finding => finding.Text));
    }

    [Fact]
    public async Task A_mistyped_cluster_name_is_told_with_the_right_one()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await using var console = await ListedClusters.StartAsync("--namesrv", cluster.NameServers, "--cluster", "embedded");

        var finding = Assert.Single(StatusCheck.Of(await console.PolledAsync()), static finding => !finding.IsGood);

        Assert.Equal("Embedded (≠ embedded)", finding.Subject);
    }

    [Fact]
    public async Task Name_servers_of_two_clusters_are_told_apart_and_not_joined()
    {
        await using var one = await EmbeddedCluster.StartAsync();
        await using var other = await EmbeddedCluster.StartAsync("broker-x");
        await using var console = await ListedClusters.StartAsync("--namesrv", $"{one.NameServers};{other.NameServers}");

        var now = await console.PolledAsync();

        Assert.Contains(StatusCheck.Of(now), static finding => finding.Text.Contains("different clusters", StringComparison.Ordinal));
        Assert.DoesNotContain(StatusCheck.Of(now), static finding => finding.Text.Contains("lacks brokers", StringComparison.Ordinal));
        Assert.Equal("mixed clusters", ClusterCondition.Of(now).Text);
    }

    [Theory]
    [InlineData(-300, "127.0.0.1:10911 −5 min")]
    [InlineData(90, "127.0.0.1:10911 +1 min 30 s")]
    [InlineData(20, "127.0.0.1:10911 +20 s")]
    [InlineData(2, null)]
    public void A_clock_difference_of_more_than_two_seconds_is_reported(int aheadSeconds, string? told)
    {
        var now = ClusterOf(Master with { ClockAhead = TimeSpan.FromSeconds(aheadSeconds) });

        Assert.Equal(
            told,
            StatusCheck.Of(now).SingleOrDefault(static finding => finding.Text == "a broker's clock differs from this console's:")?.Subject
        );
    }

    private static ClusterSnapshot ClusterOf(BrokerState node) => ClusterSnapshot.Empty with
    {
        NameServers = [new NameServerState("127.0.0.1:9876", null, TimeSpan.Zero, [node.Address])],
        Groups = [new BrokerGroupState("c", "broker-a", [node])],
    };
}

using RocketAspire.Client;
using RocketAspire.FailoverCheck.Service;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Tests;

/// <summary><c>AssertSurvivesFailoverAsync</c> on a right service. A journey runs the other rounds, on a wrong one.</summary>
public sealed class FailoverCheckTests
{
    [Fact]
    public async Task A_service_starts_after_its_topics_apart_from_the_nodes_ports_and_survives_an_outage()
    {
        List<string> whenReady = [];
        await using var shop = await ShopApplication.StartAsync(Design.Answers503, cluster => ShopApplication.MasterAndSlave(cluster)
            .OnResourceReady(async (resource, _, token) => whenReady = await TopicsAndGroupsAsync(resource, token)));

        var report = await shop.CheckAsync(new() { Rounds = FailoverRounds.Outage });

        Assert.Superset(new HashSet<string> { "Orders", "Parcels", "packers", "notifiers" }, whenReady.ToHashSet());
        Assert.InRange(shop.Port, 30_000, 32_767);
        Assert.Equal(FailoverRounds.Healthy | FailoverRounds.Outage, report.Rounds);
        string[] leftOut = ["Crash", "Redelivery", "LostDisk"];
        Assert.Equal(leftOut.Select(static round => $"The options leave out the round {round}."), report.Notes);
        Assert.Equal(
            "The orders passed topic Orders from api, topic Parcels from api; and group packers of api, group notifiers of api.",
            report.Covered[0]);
    }

    private static async Task<List<string>> TopicsAndGroupsAsync(RocketMQClusterResource cluster, CancellationToken token)
    {
        await using var connection = RocketMQConnection.Create(cluster.Topology!.NameServerList);
        var admin = new RocketMQAdmin(connection);
        return [.. await admin.GetTopicsAsync(token), .. (await admin.Groups.ListAsync(token)).Select(static group => group.Name)];
    }
}

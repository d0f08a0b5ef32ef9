using RocketAspire.Client;

namespace RocketAspire.Released.Tests.Programs.Release030;

public sealed class AdminTests
{
    public static TheoryData<string> DeadNodes => ["broker-a", "broker-a-s", DegradedShop.NameServer];

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(DeadNodes))]
    public async Task A_service_declares_its_topic_and_group_at_each_start_and_sends(string dead)
    {
        await using var shop = await DegradedShop.StartAsync(dead);
        await using var connection = shop.Connect();
        var admin = new RocketMQAdmin(connection);

        await admin.Topics.CreateOrUpdateAsync(DegradedShop.Orders, null, Ct);
        await admin.Groups.CreateOrUpdateAsync(DegradedShop.Billing, null, Ct);

        var options = new RocketMQProducerOptions { NameServers = string.Join(';', shop.NameServers), Group = "shop" };
        await using var producer = await RocketMQProducer.StartAsync(options with { SendTimeout = TimeSpan.FromMinutes(1) }, Ct);
        await producer.SendAsync(new RocketMQMessage("Orders", "desk"u8.ToArray()) { Keys = ["order-8"] }, Ct);
        Assert.NotEmpty(await admin.Messages.FindByKeyAsync("Orders", "order-8", cancellationToken: Ct));
    }

    [Theory]
    [MemberData(nameof(DeadNodes))]
    public async Task A_service_repeats_a_migration_that_has_nothing_left_to_do(string dead)
    {
        await using var shop = await DegradedShop.StartAsync(dead);
        await using var connection = shop.Connect();
        var admin = new RocketMQAdmin(connection);
        // Deleting a topic has always needed each name server.
        var deletesTopics = dead != DegradedShop.NameServer;

        await admin.Groups.CloneOffsetsAsync("invoices", "billing", "Orders", Ct);
        await admin.Groups.CloneOffsetsAsync("invoices", "billing", null, Ct);
        await admin.Groups.DeleteAsync("invoices", withOffsets: deletesTopics, Ct);
        if (deletesTopics) await admin.Topics.DeleteAsync("Invoices", Ct);

        Assert.DoesNotContain(await admin.Groups.ListAsync(Ct), static group => group.Name == "invoices");
    }

    [Theory]
    [MemberData(nameof(DeadNodes))]
    public async Task A_status_page_shows_both_broker_groups(string dead)
    {
        await using var shop = await DegradedShop.StartAsync(dead);
        await using var connection = shop.Connect();
        var admin = new RocketMQAdmin(connection);

        Assert.Equal(2, (await admin.GetClusterInfoAsync(Ct)).BrokerAddrTable.Count);
        Assert.Equal(2, (await admin.GetRouteAsync("Orders", Ct))?.QueueDatas.Count);
        Assert.Contains("Orders", await admin.GetTopicsAsync(Ct));
        Assert.Equal(2, (await admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "Orders").Configs.Count);
        Assert.Equal(2, (await admin.Groups.ListAsync(Ct)).Single(static one => one.Name == "billing").Configs.Count);
        Assert.Equal(1, (await admin.Topics.GetStatusAsync("Orders", Ct)).Sum(static queue => queue.Value.MaxOffset));
        Assert.Equal(1, (await admin.Groups.GetProgressAsync("billing", "Orders", Ct)).Backlog);
        Assert.Null(await admin.Groups.GetConnectionsAsync("billing", Ct));
        Assert.Single(await admin.Messages.FindByKeyAsync("Orders", "order-7", cancellationToken: Ct));
    }
}

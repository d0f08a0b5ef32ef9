using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests;

public sealed class ClusterTests(SharedCluster cluster)
{
    [Fact]
    public async Task Brokers_are_listed_and_their_settings_changed()
    {
        await using var own = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        var brokers = (await ToolRun.DoneAsync(own, "broker", "list", "-o", "json")).Json;
        Assert.Equal(["broker-a", "broker-b"], brokers.EnumerateArray().Select(static one => one.GetProperty("broker").GetString()));
        var effect = (await ToolRun.DoneAsync(own, "broker", "set", "broker-b", "fileReservedTime=48", "--dry-run", "-o", "json")).Json;
        Assert.Equal("72", effect.GetProperty("settings")[0].GetProperty("now").GetString());
        await ToolRun.DoneAsync(own, "broker", "set", "broker-b", "fileReservedTime=48");
        var setting = (await ToolRun.DoneAsync(own, "broker", "config", "broker-b", "--filter", "fileReserved", "-o", "json")).Json;
        Assert.Equal("48", setting[0].GetProperty("value").GetString());
        var details = await ToolRun.DoneAsync(own, "broker", "show", "broker-a");
        Assert.Contains("commitLogMaxOffset", details.Output, StringComparison.Ordinal);
        await ToolRun.DoneAsync(own, "broker", "clean", "queues", "--yes");
        await ToolRun.DoneAsync(own, "broker", "producers");
        await ToolRun.DoneAsync(own, "broker", "stats");
        (await ToolRun.OfAsync(own, "broker", "show", "broker-c")).Failed(4, "did you mean broker-");
        (await ToolRun.OfAsync(own, "broker", "set", "broker-a", "fileReservdTime=1")).Failed(4, "did you mean fileReservedTime?");
        (await ToolRun.OfAsync(own, "broker", "set", "broker-a", "fileReservedTime")).Failed(2, "name=value");
        (await ToolRun.OfAsync(own, "broker", "set", "broker-a", "enableLmq=true")).Failed(2, "lmqConsumerOffset.json");
        (await ToolRun.OfAsync(own, "broker", "set", "broker-a", "reviveQueueNum=1")).Failed(2, "drain this one");
        (await ToolRun.OfAsync(own, "broker", "writable", "broker-a", "maybe")).Failed(2, "on, off");
    }

    [Fact]
    public async Task A_broker_is_taken_out_of_the_routes_and_back_in()
    {
        await using var own = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await own.CreateTopicAsync("Written", cancellationToken: Ct);
        await ToolRun.DoneAsync(own, "broker", "writable", "broker-a", "off");
        (await ToolRun.OfAsync(own, "message", "send", "Written", "x")).Failed(1, "no broker accepts messages");
        var doctor = await ToolRun.OfAsync(own, "doctor");
        Assert.Equal(1, doctor.ExitCode);
        Assert.Contains("writes to broker-a are stopped", doctor.Output, StringComparison.Ordinal);
        await ToolRun.DoneAsync(own, "broker", "writable", "broker-a", "on");
        await ToolRun.DoneAsync(own, "message", "send", "Written", "x");
    }

    [Fact]
    public async Task Name_servers_keep_settings_and_values()
    {
        var server = cluster.Server;
        Assert.Equal(2, (await ToolRun.DoneAsync(server, "name-server", "list", "-o", "json")).Json[0].GetProperty("brokers").GetInt32());
        Assert.Contains("listenPort", (await ToolRun.DoneAsync(server, "name-server", "config")).Output, StringComparison.Ordinal);
        await ToolRun.DoneAsync(server, "name-server", "put-value", "ORDER_TOPIC_CONFIG", "Sorted", "broker-a:4");
        await ToolRun.DoneAsync(server, "name-server", "delete-value", "ORDER_TOPIC_CONFIG", "Sorted", "--dry-run");
        var orderValues = await ToolRun.DoneAsync(server, "name-server", "values", "ORDER_TOPIC_CONFIG");
        Assert.Contains("broker-a:4", orderValues.Output, StringComparison.Ordinal);
        await ToolRun.DoneAsync(server, "name-server", "delete-value", "ORDER_TOPIC_CONFIG", "Sorted");
        (await ToolRun.OfAsync(server, "name-server", "delete-value", "ORDER_TOPIC_CONFIG", "Sorted")).Failed(4, "no value Sorted");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Accounts_work_with_both_access_controls(int version)
    {
        await using var secured = await GuardedServer.StartAsync(
            new() { AclVersion = version, Accounts = [new("parcel-service", "parcel-secret")] });
        var root = GuardedServer.AsRoot;
        await ToolRun.DoneAsync(secured, ["account", "create", "shop-service", "--secret", "its-secret", .. root]);
        if (version == 2)
        {
            await ToolRun.DoneAsync(secured, ["account", "allow", "shop-service", "Topic:Orders", "--action", "Pub", .. root]);
            Assert.Contains("Allow Pub Topic:Orders",
                (await ToolRun.DoneAsync(secured, ["account", "list", .. root])).Output, StringComparison.Ordinal);
            await ToolRun.DoneAsync(secured, ["account", "revoke", "shop-service", "Topic:Orders", .. root]);
        }
        else
        {
            (await ToolRun.OfAsync(secured, ["account", "create", "shop-service", "--secret", "overwrites", .. root])).Failed(1, "exists");
            await ToolRun.DoneAsync(secured,
                ["account", "update", "shop-service", "--secret", "its-secret", "--topic", "Orders=PUB", .. root]);
            Assert.Contains("Orders=PUB",
                (await ToolRun.DoneAsync(secured, ["account", "list", .. root])).Output, StringComparison.Ordinal);
        }

        (await ToolRun.OfAsync(secured, "topic", "list", "--access-key", "shop-service", "--secret-key", "wrong")).Failed(5);
        (await ToolRun.OfAsync(secured, "topic", "create", "X", "--access-key", "shop-service", "--secret-key", "its-secret")).Failed(5);
        (await ToolRun.OfAsync(secured, "broker", "config", "broker-a")).Failed(5, "wants an account");
        (await ToolRun.OfAsync(secured, "topic", "list", "--access-key", "shop-service")).Failed(2, "--secret-key");
        await ToolRun.DoneAsync(secured, ["account", "delete", "shop-service", .. root]);
        Assert.DoesNotContain("shop-service",
            (await ToolRun.DoneAsync(secured, ["account", "list", .. root])).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_without_accounts_says_so() =>
        (await ToolRun.OfAsync(cluster.Server, "account", "list")).Failed(1, "all clients may do everything");
}

using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.Production.Publishing;
using RocketAspire.Testing;

namespace RocketAspire.Publishing.Long.Tests;

public sealed class RepeatedSetupTests : SetupCase
{
    [Fact]
    public async Task A_run_without_changes_only_reads_each_table_once()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await PublishAsync(server, static cluster =>
        {
            cluster.AddTopic("Orders").WithQueues(2).WithKind(TopicKind.Fifo);
            cluster.AddConsumerGroup("billing").WithOrderedDelivery();
            for (var i = 0; i < 100; i++) cluster.AddTopic($"topic{i}");
        });
        await RunAsync();

        var calls = await RunAsync();

        Assert.Equal(["clusterList", .. Enumerable.Repeat("exportMetadata", 4)], calls);
    }

    [Fact]
    public async Task After_a_rotation_the_former_account_creates_the_new_one_and_stays_while_a_broker_may_need_it()
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { Masters = 2, AclVersion = 2, Accounts = [new("nodes-former", "former-secret")] }, Ct);
        await server.Admin.Users.UpdateAsync(new("nodes-former", UserType: UserInfo.Super), Ct);
        await PublishAsync(server, static cluster => cluster.ApplicationBuilder.AddExecutable("shop", "shop", ".")
            .WithReference(cluster.WithAuthentication().AddTopic("orders")));
        var secrets = SecretsFile.Read(Folder["out"]);
        await using var connection = new RocketMQConnection(new()
        {
            NameServers = NameServerList.Parse(server.ConnectionString),
            Credentials = new(secrets[PublishedSecrets.KeyVariable], secrets[PublishedSecrets.SecretVariable]),
        });
        var users = new RocketMQAdmin(connection).Users;

        await RunAsync(("ROCKETMQ_FORMER_NODES_KEY", "nodes-former"), ("ROCKETMQ_FORMER_NODES_SECRET", "former-secret"));
        Assert.Equal(["-"], await File.ReadAllLinesAsync(Folder["starts"], Ct));
        var processes = await File.ReadAllTextAsync(Folder["processes"], Ct);
        Assert.Contains("setup.sh", processes);
        foreach (var (_, secret) in secrets.Where(static one => one.Key != PublishedSecrets.KeyVariable))
            Assert.DoesNotContain(secret, processes);
        foreach (var broker in server.Brokers) Assert.NotNull(await users.GetAsync(broker.Address, "nodes-former", Ct));
        await RunAsync();
        foreach (var broker in server.Brokers) Assert.Null(await users.GetAsync(broker.Address, "nodes-former", Ct));
        var calls = await RunAsync();
        Assert.Equal(["clusterList", "listUser", "listUser", "listAcl", "listAcl", "exportMetadata", "exportMetadata"], calls);
    }

    [Fact]
    public async Task Old_rights_stay_on_request_beside_the_new_ones_and_a_replaced_secret_is_named()
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { Masters = 2, AclVersion = 2, Accounts = [new("nodes-test", "nodes-secret")] }, Ct);
        await server.Admin.Users.UpdateAsync(new("nodes-test", UserType: UserInfo.Super), Ct);
        (string, string)[] nodes = [(PublishedSecrets.KeyVariable, "nodes-test"), (PublishedSecrets.SecretVariable, "nodes-secret")];
        await PublishAsync(server, static cluster => cluster.WithAuthentication());
        var script = File.ReadLines(Folder["out/setup.sh"]).Where(static line => line.Split(' ')[0] is not ("user" or "allow")).ToList();
        Declare("user service-old Normal secret-0", "user service-shop Normal secret-1", "allow service-shop Pub Topic:Orders,Topic:Old");
        await RunAsync(nodes);
        Declare("user service-shop Normal secret-2", "allow service-shop Sub Topic:Orders");

        var (code, output) = await TryAsync([.. nodes, ("SETUP_KEEPS_RIGHTS", "yes")]);
        Assert.True(code == 0, output);
        Assert.Matches("(?s)\nreplacing the secret of service-shop\n.*\nold rights stay", output);
        Assert.Equal(["Topic:Old Pub", "Topic:Orders Pub,Sub"], await RightsAsync());
        Assert.NotNull(await server.Admin.Users.GetAsync(server.Broker.Address, "service-old", Ct));

        await RunAsync(nodes);
        Assert.Equal(["Topic:Orders Sub"], await RightsAsync());
        Assert.Null(await server.Admin.Users.GetAsync(server.Broker.Address, "service-old", Ct));

        Declare("user service-shop Normal secret-2");
        await RunAsync(nodes);
        Assert.Empty(await RightsAsync());

        void Declare(params string[] lines) => File.WriteAllLines(Folder["out/setup.sh"], [.. script[..^1], .. lines, script[^1]]);

        async Task<IEnumerable<string>> RightsAsync() =>
            (await server.Admin.Users.GetPoliciesAsync(server.Broker.Address, "service-shop", Ct))?.Policies
            .SelectMany(static policy => policy.Entries)
            .Select(static one => $"{one.Resource} {string.Join(',', one.Actions.Order())}").Order().ToList() ?? [];
    }

    [Fact]
    public async Task A_denial_without_addresses_takes_none_from_the_permission_that_it_replaces()
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { Masters = 2, AclVersion = 2, Accounts = [new("nodes-test", "nodes-secret")] }, Ct);
        await server.Admin.Users.UpdateAsync(new("nodes-test", UserType: UserInfo.Super), Ct);
        (string, string)[] nodes = [(PublishedSecrets.KeyVariable, "nodes-test"), (PublishedSecrets.SecretVariable, "nodes-secret")];
        await PublishAsync(server, static cluster => cluster.WithAuthentication());
        var script = File.ReadAllLines(Folder["out/setup.sh"]);

        Assert.Equal("Allow 10.0.0.0/24,10.1.0.7", await DeclareAsync("Allow 10.0.0.0/24,10.1.0.7"));
        Assert.DoesNotContain("updateAcl", await RunAsync(nodes));
        Assert.Equal("Deny ", await DeclareAsync("Deny"));

        async Task<string> DeclareAsync(string rule)
        {
            File.WriteAllLines(
                Folder["out/setup.sh"], [.. script[..^1], "user shop Normal secret-1", "allow shop Pub Topic:Wages " + rule, script[^1]]);
            await RunAsync(nodes);
            var acl = await server.Admin.Users.GetPoliciesAsync(server.Broker.Address, "shop", Ct);
            var entry = acl!.Policies.Single().Entries.Single();
            return $"{entry.Decision} {string.Join(',', entry.SourceIps)}";
        }
    }

    [Fact]
    public async Task A_Lite_topic_waits_until_each_broker_runs_with_both_settings()
    {
        var settings = new Dictionary<string, string> { ["enableLmq"] = "true" };
        await using var former = await RocketMQTestServer.StartAsync(new() { Masters = 2, BrokerSettings = settings }, Ct);
        await PublishAsync(former, static cluster => cluster.AddTopic("Chats").WithKind(TopicKind.Lite));
        var (code, output) = await TryAsync();
        Assert.True(code == 1 && output.Contains("lacks enableMultiDispatch=true", StringComparison.Ordinal), output);
        Assert.DoesNotContain("Chats", await former.Admin.GetTopicsAsync(Ct));

        settings["enableMultiDispatch"] = "true";
        await using var restarted = await RocketMQTestServer.StartAsync(new() { Masters = 2, BrokerSettings = settings }, Ct);
        await PointAtAsync(restarted);
        await RunAsync();
        Assert.Equal(TopicKind.Lite, (await restarted.Admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "Chats").Kind);
    }
}

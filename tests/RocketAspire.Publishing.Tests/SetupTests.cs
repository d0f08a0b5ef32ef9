using System.Text.RegularExpressions;
using RocketAspire.Client;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests;

/// <summary>The published <c>setup.sh</c> on our own brokers, with an <c>mqadmin</c> that records its calls.</summary>
[Trait("Run", "Long")]
public sealed partial class SetupTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Only_declared_values_change_and_a_run_without_changes_only_reads_each_table_once()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        var admin = server.Admin;
        var old = new TopicConfig { TopicName = "Orders", ReadQueueNums = 8, WriteQueueNums = 8, Perm = PermName.Read, Order = true };
        await admin.Topics.CreateOrUpdateAsync(server.Broker.Address, old, Ct);
        var paused = new SubscriptionGroupConfig { GroupName = "billing", ConsumeEnable = false, RetryMaxTimes = 3, RetryQueueNums = 2 };
        await admin.Groups.CreateOrUpdateAsync(paused, ["broker-a"], Ct);
        await PublishAsync(server, static cluster =>
        {
            cluster.AddTopic("Orders").WithQueues(2).WithKind(TopicKind.Fifo);
            cluster.AddConsumerGroup("billing").WithOrderedDelivery();
            for (var i = 0; i < 100; i++) cluster.AddTopic($"topic{i}");
        });

        await RunAsync();
        var orders = (await admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "Orders").Configs;
        var wanted = old with { WriteQueueNums = 2, Attributes = new() { [TopicAttributes.MessageType] = "FIFO" } };
        Assert.Equal([wanted, wanted with { ReadQueueNums = 2 }], [orders["broker-a"], orders["broker-b"]]);
        var billing = (await admin.Groups.ListAsync(Ct)).Single(static one => one.Name == "billing").Configs.Values;
        Assert.Equal([(false, 3, 2, true), (false, 3, 2, true)],
            billing.Select(static one => (one.ConsumeEnable, one.RetryMaxTimes, one.RetryQueueNums, one.ConsumeMessageOrderly)));
        var calls = await RunAsync();
        Assert.Equal(["clusterList", .. Enumerable.Repeat("exportMetadata", 4)], calls);
    }

    [Fact]
    public async Task A_drained_group_stays_closed_and_passes_its_topics_on_as_they_were()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        var closed = new TopicConfig { TopicName = "Orders", Perm = PermName.Read, TopicSysFlag = 1 << 16 };
        await server.Admin.Topics.CreateOrUpdateAsync(server.Broker.Address, closed, Ct);
        await server.Admin.Topics.CreateOrUpdateAsync(server.Broker.Address, new() { TopicName = "RocketAspireDrained" }, Ct);
        await PublishAsync(server, static cluster => _ = (cluster.AddTopic("Orders"), cluster.AddTopic("Later")));

        await RunAsync();
        var topics = (await server.Admin.Topics.ListAsync(Ct)).ToDictionary(static one => one.Name, static one => one.Configs);
        Assert.Equal([closed, new() { TopicName = "Orders" }], [topics["Orders"]["broker-a"], topics["Orders"]["broker-b"]]);
        Assert.Equal(["broker-b"], topics["Later"].Keys);
    }

    [Fact]
    public async Task A_topic_that_a_restart_has_closed_never_loses_its_mark_without_its_permission()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        var closed = new TopicConfig { TopicName = "Orders", Perm = PermName.Read, TopicSysFlag = 1 << 17 };
        await server.Admin.Topics.CreateOrUpdateAsync(server.Broker.Address, closed, Ct);
        await PublishAsync(server, static cluster => cluster.AddTopic("Orders"));

        await RunAsync();

        var orders = (await server.Admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "Orders").Configs;
        Assert.Equal([closed, new() { TopicName = "Orders" }], [orders["broker-a"], orders["broker-b"]]);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task After_a_rotation_the_former_account_creates_the_new_one_and_stays_while_a_broker_may_need_it()
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { Masters = 2, AclVersion = 2, Accounts = [new("nodes-former", "former-secret")] }, Ct);
        await server.Admin.Users.UpdateAsync(new("nodes-former", UserType: UserInfo.Super), Ct);
        await PublishAsync(server, static cluster => cluster.ApplicationBuilder.AddExecutable("shop", "shop", ".")
            .WithReference(cluster.WithAuthentication().AddTopic("orders")));
        var secrets = SecretsFile.Read(_folder["out"]);
        await using var connection = new RocketMQConnection(new()
        {
            NameServers = NameServerList.Parse(server.ConnectionString),
            Credentials = new(secrets[PublishedSecrets.KeyVariable], secrets[PublishedSecrets.SecretVariable]),
        });
        var users = new RocketMQAdmin(connection).Users;

        await RunAsync(("ROCKETMQ_FORMER_NODES_KEY", "nodes-former"), ("ROCKETMQ_FORMER_NODES_SECRET", "former-secret"));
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
        var script = File.ReadLines(_folder["out/setup.sh"]).Where(static line => line.Split(' ')[0] is not ("user" or "allow")).ToList();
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

        void Declare(params string[] lines) => File.WriteAllLines(_folder["out/setup.sh"], [.. script[..^1], .. lines, script[^1]]);

        async Task<IEnumerable<string>> RightsAsync() =>
            (await server.Admin.Users.GetPoliciesAsync(server.Broker.Address, "service-shop", Ct))!.Policies!
            .SelectMany(static policy => policy.Entries!)
            .Select(static one => $"{one.Resource} {string.Join(',', one.Actions!.Order())}").Order();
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

    [GeneratedRegex("^await_cluster '[^']*'", RegexOptions.Multiline)]
    private static partial Regex NameServers();

    private async Task PublishAsync(RocketMQTestServer server, Action<IResourceBuilder<RocketMQClusterResource>> declare)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        var name = (await server.Admin.Brokers.ListAsync(Ct))[0].Cluster;
        Published.To(_folder["out"], ["--topology", "2m-noslave", "--publish", "compose"],
            cluster => declare(cluster.WithBrokerSetting("brokerClusterName", name)));
        await PointAtAsync(server);
        Directory.CreateDirectory(_folder["home/bin"]);
        await File.WriteAllTextAsync(
            _folder["home/bin/mqadmin"], $"echo \"$1\" >>'{_folder["calls"]}'\nexec '{OwnNodes.Server}' admin \"$@\"\n", Ct);
    }

    private async Task PointAtAsync(RocketMQTestServer server)
    {
        var script = await File.ReadAllTextAsync(_folder["out/setup.sh"], Ct);
        script = NameServers().Replace(script, $"await_cluster '{server.ConnectionString}'");
        await File.WriteAllTextAsync(_folder["out/setup.sh"], script, Ct);
    }

    /// <returns>The commands that it has run.</returns>
    private async Task<string[]> RunAsync(params (string Name, string Value)[] variables)
    {
        var (code, output) = await TryAsync(variables);
        Assert.True(code == 0 && output.EndsWith("the cluster is set up\n", StringComparison.Ordinal), output);
        return await File.ReadAllLinesAsync(_folder["calls"], Ct);
    }

    private async Task<(int Code, string Output)> TryAsync(params (string Name, string Value)[] variables)
    {
        File.Delete(_folder["calls"]);
        var environment = SecretsFile.Read(_folder["out"]);
        (environment["ROCKETMQ_HOME"], environment["PREFIX"]) = (_folder["home"], _folder.Path);
        foreach (var (name, value) in variables) environment[name] = value;
        return await Programs.RunAsync(TimeSpan.FromMinutes(5), _folder["out"], environment, "sh", "setup.sh");
    }
}

using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests.Laws;

public sealed class DeclarationLaws(TwoClusters clusters) : IClassFixture<TwoClusters>
{
    private static readonly string[] ShopBrokers = ["broker-a", "broker-b"];

    private RocketMQTestServer Server => clusters.Server;

    [Theory]
    [InlineData("topic", "create", "Unnamed")]
    [InlineData("topic", "delete", "TBW102")]
    [InlineData("group", "create", "unnamed")]
    [InlineData("export")]
    public async Task A_change_needs_the_name_of_a_cluster(params string[] args)
    {
        (await ToolRun.OfAsync(Server, args)).Failed(2, clusters.Shop, TwoClusters.Payments, "--cluster");
        (await ToolRun.OfAsync(Server, [.. args, "--cluster", "Payment"])).Failed(4, "no broker of cluster Payment is");
    }

    [Fact]
    public async Task A_deletion_leaves_the_topic_and_its_route_in_the_other_cluster()
    {
        await clusters.ShopAsync("topic", "create", "Twice");
        await ToolRun.DoneAsync(Server, "topic", "create", "Twice", "--cluster", TwoClusters.Payments);
        await ToolRun.DoneAsync(Server, "message", "send", "Twice", "x", "--cluster", TwoClusters.Payments);
        (await ToolRun.PipedAsync(Server, "topics: []"u8.ToArray(), "apply", "-", "--prune")).Failed(2, "--cluster");
        await clusters.ShopAsync("topic", "delete", "Twice");
        Assert.Equal("payments-a", Assert.Single(await clusters.ReadWithBrokersAsync("Twice")).Broker);
    }

    [Theory]
    [InlineData(1)]
    public async Task An_export_gives_another_cluster_the_same_settings_or_names_them(int seed)
    {
        var (random, prefix) = (new Random(seed), $"same{seed}-");
        await FillAsync(random, prefix);
        var export = await clusters.ShopAsync("export", "--prefix", prefix);
        Assert.Equal(0, (await clusters.WithFileAsync(export.Output, TwoClusters.Payments, "apply")).ExitCode);

        var (topics, groups) = (await clusters.TopicsAsync("payments-a", prefix), await clusters.GroupsAsync("payments-a", prefix));
        Assert.Equal((6, 6), (topics.Count, groups.Count));
        foreach (var (name, topic) in await clusters.TopicsAsync("broker-a", prefix))
        {
            Assert.Equal(topic with { Attributes = null } != topics[name] with { Attributes = null },
                export.Errors.Contains(name, StringComparison.Ordinal));
        }

        foreach (var (name, group) in await clusters.GroupsAsync("broker-a", prefix))
            Assert.Equal(!group.Encode().SequenceEqual(groups[name].Encode()), export.Errors.Contains(name, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1)]
    public async Task Diff_sees_each_change_to_what_an_export_describes(int seed)
    {
        var (random, prefix) = (new Random(seed), $"drift{seed}-");
        await FillAsync(random, prefix);
        var (topic, group, broker) = ($"{prefix}T{random.Next(6)}", $"{prefix}g{random.Next(6)}", ShopBrokers[random.Next(2)]);
        var (oldTopic, oldGroup) = (
            (await clusters.TopicsAsync(broker, prefix))[topic], (await clusters.GroupsAsync(broker, prefix))[group]);
        (string Name, Func<Task> Make)[] changes =
        [
            (topic, () => Server.Admin.Topics.CreateOrUpdateAsync(oldTopic with { WriteQueueNums = 20, ReadQueueNums = 20 }, [broker], Ct)),
            (topic, () => Server.Admin.Topics.CreateOrUpdateAsync(oldTopic with { Perm = oldTopic.Perm ^ PermName.Write }, [broker], Ct)),
            (group, () => Server.Admin.Groups.CreateOrUpdateAsync(oldGroup with { RetryMaxTimes = 99 }, [broker], Ct)),
            (group, () => Server.Admin.Groups.CreateOrUpdateAsync(oldGroup with { ConsumeEnable = !oldGroup.ConsumeEnable }, [broker], Ct)),
            (prefix + "new", () => Server.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = prefix + "new" }, [broker], Ct)),
            (prefix + "New", () => clusters.ShopAsync("topic", "create", prefix + "New")),
        ];
        var file = (await clusters.ShopAsync("export", "--prefix", prefix)).Output;
        string[] whole = ["--prune", "--shrink", "--prefix", prefix];
        foreach (var (name, make) in changes.OrderBy(_ => random.Next()))
        {
            Assert.Equal(0, (await clusters.WithFileAsync(file, clusters.Shop, ["diff", "--prune", "--prefix", prefix])).ExitCode);
            await make();
            var diff = await clusters.WithFileAsync(file, clusters.Shop, ["diff", .. whole]);
            Assert.True(diff.ExitCode == 1 && diff.Output.Contains(name, StringComparison.Ordinal), diff.Output);
            Assert.Equal(0, (await clusters.WithFileAsync(file, clusters.Shop, ["apply", .. whole])).ExitCode);
        }
    }

    [Theory]
    [InlineData(1)]
    public async Task A_preview_names_all_that_prune_destroys_and_other_prefixes_and_clusters_stay(int seed)
    {
        var (random, prefix) = (new Random(seed), $"gone{seed}-");
        var (topic, group, stored, delayed, letters) = (
            prefix + "T", prefix + "g", random.Next(1, 9), random.Next(1, 9), random.Next(1, 9));
        await clusters.ShopAsync("topic", "create", topic);
        await clusters.ShopAsync("topic", "create", "not-" + topic);
        await clusters.ShopAsync("group", "create", group);
        await clusters.ShopAsync("topic", "create", "%DLQ%" + group);
        await ToolRun.DoneAsync(Server, "topic", "create", prefix + "Ledger", "--cluster", TwoClusters.Payments);
        await clusters.ShopAsync("message", "send", topic, "x", "--count", $"{stored}");
        await clusters.ShopAsync("message", "send", "%DLQ%" + group, "x", "--count", $"{letters}");
        for (var i = 0; i < delayed; i++)
        {
            await Server.SendAsync(i % 2 == 0 ? new(topic, "x"u8.ToArray()) { DelayLevel = 17 }
                : new(topic, "x"u8.ToArray()) { DeliverAfter = TimeSpan.FromHours(1) }, Ct);
        }

        await Server.WaitForDelayedAsync(topic, delayed, cancellationToken: Ct);
        Assert.Contains($"{delayed} messages of topic {topic} that wait", (await clusters.ShopAsync("message", "export", topic))
            .Errors, StringComparison.Ordinal);
        string[] prune = ["apply", "--prune", "--yes", "--prefix", prefix, "-o", "json"];

        var preview = await clusters.WithFileAsync("{topics: [], groups: []}", clusters.Shop, [.. prune, "--dry-run"]);

        Assert.Equal(
            [$"{topic} messages {stored}", $"{topic} waitingMessages {delayed}", $"{group}  ", $"{group} deadLetters {letters}"],
            preview.Json.GetProperty("differences").EnumerateArray()
                .Select(static row => $"{row.GetProperty("name")} {row.GetProperty("setting")} {row.GetProperty("cluster")}"));
        var before = (await Server.Admin.Topics.ListAsync(Ct)).Select(static one => one.Name).ToList();
        Assert.Equal(0, (await clusters.WithFileAsync("{topics: [], groups: []}", clusters.Shop, prune)).ExitCode);
        var after = (await Server.Admin.Topics.ListAsync(Ct)).Select(static one => one.Name);
        Assert.Equal(["%DLQ%" + group, topic], before.Except(after).Where(name => name != "%RETRY%" + group));
    }

    [Fact]
    public async Task Rights_that_an_account_gains_are_drift_and_an_account_outside_of_the_file_loses_its_own()
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { AclVersion = 2, Accounts = [new("shop-api", "shopwords")] }, Ct);
        await server.Admin.Users.CreateAsync(new("admin", "adminwords", UserInfo.Super), Ct);
        Assert.Equal(0, (await RunAsync("accounts: [{name: shop-api, permissions: []}]", "apply", "-", "--prune")).ExitCode);
        var file = (await RunAsync("", "export")).Output;
        foreach (var gain in (string[])["administrator: true", """permissions: [{resource: "Topic:*", actions: [All]}]"""])
        {
            Assert.Equal(0, (await RunAsync($"accounts: [{{name: shop-api, {gain}}}]", "apply", "-")).ExitCode);
            Assert.Equal(1, (await RunAsync(file, "diff", "-", "--prune")).ExitCode);
            Assert.Equal(0, (await RunAsync(gain[0] == 'a' ? file : "accounts: []", "apply", "-", "--prune")).ExitCode);
            Assert.Equal(file, (await RunAsync("", "export")).Output);
        }

        Task<ToolRun> RunAsync(string input, params string[] args) =>
            ToolRun.PipedAsync(server, Encoding.UTF8.GetBytes(input), [.. args, "--access-key", "admin", "--secret-key", "adminwords"]);
    }

    /// <summary>Creates topics and groups as other tools do, some with settings that a file has no keys for.</summary>
    private async Task FillAsync(Random random, string prefix)
    {
        for (var i = 0; i < 6; i++)
        {
            var queues = random.Next(1, 9);
            var topic = new TopicConfig
            {
                TopicName = $"{prefix}T{i}",
                ReadQueueNums = queues,
                WriteQueueNums = queues,
                Perm = random.Next(1, 4) * 2
            };
            await Server.Admin.Topics.CreateOrUpdateAsync(
                random.Next(5) switch
                {
                    0 => topic with { ReadQueueNums = queues + 2 },
                    1 => topic with { Order = true },
                    2 => topic with { Attributes = new() { [TopicAttributes.MessageType] = "FIFO" } },
                    _ => topic,
                },
                ShopBrokers, Ct);
            var group = new SubscriptionGroupConfig
            {
                GroupName = $"{prefix}g{i}",
                RetryMaxTimes = random.Next(20),
                ConsumeEnable = random.Next(2) == 0
            };
            await Server.Admin.Groups.CreateOrUpdateAsync(
                random.Next(6) switch
                {
                    0 => group with { ConsumeBroadcastEnable = false },
                    1 => group with { RetryQueueNums = 3 },
                    2 => group with { ConsumeTimeoutMinute = 5 },
                    3 => group with { ConsumeMessageOrderly = true },
                    _ => group,
                },
                ShopBrokers, Ct);
        }
    }
}

using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Aspire.Hosting;
using NJsonSchema;
using RocketAspire.Hosting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using YamlDotNet.Serialization;

namespace RocketAspire.Tool.Tests;

public sealed class DeclarationTests : TemporaryFolderCase
{
    private const string Whole = """
        version: 1
        topics:
          - name: Chat
            queues: 1
            kind: lite
            permission: rw
            attributes:
              lite.topic.expiration: "30"
          - name: Orders
            queues: 8
            kind: fifo
            permission: r
        groups:
          - name: helpdesk
            ordered: false
            maxRetries: 16
            consume: true
            attributes:
              lite.bind.topic: Chat
          - name: parcels
            ordered: true
            maxRetries: 5
            consume: false

        """;

    [Fact]
    public async Task An_applied_file_is_what_the_cluster_exports_and_fits_the_schema()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        var file = Write(Whole);
        Assert.Equal(1, (await ToolRun.OfAsync(server, "diff", file)).ExitCode);
        Assert.Equal(4, (await ToolRun.DoneAsync(server, "apply", file, "-o", "json")).Json.GetProperty("differences").GetArrayLength());
        Assert.Equal(0, (await ToolRun.DoneAsync(server, "apply", file, "-o", "json")).Json.GetProperty("differences").GetArrayLength());
        Assert.Equal(Whole, (await ToolRun.DoneAsync(server, "export")).Output);

        var schema = await JsonSchema.FromJsonAsync((await ToolRun.OfAsync("export", "--schema")).Output, Ct);
        Assert.Empty(schema.Validate(
            AsJson(Whole + "accounts: [{name: a, permissions: [{resource: '*', actions: [Pub], deny: true, from: ['::1']}]}]")));
        Assert.NotEmpty(schema.Validate(AsJson(Whole.Replace("queues", "queus", StringComparison.Ordinal))));

        await ToolRun.DoneAsync(server, "group", "update", "parcels", "--max-retries", "1", "--broker", "broker-b");
        var drift = await ToolRun.OfAsync(server, "diff", file);
        Assert.Equal(1, drift.ExitCode);
        Assert.Matches(@"change +group +parcels +maxRetries +1 +5 +broker-b", drift.Output);
    }

    [Fact]
    public async Task An_export_tells_of_more_queues_than_a_file_allows()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await ToolRun.DoneAsync(server, "topic", "create", "Wide", "--queues", "2000");

        Assert.Contains("topic Wide has 2000 queues", (await ToolRun.DoneAsync(server, "export")).Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_broker_stores_the_key_pop_so_it_is_neither_a_difference_nor_exported()
    {
        const string Popping = "groups: [{name: parcels, pop: true}]";
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await ToolRun.DoneAsync(server, "apply", Write(Popping));

        Assert.Equal(0, (await ToolRun.OfAsync(server, "diff", Write(Popping))).ExitCode);
        var exported = (await ToolRun.DoneAsync(server, "export")).Output;
        Assert.Contains("name: parcels", exported, StringComparison.Ordinal);
        Assert.DoesNotContain("pop", exported, StringComparison.Ordinal);
        Assert.Empty((await JsonSchema.FromJsonAsync((await ToolRun.OfAsync("export", "--schema")).Output, Ct)).Validate(AsJson(Popping)));
    }

    [Theory]
    [InlineData("4.9", "topics: [{name: Urgent, kind: priority}]", "has no topics of the kind Priority; use RocketMQ 5.4 or later, or ")]
    [InlineData("4.9", "groups: [{name: parcels, pop: true}]", "has no pop; use RocketMQ 5.0 or later, or ")]
    [InlineData("5.3", "topics: [{name: Chats, kind: lite}]", "has no topics of the kind Lite; use RocketMQ 5.5 or later, or ")]
    [InlineData("5.3", "groups: [{name: g, attributes: {priority.factor: 50}}]", "has no attribute priority.factor; use RocketMQ 5.4")]
    public async Task Apply_up_publishing_the_test_server_and_an_AppHost_refuse_the_same(string release, string text, string reason)
    {
        var file = Write(text);
        await using var server = await RocketMQTestServer.StartAsync(new() { BehaveLike = release }, Ct);
        (await ToolRun.OfAsync(server, "apply", file)).Failed(1, reason);
        (await ToolRun.OfAsync("up", "--port-offset", "auto", "--behave-like", release, "--topics", file)).Failed(2, reason);
        var tag = release == "4.9" ? "4.9.8" : "5.3.3";
        (await ToolRun.OfAsync("publish", "compose", "--image-tag", tag, "--topics", file, "--output-path", Folder["out"]))
            .Failed(2, reason);
        var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(() =>
            RocketMQTestServer.StartAsync(new() { BehaveLike = release, TopicsFile = file }, Ct));
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);

        var builder = DistributedApplication.CreateBuilder(["--port-offset", "auto", "--data-path", Folder["data"]]);
        var cluster = builder.AddRocketMQ("rocketmq").BehaveLike(release).WithTopicsFile(file);
        await using var app = builder.Build();
        Assert.Contains(reason, Assert.Throws<ArgumentException>(() => cluster.GetTopic("Absent")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nothing_is_deleted_or_shrunk_without_a_switch()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await ToolRun.DoneAsync(server, "apply", Write("topics: [{name: Orders, queues: 4}, {name: Old}]\ngroups: [{name: kept}]"));
        await ToolRun.DoneAsync(server, "message", "send", "Orders", "x", "--count", "4");
        var file = Write("topics: [{name: Orders, queues: 2}, {name: New}]");
        var before = (await ToolRun.DoneAsync(server, "export")).Output;
        (await ToolRun.OfAsync(server, "apply", file)).Failed(1, "Orders would lose queues", "--shrink");
        Assert.Equal(before, (await ToolRun.DoneAsync(server, "export")).Output);

        await ToolRun.DoneAsync(server, "apply", file, "--shrink");
        Assert.Matches("keep +topic +Old", (await ToolRun.DoneAsync(server, "diff", file)).Output);
        await ToolRun.DoneAsync(server, "apply", file, "--shrink", "--prune");
        Assert.Equal(4, (await server.GetMessagesAsync("Orders", Ct)).Count);
        Assert.Equal(4, (await server.Admin.GetRouteAsync("Orders", Ct))!.QueueDatas.Single().ReadQueueNums);
        var left = (await ToolRun.DoneAsync(server, "export")).Output;
        Assert.Equal(["New", "Orders", "kept"], Regex.Matches(left, "name: (.+)").Select(static match => match.Groups[1].Value));
        await ToolRun.DoneAsync(server, "topic", "update", "New", "--permission", "r");
        Assert.Matches("change +topic +New +permission +r +rw", (await ToolRun.OfAsync(server, "diff", Write(left))).Output);
    }

    [Theory]
    [InlineData("topics:\n  - name: A\n    queus: 4", ":3: unknown key queus; did you mean queues?")]
    [InlineData("topics:\n  - name: A\n\n    queues: many", ":4: queues: 'many' is not allowed")]
    [InlineData("topics:\n  - name: A\n  - name: A", ":3: A is already in line 2")]
    [InlineData("groups:\n  - name: a\n    pop: often", ":3: pop: 'often' is not allowed")]
    [InlineData("topics:\n  - queues: 1", ":2: name is missing")]
    [InlineData("topics:\n  - name: a.b", ":2: topic 'a.b'")]
    [InlineData("topics:\n  - name: A\n\tqueues: 1", "indent with spaces")]
    [InlineData("topics:\n  - name: A\n    name: B", ":3: this is no YAML")]
    [InlineData("groups:\n  - name: g\n    subscriptions:\n      - topic: A\n        tags: *\n", "write it in quotes: \"*\"")]
    [InlineData("groups:\n  - name: g\n    ordered: maybe", ":3: ordered: 'maybe' is not allowed")]
    [InlineData("version: 1\ntopics:\u00a0\n  - name: A", "line 2 has a non-breaking")]
    [InlineData("topics: A", ":1: topics: expected a list")]
    [InlineData("version: 2", ":1: version 2 is unknown")]
    [InlineData("groups:\n  - name: g\n    attributes: {odd: 1}", ":3: attributes: unsupported key: odd")]
    [InlineData("# nothing", "the file is empty")]
    public async Task A_mistake_names_its_line(string text, string expected) =>
        (await ToolRun.OfAsync("apply", Write(text), "-n", "127.0.0.1:1")).Failed(2, expected);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Permissions_follow_the_file_and_secrets_stay_out_of_it(int version)
    {
        await using var server =
            await GuardedServer.StartAsync(new() { AclVersion = version, Accounts = [new("first-one", "first-secret")] });
        string? secret = null;
        var both = Write(
            "accounts: [{name: first-one},"
            + "{name: shop-service, permissions: [{resource: 'Topic:A', actions: Pub}, {resource: 'Group:b', actions: Sub}]}]");
        (await RunAsync("apply", both)).Failed(2, "ROCKETMQ_SECRET_OF_SHOP_SERVICE");
        secret = "shop-secret";
        Assert.Equal("", (await RunAsync("apply", both)).Errors);
        Assert.Equal(0, (await RunAsync("diff", both, "--prune")).ExitCode);
        var exported = (await RunAsync("export")).Output;
        Assert.Contains("Group:b", exported, StringComparison.Ordinal);
        Assert.DoesNotContain("-secret", exported, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("diff", Write(exported), "--prune")).ExitCode);

        var one = Write("accounts: [{name: first-one}, {name: shop-service, permissions: [{resource: 'Topic:A', actions: [Pub, Sub]}]}]");
        Assert.Equal("", (await RunAsync("apply", one)).Errors);
        Assert.Contains("Group:b", (await RunAsync("export")).Output, StringComparison.Ordinal);
        var pruned = await RunAsync("apply", one, "--prune");
        Assert.Equal(0, pruned.ExitCode);
        Assert.Contains("rocketmq-test-server is not in the file, and stays an administrator", pruned.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("Group:b", (await RunAsync("export")).Output, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("diff", one, "--prune")).ExitCode);

        // A denial survives a default that comes later, and holds against one that is there.
        foreach (var rule in (string[])["'Topic:X', actions: All, deny: true", "'Topic:*', actions: Sub",
            "'Topic:Y', actions: All, deny: true"])
        {
            Assert.Equal("", (await RunAsync("apply", Write($"accounts: [{{name: shop-service, permissions: [{{resource: {rule}}}]}}]")))
                .Errors);
        }

        Assert.Equal(2, (await RunAsync("export")).Output.Split("deny: true").Length - 1);
        secret = "stale-secret";
        Assert.Equal(version == 1 ? 2 : 0, (await RunAsync("apply", both)).ExitCode);

        Task<ToolRun> RunAsync(params string[] args) => ToolRun.OfAsync(
            host => host with { Variable = name => name == "ROCKETMQ_SECRET_OF_SHOP_SERVICE" ? secret : null },
            [.. args, "-n", server.ConnectionString, .. GuardedServer.AsRoot]);
    }

    [Theory]
    [InlineData("b95f2ab5", true)]
    [InlineData("d818bd3d", false)]
    public async Task Pruning_leaves_a_hand_made_account_alone_only_with_a_file_that_the_first_release_published(string release, bool keeps)
    {
        await using var server =
            await GuardedServer.StartAsync(new() { AclVersion = 2, Accounts = [new("by-hand", "hand-secret")] });
        var file = Path.Combine(Checkout.Root, "tests", "RocketAspire.EarlierReleases.Tests", "TopicsFiles", release, "published.yml");
        Assert.Contains("resource", (await RunAsync("export", "--prefix", "by-hand")).Output, StringComparison.Ordinal);

        var run = await RunAsync("apply", file, "--prune", "--prefix", "by-");

        Assert.True(run.ExitCode == 0, run.Errors);
        Assert.Equal(keeps, run.Errors.Contains("with the file of a new publish: by-hand", StringComparison.Ordinal));
        Assert.Equal(keeps, (await RunAsync("export", "--prefix", "by-hand")).Output.Contains("resource", StringComparison.Ordinal));

        Task<ToolRun> RunAsync(params string[] args) =>
            ToolRun.OfAsync([.. args, "-n", server.ConnectionString, .. GuardedServer.AsRoot]);
    }

    [Fact]
    public async Task Up_the_test_server_and_an_AppHost_load_the_file()
    {
        var file = Folder["saved.yml"];
        await File.WriteAllTextAsync(file, Whole.ReplaceLineEndings("\r\n"), Encoding.Unicode, Ct);
        await using var up = await LocalUp.StartAsync("--port-offset", "auto", "--proxy", "false", "--topics", file);
        Assert.Equal(Whole, (await up.DoneAsync("export")).Output);
        await using var server = await RocketMQTestServer.StartAsync(new() { TopicsFile = file }, Ct);
        Assert.Equal(Whole, (await ToolRun.DoneAsync(server, "export")).Output);
        var missing = await Assert.ThrowsAsync<RocketMQTestServerException>(() =>
            RocketMQTestServer.StartAsync(new() { TopicsFile = file + "x" }, Ct));
        Assert.Contains("there is no file", missing.Message, StringComparison.Ordinal);

        var builder =
            DistributedApplication.CreateBuilder(["--port-offset", "auto", "--data-path", Folder["data"], "--RocketMQ:Topics", file]);
        var cluster = builder.AddRocketMQ("rocketmq").WithTopicsFile(Write("topics: [{name: Re_funds}, {name: re-funds}]"));
        await using var app = builder.Build();
        Assert.Equal(
            ["topic-orders", "topic-re-funds-2"], new[] { "Orders", "re-funds" }.Select(name => cluster.GetTopic(name).Resource.Name));
        Assert.Contains("MaxRetries=5", cluster.GetConsumerGroup("parcels").Resource.ConnectionStringExpression.ValueExpression,
            StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => cluster.GetTopic("Absent"));
    }

    private static string AsJson(string yaml) => JsonSerializer.Serialize(
        new DeserializerBuilder().WithAttemptingUnquotedStringTypeDeserialization().Build().Deserialize<Dictionary<string, object>>(yaml));

    private string Write(string text) => Folder.Write($"{Guid.NewGuid():N}.yml", text);
}

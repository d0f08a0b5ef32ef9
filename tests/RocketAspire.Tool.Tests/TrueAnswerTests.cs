using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Tests;

/// <summary>What the tool stores and shows is what the user and the cluster have.</summary>
public sealed class TrueAnswerTests(SharedCluster cluster) : TemporaryFolderCase
{
    private RocketMQTestServer Server => cluster.Server;

    [Theory]
    [InlineData("1f8b08000a", "1f8b08000a", false)]
    [InlineData("c9cfbaa30a", "c9cfbaa30a", false)]
    [InlineData("fffe41000a00", "fffe41000a00", false)]
    [InlineData("0801120a", "0801120a", false)]
    [InlineData("efbbbf410d0a", "41", false)]
    [InlineData("efbbbf410d0a", "efbbbf410d0a", true)]
    public async Task Bytes_from_standard_input_stay_bytes(string input, string stored, bool isFile)
    {
        var topic = $"Bytes{input}{isFile}";
        await Server.CreateTopicAsync(topic, 1, Ct);
        await File.WriteAllBytesAsync(Folder["body"], Convert.FromHexString(input), Ct);
        await (isFile ? ToolRun.DoneAsync(Server, "message", "send", topic, "--file", Folder["body"])
            : ToolRun.PipedAsync(Server, Convert.FromHexString(input), "message", "send", topic));
        Assert.Equal(stored, Convert.ToHexStringLower(Assert.Single(await Server.GetMessagesAsync(topic, Ct)).Body.Span));
    }

    [Theory]
    [InlineData("200ms", 200)]
    [InlineData("1.1 s", 1100)]
    [InlineData("1.5h", 5_400_000)]
    [InlineData("1,5h", null)]
    [InlineData("-1s", null)]
    [InlineData("NaNs", null)]
    [InlineData("5", null)]
    [InlineData("100001d", null)]
    public void A_duration_is_a_number_with_a_unit(string text, int? milliseconds) =>
        Assert.Equal(milliseconds, Durations.TryParse(text)?.TotalMilliseconds);

    [Theory]
    [InlineData("1.5", null)]
    [InlineData("1/5/2026", null)]
    [InlineData("2026", null)]
    [InlineData("1769860800000", "2026-01-31T12:00Z")]
    [InlineData("2026-01-31#12:00:00:000", "2026-01-31T12:00")]
    [InlineData("2026/1/31 12:00", "2026-01-31T12:00")]
    public void A_time_has_one_meaning(string text, string? expected)
    {
        if (expected is null) Assert.Throws<FormatException>(() => TimeText.Parse(text));
        else Assert.Equal(DateTimeOffset.Parse(expected, System.Globalization.CultureInfo.InvariantCulture), TimeText.Parse(text));
    }

    [Fact]
    public void Secrets_in_settings_are_hidden()
    {
        var settings = new Dictionary<string, string> { ["initAuthenticationUser"] = "{\"password\":\"p4ss\"}", ["brokerName"] = "b" };
        Assert.Equal(["******", "b"], BrokerOperations.SettingsTable(settings, null).Rows.Select(static row => CellText.Of(row[1])));
    }

    [Fact]
    public async Task A_search_by_key_names_the_limit_that_has_cut_it()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "OneKey", "--queues", "1", "--broker", "broker-a");
        await ToolRun.DoneAsync(Server, "message", "send", "OneKey", "m", "--key", "k", "--count", "100");
        string[] find = ["message", "find", "OneKey", "--key", "k", "--max"];
        await Eventually.TrueAsync("the note", async () =>
            (await ToolRun.DoneAsync(Server, [.. find, "1000"])).Errors.Contains("messages may be missing", StringComparison.Ordinal));
        Assert.Contains("more than 5 messages match", (await ToolRun.DoneAsync(Server, [.. find, "5"])).Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_search_in_a_queue_takes_all_conditions_and_says_where_it_stops()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Queued", "--queues", "1", "--broker", "broker-a");
        await ToolRun.DoneAsync(Server, "message", "send", "Queued", new string('x', 9000), "--count", "21");
        await ToolRun.DoneAsync(Server, "message", "send", "Queued", "last", "--key", "k");
        string[] find = ["message", "find", "Queued", "--broker", "broker-a", "--queue", "0"];
        var all = await ToolRun.DoneAsync(Server, find);
        Assert.Contains("more than 20 messages match", all.Errors, StringComparison.Ordinal);
        Assert.Contains("(9000 bytes; -o json has all)", all.Output, StringComparison.Ordinal);
        Assert.Equal(1, (await ToolRun.DoneAsync(Server, [.. find, "--key", "k", "-o", "json"])).Json.GetArrayLength());
        Assert.Equal(0, (await ToolRun.DoneAsync(Server, [.. find, "--to", "1h", "-o", "json"])).Json.GetArrayLength());
        var stats = (await ToolRun.DoneAsync(Server, "broker", "stats", "-o", "json")).Json;
        // Midnight may fall between the sends.
        Assert.InRange(stats.EnumerateArray().Single(static one => one.GetProperty("topic").GetString() == "Queued").GetProperty("today")
            .GetInt32(),
            DateTime.Now.TimeOfDay.TotalMinutes < 5 ? 0 : 22, 22);
    }

    [Theory]
    [InlineData("--delay", "1h")]
    [InlineData("--delay-level", "18")]
    public async Task A_message_that_waits_for_its_time_is_found(string option, string value)
    {
        await Server.CreateTopicAsync("Later", cancellationToken: Ct);
        var id = (await ToolRun.DoneAsync(Server, "message", "send", "Later", "x", option, value, "--key", value, "-o", "json"))
            .Json.GetProperty("id").GetString()!;
        await Eventually.TrueAsync("the waiting message", async () =>
            await ToolRun.OfAsync(Server, "message", "show", id, "--topic", "Later", "-o", "json")
            is { ExitCode: 0 } shown && shown.Json.GetProperty("waitsFor").GetString() == "Later");
        var found = await ToolRun.DoneAsync(Server, "message", "find", "Later", "--key", value, "-o", "json");
        Assert.Equal(id, Assert.Single(found.Json.EnumerateArray()).GetProperty("id").GetString());
    }

    [Fact]
    public async Task The_message_of_an_open_transaction_is_shown_but_not_resent()
    {
        await Server.CreateTopicAsync("Undecided", cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(new RocketMQProducerOptions
        {
            NameServers = Server.ConnectionString,
            Group = "undecided",
            TransactionChecker = static (_, _) => new(TransactionState.Unknown),
        }, Ct);
        var half = await producer.SendInTransactionAsync(
            new RocketMQMessage("Undecided", "x"u8.ToArray()), static (_, _) => new(TransactionState.Unknown), Ct);
        var id = half.Send.MessageId;
        await Eventually.TrueAsync("the half message", async () =>
            await ToolRun.OfAsync(Server, "message", "show", id, "--topic", "Undecided") is { ExitCode: 0 });

        var resend = await ToolRun.OfAsync(Server, "message", "resend", id, "--topic", "Undecided");

        Assert.Equal(2, resend.ExitCode);
    }

    [Theory]
    [InlineData("givers", "dead letter")]
    [InlineData("retriers", "retried")]
    public async Task A_failed_message_is_not_shown_as_consumed(string group, string state)
    {
        await Server.CreateTopicAsync("Of-" + group, cancellationToken: Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(
            new() { NameServers = Server.ConnectionString, Group = group, Subscriptions = ["Of-" + group] },
            (_, _) => ValueTask.FromResult(group == "givers" ? ConsumeResult.DeadLetter : ConsumeResult.RetryLater), cancellationToken: Ct);
        var id = (await Server.SendAsync(new("Of-" + group, "x"u8.ToArray()), Ct)).MessageId;
        await Eventually.TrueAsync("the state", async () =>
            (await ToolRun.OfAsync(Server, "message", "show", id, "--topic", "Of-" + group))
                .Output.Contains(state, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Without_a_master_a_backlog_is_a_lower_bound_and_a_setting_stays_unchanged()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { SlavesPerMaster = 1 }, Ct);
        await ToolRun.DoneAsync(server, "group", "create", "waiting");
        var set = await ToolRun.DoneAsync(server, "broker", "set", "broker-a", "maxIndexNum=12345");
        Assert.Contains("takes effect at the next start", set.Output, StringComparison.Ordinal);
        Assert.Contains(server.Brokers[1].Address, set.Errors, StringComparison.Ordinal);
        await Eventually.TrueAsync("the slave's copy", async () =>
            (await server.Admin.Brokers.GetConfigAsync(server.Brokers[1].Address, Ct)).Count > 0 && await HasGroupAsync());
        await server.Broker.StopAsync();
        var list = await ToolRun.OfAsync(server, "group", "list");
        list.Failed(3, "the master of broker-a");
        Assert.Matches("waiting +- +- +unknown", list.Output);

        async Task<bool> HasGroupAsync()
        {
            await using var connection = new RocketMQConnection(new() { NameServers = [server.ConnectionString] });
            var request = Protocol.Remoting.RemotingCommand.CreateRequest(Protocol.Remoting.RequestCode.GetAllSubscriptiongroupConfig);
            return SubscriptionGroupAndVersion.Decode((await connection.DemandAsync(server.Brokers[1].Address, request, Ct)).Body.Span)
                .Groups.ContainsKey("waiting");
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData("4.9")]
    public async Task A_change_of_an_account_keeps_what_it_does_not_name(string? release)
    {
        await using var server = await GuardedServer.StartAsync(
            new() { AclVersion = 1, BehaveLike = release, Accounts = [new("first-one", "first-secret")] });
        Assert.Equal("", (await RunAsync("create shop-service --secret shop-secret --topic A=PUB --topic B=SUB")).Errors);
        (await RunAsync("create shop-service --secret another-secret")).Failed(1, "exists");
        (await RunAsync("delete shop-servise --dry-run")).Failed(4, "there is no account");
        (await RunAsync("update shop-service --secret shop-secret --topic A=WRITE --dry-run")).Failed(2, "A=WRITE");
        var update = await RunAsync("update shop-service --secret shop-secret --topic B=DENY --topic C=PUB");
        if (await server.Admin.Acl.GetAsync(server.Broker.Address, Ct) is { } list)
        {
            Assert.Equal(["A=PUB", "B=DENY", "C=PUB"], list.Accounts.Single(static one => one.AccessKey == "shop-service")
                .TopicPerms.Order());
        }
        else
        {
            update.Failed(1, "lists no accounts", "--force");
        }

        Task<ToolRun> RunAsync(string line) =>
            ToolRun.OfAsync(server, ["account", .. line.Split(' '), .. GuardedServer.AsRoot]);
    }

    [Fact]
    public async Task An_account_that_a_node_has_missed_is_shown_and_completed()
    {
        await using var server = await GuardedServer.StartAsync(
            new() { Masters = 2, AclVersion = 2, Accounts = [new("first-one", "first-secret")] });
        await server.Brokers[0].StopAsync();
        await server.Admin.Users.CreateAsync(new("late", "late-secret", UserInfo.Normal), Ct);
        await server.Brokers[0].StartAsync(Ct);
        Assert.Matches($"late .*{server.Brokers[0].Address}", (await RunAsync("list")).Output);
        (await RunAsync("update late --admin on")).Failed(4, "is missing on", "account create");
        (await RunAsync("update late --enabled off")).Failed(4, "is missing on", "done on " + server.Brokers[1].Address);
        Assert.Equal(UserInfo.Disable, (await server.Admin.Users.GetAsync(server.Brokers[1].Address, "late", Ct))!.UserStatus);
        await RunAsync("update late --enabled on --secret late-secret");
        (await RunAsync("delete late --dry-run --expect broker-c")).Failed(3, "broker-c");
        Assert.Equal(0, (await RunAsync("create late --secret late-secret")).ExitCode);
        Assert.DoesNotContain(server.Brokers[0].Address, (await RunAsync("list")).Output, StringComparison.Ordinal);
        await RunAsync("deny late Topic:A");
        Assert.Contains("replaces 'Deny All Topic:A'", (await RunAsync("allow late Topic:A --dry-run")).Errors, StringComparison.Ordinal);

        Task<ToolRun> RunAsync(string line) =>
            ToolRun.OfAsync(server, ["account", .. line.Split(' '), .. GuardedServer.AsRoot]);
    }

    [Fact]
    public async Task A_variable_that_wins_over_the_context_is_named_and_so_is_the_changed_cluster()
    {
        await RunAsync("context", "add", "staging", "-n", "127.0.0.1:1");
        await RunAsync("context", "use", "staging");
        var created = await RunAsync("topic", "create", "Named", "-o", "json");
        Assert.Contains("wins over the current context staging", created.Errors, StringComparison.Ordinal);
        Assert.Equal(Server.ConnectionString, created.Json.GetProperty("cluster").GetString());

        Task<ToolRun> RunAsync(params string[] args) => ToolRun.OfAsync(Server, host => host with { SettingsFolder = Folder.Path }, args);
    }

    [Fact]
    public async Task Brokers_take_few_lines_at_eighty_columns()
    {
        var run = await ToolRun.OfAsync(static host => host with { IsTerminal = true, Width = 80 }, "broker", "list", "-n",
            Server.ConnectionString);
        Assert.InRange(run.Output.Split('\n').Count(static line => line.Contains("broker-b", StringComparison.Ordinal)), 1, 2);
        Assert.InRange(run.Output.Count(static letter => letter == '\n'), 1, 14);
    }
}

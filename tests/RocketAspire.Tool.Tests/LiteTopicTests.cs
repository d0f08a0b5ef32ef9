using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>Lite topics and long group names on brokers that behave like RocketMQ 5.5.</summary>
[Trait("Run", "Medium")]
public sealed class LiteTopicTests : IDisposable
{
    private const string Declarations = """
        topics:
          - name: Plain
          - name: Chats
            kind: lite
        groups:
          - name: gateways
            attributes:
              lite.bind.topic: Chats
        """;

    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("enableLmq", true)]
    [InlineData("enableMultiDispatch", false)]
    public async Task A_broker_that_lacks_a_setting_gets_no_Lite_topic_and_the_doctor_reports_an_existing_one(string key, bool needsCopy)
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { BehaveLike = "5.5", BrokerSettings = new Dictionary<string, string> { [key] = "false" } }, Ct);
        await server.CreateTopicAsync("Orders", cancellationToken: Ct);
        var file = await FileAsync();
        string[][] commands =
        [
            ["apply", file], ["diff", file], ["topic", "create", "Chats", "--kind", "lite"],
            ["topic", "update", "Orders", "--attribute", "message.type=LITE"],
        ];

        foreach (var command in commands)
        {
            var run = await ToolRun.OfAsync(server, command);
            var text = run.Output + run.Errors;
            Assert.True(run.ExitCode != 0 && text.Contains($"{key}=true", StringComparison.Ordinal), text);
            // A copy would replace the offsets of a broker that has enableLmq already.
            Assert.Equal(needsCopy, text.Contains("lmqConsumerOffset.json", StringComparison.Ordinal));
        }

        var refusal = await Assert.ThrowsAsync<RocketMQTestServerException>(() => server.CreateTopicAsync("Chats", TopicKind.Lite, 1, Ct));
        Assert.Contains($"{key}=false", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(await server.Admin.Topics.ListAsync(Ct), static topic => topic.Kind == TopicKind.Lite);
        Assert.DoesNotContain("Lite", (await ToolRun.OfAsync(server, "doctor")).Output, StringComparison.Ordinal);

        var chats = new TopicConfig { TopicName = "Chats", Attributes = new() { [TopicAttributes.MessageType] = "LITE" } };
        await server.Admin.Topics.CreateOrUpdateAsync(chats, cancellationToken: Ct);
        var doctor = await ToolRun.OfAsync(server, "doctor");
        Assert.Equal(1, doctor.ExitCode);
        Assert.Contains("delivers no message of the Lite topics in Chats", doctor.Output, StringComparison.Ordinal);
        await ToolRun.DoneAsync(server, "topic", "update", "Chats", "--queues", "16");
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_DLedger_group_gets_no_Lite_topic()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { BehaveLike = "5.5", DLedgerNodes = 3 }, Ct);

        (await ToolRun.OfAsync(server, "topic", "create", "Chats", "--kind", "lite")).Failed(1, "with DLedger");
    }

    [Theory]
    [InlineData(null)]
    [InlineData("5.5")]
    public async Task An_applied_Lite_topic_delivers_and_its_backlog_falls_to_zero(string? release)
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { BehaveLike = release }, Ct);
        await ToolRun.DoneAsync(server, "apply", await FileAsync());
        var options = new RocketMQReceiverOptions { NameServers = server.ConnectionString, Group = "gateways", LiteParent = "Chats" };
        await using var receiver = await RocketMQReceiver.StartAsync(options with { LiteTopics = ["a"] }, Ct);
        for (var i = 0; i < 3; i++) await server.SendAsync(new("Chats", "x"u8.ToArray()) { LiteTopic = "a" }, Ct);

        await CompleteAsync();
        Assert.Equal(2, await BacklogAsync("show"));
        await Assert.ThrowsAsync<TimeoutException>(() => server.WaitUntilConsumedAsync("Chats", "gateways", TimeSpan.FromSeconds(0.2), Ct));
        await CompleteAsync();
        await CompleteAsync();
        await server.WaitUntilConsumedAsync("Chats", "gateways", Eventually.Limit, Ct);
        Assert.Equal((0, 0), (await BacklogAsync("show"), await BacklogAsync("why")));
        await receiver.DisposeAsync();
        Assert.Equal((0, 0), (await BacklogAsync("show"), await BacklogAsync("why")));
        Assert.DoesNotContain("Lite", (await ToolRun.OfAsync(server, "doctor")).Output, StringComparison.Ordinal);

        async Task CompleteAsync() => await receiver.CompleteAsync(Assert.Single(await receiver.ReceiveAsync(1, Eventually.Limit, Ct)), Ct);

        async Task<long> BacklogAsync(string verb) =>
            (await ToolRun.DoneAsync(server, "group", verb, "gateways", "-o", "json")).Json.GetProperty("backlog").GetInt64();
    }

    [Fact]
    public async Task A_long_group_name_is_refused_with_the_limit_and_works_on_the_embedded_engine()
    {
        var name = new string('g', 121);
        await using var apache = await RocketMQTestServer.StartAsync(new() { BehaveLike = "5.5" }, Ct);
        await using var engine = await RocketMQTestServer.StartAsync(cancellationToken: Ct);

        var run = await ToolRun.OfAsync(apache, "group", "create", name);

        Assert.True(run.ExitCode != 0 && run.Errors.Contains("longer than 120 characters", StringComparison.Ordinal), run.Errors);
        await Assert.ThrowsAsync<RocketMQTestServerException>(() => apache.CreateGroupAsync(name, cancellationToken: Ct));
        await ToolRun.DoneAsync(engine, "group", "create", name);
    }

    private async Task<string> FileAsync()
    {
        await File.WriteAllTextAsync(_folder["topics.yml"], Declarations, Ct);
        return _folder["topics.yml"];
    }
}

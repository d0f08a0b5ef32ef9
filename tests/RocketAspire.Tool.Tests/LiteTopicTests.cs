using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>Brokers that behave like RocketMQ 5.5 get no Lite topic that they wouldn't deliver.</summary>
public sealed class LiteTopicTests : TemporaryFolderCase
{
    internal const string Declarations = """
        topics:
          - name: Plain
          - name: Chats
            kind: lite
        groups:
          - name: gateways
            attributes:
              lite.bind.topic: Chats
        """;

    [Theory]
    [InlineData("enableLmq", true)]
    [InlineData("enableMultiDispatch", false)]
    public async Task A_broker_that_lacks_a_setting_gets_no_Lite_topic_and_the_doctor_reports_an_existing_one(string key, bool needsCopy)
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { BehaveLike = "5.5", BrokerSettings = new Dictionary<string, string> { [key] = "false" } }, Ct);
        await server.CreateTopicAsync("Orders", cancellationToken: Ct);
        var file = Folder.Write("topics.yml", Declarations);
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
    public async Task A_DLedger_group_gets_no_Lite_topic()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { BehaveLike = "5.5", DLedgerNodes = 3 }, Ct);

        (await ToolRun.OfAsync(server, "topic", "create", "Chats", "--kind", "lite")).Failed(1, "with DLedger");
    }
}

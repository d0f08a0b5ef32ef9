using System.IO.Pipelines;
using System.Text.Json;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary><c>rocketmq mcp</c>, used by the official client.</summary>
public sealed class McpTests(SharedCluster cluster)
{
    private RocketMQTestServer Server => cluster.Server;

    [Fact]
    public async Task Reading_works_at_once_and_changes_are_not_offered()
    {
        await Server.CreateTopicAsync("Read", cancellationToken: Ct);
        await using var assistant = await Assistant.StartAsync(Server);
        var tools = await assistant.Client.ListToolsAsync(cancellationToken: Ct);
        Assert.All(tools, static tool => Assert.True(tool.ProtocolTool.Annotations!.ReadOnlyHint));
        Assert.Equal(
            OperationCatalogue.All.Where(static one => !one.IsChange && !one.IsEndless && !one.IsLocal)
                .Select(static one => $"{one.Noun}_{one.Verb}".Replace('-', '_')),
            tools.Select(static tool => tool.Name).Where(static name => name != "cluster_doctor"));
        Assert.Contains("\"Read\"", await assistant.DoneAsync("topic_show", new() { ["topic"] = "Read" }), StringComparison.Ordinal);
        Assert.Contains("address", await assistant.DoneAsync("cluster_doctor", []), StringComparison.Ordinal);
        Assert.Contains("did you mean Read?",
            await assistant.FailedAsync("topic_show", new() { ["topic"] = "Raed" }), StringComparison.Ordinal);
        Assert.Contains("topic is missing", await assistant.FailedAsync("topic_show", []), StringComparison.Ordinal);
        Assert.Contains("it knows topic", await assistant.FailedAsync("topic_show", new() { ["name"] = "Read" }), StringComparison.Ordinal);
        var unknown =
            await Assert.ThrowsAsync<McpProtocolException>(() => assistant.FailedAsync("topic_delete", new() { ["topic"] = "Read" }));
        Assert.Equal(McpErrorCode.InvalidParams, unknown.ErrorCode);
        Assert.Contains("--allow-changes", unknown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_tells_its_effect_first_and_is_made_once()
    {
        await Server.CreateTopicAsync("Changed", queues: 1, cancellationToken: Ct);
        await using var assistant = await Assistant.StartAsync(Server, "--allow-changes");
        Dictionary<string, object?> message = new() { ["topic"] = "Changed", ["body"] = "x", ["key"] = new[] { "a", "b" } };
        Dictionary<string, object?> confirmed = new(message) { ["confirm"] = true };
        Assert.Contains("effect wasn't told", await assistant.FailedAsync("message_send", confirmed), StringComparison.Ordinal);
        Assert.Contains("Nothing has changed yet", await assistant.DoneAsync("message_send", message), StringComparison.Ordinal);
        Assert.Empty(await Server.GetMessagesAsync("Changed", Ct));
        Assert.Contains("sent to topic", await assistant.DoneAsync("message_send", confirmed), StringComparison.Ordinal);
        Assert.Equal(["a", "b"], Assert.Single(await Server.GetMessagesAsync("Changed", Ct)).Keys);
        Assert.Contains("effect wasn't told", await assistant.FailedAsync("message_send", confirmed), StringComparison.Ordinal);

        // The effect of one deletion doesn't allow another.
        Assert.Contains("lostMessages",
            await assistant.DoneAsync("topic_delete", new() { ["topic"] = "Changed" }), StringComparison.Ordinal);
        await assistant.FailedAsync("topic_delete", new() { ["topic"] = "Other", ["confirm"] = true });
        await assistant.DoneAsync("topic_delete", new() { ["topic"] = "Changed", ["confirm"] = true });
    }

    [Fact]
    public async Task A_send_that_is_not_acknowledged_is_an_error()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { SlavesPerMaster = 1 }, Ct);
        await server.CreateTopicAsync("Orders", cancellationToken: Ct);
        await server.Brokers[1].StopAsync();
        await using var assistant = await Assistant.StartAsync(server, "--allow-changes");
        Dictionary<string, object?> message = new() { ["topic"] = "Orders", ["body"] = "x" };
        await assistant.DoneAsync("message_send", message);

        var failure = await assistant.FailedAsync("message_send", new(message) { ["confirm"] = true });

        Assert.Contains("may still be delivered", failure, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_preview_holds_only_while_it_is_recent_and_true()
    {
        await Server.CreateTopicAsync("Grown", queues: 1, cancellationToken: Ct);
        await using var assistant = await Assistant.StartAsync(Server, "--allow-changes");
        Dictionary<string, object?> confirmed = new() { ["topic"] = "Grown", ["confirm"] = true };
        Assert.Contains("with 0 messages", await assistant.DoneAsync("topic_delete", new() { ["topic"] = "Grown" }),
            StringComparison.Ordinal);
        await ToolRun.DoneAsync(Server, "message", "send", "Grown", "x", "--count", "50");
        Assert.Matches("(?s)effect has changed.*with 50 messages", await assistant.FailedAsync("topic_delete", confirmed));
        assistant.Time.Advance(TimeSpan.FromMinutes(6));
        Assert.Contains("expired", await assistant.FailedAsync("topic_delete", confirmed), StringComparison.Ordinal);
        Assert.Equal(50, (await Server.GetMessagesAsync("Grown", Ct)).Count);
        Assert.Contains(Server.ConnectionString, await assistant.DoneAsync("topic_delete", confirmed), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_long_answer_is_cut_between_rows()
    {
        await Server.CreateTopicAsync("Cut", queues: 1, cancellationToken: Ct);
        await ToolRun.DoneAsync(Server, "message", "send", "Cut", new string('x', 20_000), "--count", "20");
        await using var assistant = await Assistant.StartAsync(Server);
        var text = await assistant.DoneAsync("message_find", new() { ["topic"] = "Cut" });
        Assert.Equal(8, JsonElement.Parse(text[..text.LastIndexOf('\n')]).GetArrayLength());
        Assert.Contains("cut after 8 rows", text, StringComparison.Ordinal);
    }

    /// <summary>The command with a client on its standard input and output.</summary>
    private sealed class Assistant(McpClient client, Task<ToolRun> run, Pipe toTool, ManualTimeProvider time) : IAsyncDisposable
    {
        public McpClient Client { get; } = client;

        public ManualTimeProvider Time { get; } = time;

        public static async Task<Assistant> StartAsync(RocketMQTestServer server, params string[] args)
        {
            var (toTool, fromTool, time) = (new Pipe(), new Pipe(), new ManualTimeProvider());
            var run = ToolRun.OfAsync(
                host => host with { OpenStreams = () => (toTool.Reader.AsStream(), fromTool.Writer.AsStream()), Time = time },
                    ["mcp", "-n", server.ConnectionString, .. args]);
            var transport = new StreamClientTransport(toTool.Writer.AsStream(), fromTool.Reader.AsStream());
            return new Assistant(await McpClient.CreateAsync(transport, cancellationToken: Ct), run, toTool, time);
        }

        public Task<string> DoneAsync(string tool, Dictionary<string, object?> values) => CallAsync(tool, values, isError: false);

        public Task<string> FailedAsync(string tool, Dictionary<string, object?> values) => CallAsync(tool, values, isError: true);

        public async ValueTask DisposeAsync()
        {
            await Client.DisposeAsync();
            await toTool.Writer.CompleteAsync();
            var ended = await run.WaitAsync(Eventually.Limit);
            Assert.Equal((0, "", ""), (ended.ExitCode, ended.Output, ended.Errors));
        }

        private async Task<string> CallAsync(string tool, Dictionary<string, object?> values, bool isError)
        {
            var result = await Client.CallToolAsync(tool, values, cancellationToken: Ct);
            var text = Assert.IsType<TextContentBlock>(Assert.Single(result.Content)).Text;
            Assert.True((result.IsError ?? false) == isError, text);
            return text;
        }
    }
}

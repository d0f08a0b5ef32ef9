using System.Text.RegularExpressions;
using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests;

public sealed class OutputTests(SharedCluster cluster)
{
    private const string LongBody = "a body that is far longer than a narrow terminal, so that it would need more than one row there";

    private RocketMQTestServer Server => cluster.Server;

    [Fact]
    public async Task A_pipe_gets_one_row_for_each_message_without_colours()
    {
        await Server.CreateTopicAsync("Wide", cancellationToken: Ct);
        await ToolRun.DoneAsync(Server, "message", "send", "Wide", LongBody + "\u001b[31m");
        var lines = (await ToolRun.DoneAsync(Server, "message", "find", "Wide")).Output.TrimEnd().Split('\n');
        Assert.Equal(2, lines.Length);
        Assert.EndsWith(LongBody + "\\u001b[31m", lines[1].TrimEnd(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_terminal_gets_a_table_and_a_sentence_when_there_is_nothing()
    {
        var run = await ToolRun.OfAsync(
            Server, static host => host with { IsTerminal = true }, "topic", "list", "--filter", "nothing-has-this-name");
        Assert.Contains("there is no topic", run.Output, StringComparison.Ordinal);
        Assert.Equal("", (await ToolRun.DoneAsync(Server, "topic", "list", "--filter", "nothing-has-this-name")).Output);
        Assert.Equal(0, (await ToolRun.DoneAsync(Server, "topic", "list", "--filter", "nothing-has-this-name", "-o", "json"))
            .Json.GetArrayLength());
    }

    [Theory]
    [InlineData(200)]
    [InlineData(60)]
    public async Task Names_stay_whole_in_a_narrow_terminal(int width)
    {
        var run = await ToolRun.OfAsync(Server, host => host with { IsTerminal = true, Width = width }, "broker", "list");
        // Colours, which depend on the terminal, take no room.
        var shown = Regex.Replace(run.Output, "\\x1b\\[[0-9;]*m", "");
        Assert.Contains(Server.Broker.Address, shown, StringComparison.Ordinal);
        Assert.Contains("out per second", shown, StringComparison.Ordinal);
        Assert.All(shown.Split('\n'), line => Assert.True(line.Length <= width, line));
    }

    [Fact]
    public async Task Each_command_explains_itself()
    {
        Assert.Contains("topic", (await ToolRun.OfAsync("--help")).Output, StringComparison.Ordinal);
        (await ToolRun.OfAsync("completion", "tcsh")).Failed(2, "'bash'", "completion --help");
        var incomplete = await ToolRun.OfAsync("topic");
        Assert.Equal(2, incomplete.ExitCode);
        Assert.Contains("create", incomplete.Errors, StringComparison.Ordinal);
        foreach (var operation in OperationCatalogue.All)
        {
            var help = await ToolRun.OfAsync(operation.Noun, operation.Verb, "--help");
            Assert.Equal(0, help.ExitCode);
            Assert.Contains(operation.Summary.TrimEnd('.'), help.Output, StringComparison.Ordinal);
            Assert.Equal(operation.IsChange, help.Output.Contains("--dry-run", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("rocketmq to", "topic")]
    [InlineData("rocketmq topic sh", "show")]
    [InlineData("rocketmq topic show Compl", "Completed")]
    [InlineData("rocketmq topic create x --kind f", "fifo")]
    [InlineData("rocketmq topic create x --qu", "--queues")]
    [InlineData("rocketmq broker show broker-b", "broker-b")]
    [InlineData("rocketmq publish k", "kubernetes")]
    public async Task Shells_complete_commands_and_names_of_the_cluster(string line, string expected)
    {
        await Server.CreateTopicAsync("Completed", cancellationToken: Ct);
        Assert.Equal(expected, (await ToolRun.DoneAsync(Server, $"[suggest:{line.Length}]", line)).Output.Trim());
    }

    [Fact]
    public async Task An_unfinished_line_offers_no_options_until_one_is_begun()
    {
        var offered = (await ToolRun.OfAsync("[suggest:15]", "rocketmq topic")).Output
            .Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(["clean", "create", "delete", "list", "route", "show", "update"], offered);
    }
}

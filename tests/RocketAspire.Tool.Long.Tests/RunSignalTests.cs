using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>The tool leads a process group of its own, as under a CI runner. Its command sends the signals, and reports each one.</summary>
public sealed class RunSignalTests
{
    /// <summary>The loops start no process, so that the shell takes each signal at once and never merges two.</summary>
    private const string Functions = """
        trap 'echo TERM; seen=TERM' TERM
        trap 'echo HUP; seen=HUP' HUP
        send() { seen=; kill -s $1 -- $2; until [ "$seen" = $1 ]; do :; done; }
        """;

    [Theory]
    [InlineData("sh")]
    [InlineData("setsid", "sh")]
    public async Task The_command_gets_one_SIGTERM_whether_the_tool_or_its_group_is_signalled(params string[] shell)
    {
        // The tool passes SIGHUP on after any SIGTERM that it has received before.
        var script = $"{Functions}; send TERM $PPID; send TERM -$PPID; send HUP $PPID; send TERM $PPID";

        Assert.Equal(["TERM", "TERM", "HUP", "TERM"], await SignalsAsync([.. shell, "-c", script]));
    }

    [Theory]
    [InlineData("$0")]
    [InlineData("-$0")]
    public async Task A_child_that_outlives_the_command_gets_no_second_SIGTERM(string target)
    {
        // The child goes on until the tool kills it.
        var child = $"{Functions}; send HUP $0; send TERM {target}; while :; do sleep 1; done";

        Assert.Equal(["HUP", "TERM"], await SignalsAsync("sh", "-c", """trap : HUP; sh -c "$0" $PPID; exit""", child));
    }

    private static async Task<IEnumerable<string>> SignalsAsync(params string[] command)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the test makes a process group with setsid of util-linux");
        using var folder = new TemporaryFolder();
        // Under nohup, the tool would ignore SIGHUP.
        var (_, output) = await Programs.RunAsync(
            folder.Path, null, "setsid",
            ["env", "--default-signal=HUP", "dotnet", typeof(ToolHost).Assembly.Location, "run", "--proxy", "false", "--", .. command]);
        Assert.Contains("the cluster is ready", output, StringComparison.Ordinal);
        return output.Split('\n').Where(static line => line is "TERM" or "HUP");
    }
}

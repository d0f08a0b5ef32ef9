using System.Diagnostics;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

public sealed class RunTests : TemporaryFolderCase
{
    private static readonly string Tool = typeof(ToolHost).Assembly.Location;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Two_commands_get_clusters_of_their_own_and_their_exit_codes_return()
    {
        using var topics = new TemporaryFolder();
        await File.WriteAllTextAsync(topics["topics.yml"], "topics: [{name: Orders}]", Ct);
        using var with = Start("--topics", topics["topics.yml"], "--", "dotnet", Tool, "topic", "show", "Orders", "--timeout", "20");
        using var without = Start("--", "dotnet", Tool, "topic", "show", "Orders", "--timeout", "20");

        Assert.Equal((0, 4), (await with.ExitAsync(Limit), await without.ExitAsync(Limit)));
        Assert.Contains("broker-a", with.Output, StringComparison.Ordinal);
        Assert.Equal("", without.Output);
        Assert.Empty(Directory.GetDirectories(Folder.Path, "rocketmq-up-*"));
    }

    [Fact]
    public async Task The_command_gets_the_variables_of_an_AppHost_and_what_it_leaves_running_ends()
    {
        // The process in the background keeps the output open, so the output ends only with it.
        using var run = Start(OperatingSystem.IsWindows()
            ? ["--", "cmd", "/c", "start", "/b", "dotnet", Tool, "message", "tail", "TBW102", "&", "set"]
            : ["--", "sh", "-c", "(trap '' TERM; sleep 600) & env"]);

        await run.ExitAsync(Limit);
        var variables = run.Output.Split('\n', StringSplitOptions.TrimEntries)
            .Select(static line => line.Split('=', 2)).ToLookup(static pair => pair[0], static pair => pair[^1]);

        var address = $"{variables["ROCKETMQ_HOST"].Single()}:{variables["ROCKETMQ_PORT"].Single()}";
        Assert.NotEqual("127.0.0.1:9876", address);
        Assert.All((string[])["NAMESRV_ADDR", "ConnectionStrings__rocketmq", "ROCKETMQ_NAMESERVERS"], name =>
            Assert.Equal([address], variables[name]));
        Assert.StartsWith("127.0.0.1:", variables["ROCKETMQ_PROXYENDPOINT"].Single(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_signal_reaches_the_command_and_the_cluster_runs_until_the_command_has_ended()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "a console of Windows sends its events to all of its processes itself");
        using var run = Start(
            "--", "sh", "-c", """trap 'dotnet "$0" topic create Last --timeout 20 && exit 7' TERM; echo ready; while :; do sleep 1; done""",
                Tool);
        Assert.Equal("ready", await run.NextLineAsync(Limit));

        run.Process.AskToStop();

        Assert.Equal(7, await run.ExitAsync(Limit));
        Assert.Empty(Directory.GetDirectories(Folder.Path, "rocketmq-up-*"));
    }

    [Fact]
    public async Task A_pipe_into_head_ends_as_it_does_in_a_shell()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGPIPE");
        using var run = Start("--", "sh", "-c", "while :; do echo tick; done 2>/dev/null | head -n 1");

        Assert.Equal(0, await run.ExitAsync(Limit));
        Assert.Equal("tick\n", run.Output);
    }

    [Fact]
    public async Task A_script_gets_its_arguments_unchanged()
    {
        string[] words = ["a|b&c", "two words"];
        if (OperatingSystem.IsWindows()) Folder.Write("show.cmd", "@echo %1\r\n@echo %2\r\n");
        else Folder.WriteProgram("show", "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");

        using var run = Start(["--", Folder["show"], .. words]);

        await run.ExitAsync(Limit);
        var lines = run.Output.TrimEnd().Split('\n');
        Assert.Equal(words, lines.Select(static line => line.Trim('\r', '"')));
    }

    private RunningProgram Start(params string[] args) => new(new ProcessStartInfo("dotnet", [Tool, "run", .. args])
    {
        Environment = { ["TMPDIR"] = Folder.Path, ["TMP"] = Folder.Path, ["NAMESRV_ADDR"] = "127.0.0.1:1" },
    }.Stoppable());
}

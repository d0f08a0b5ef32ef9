using System.Diagnostics;
using RocketAspire.Hosting.Engines.Distribution;
using RocketAspire.Platform;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The process that Aspire's control plane takes for a node, under each shell that this machine has.</summary>
public sealed class LauncherTests : TemporaryFolderCase
{
    /// <summary>A node takes a second for its end.</summary>
    private const string Node = "trap 'sleep 1; echo orderly; exit 143' TERM; echo up; while :; do sleep 1 & wait $!; done";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    public static TheoryData<string> Shells => ["dash", "bash", "busybox"];

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task It_ends_with_the_nodes_own_exit_code(string shell)
    {
        using var launcher = Start(shell, "exit 5");
        Assert.Equal(5, await launcher.ExitAsync(Limit));
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task It_passes_the_order_to_end_on_and_waits_for_the_node(string shell)
    {
        using var launcher = Start(shell, Node);
        Assert.Equal("up", await launcher.NextLineAsync(Limit));
        Assert.True(SystemProcesses.Current.Terminate(launcher.Id));
        Assert.Equal("orderly", await launcher.NextLineAsync(Limit));
        Assert.Equal(0, await launcher.ExitAsync(Limit));
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task A_node_whose_launcher_was_killed_while_both_were_paused_ends_in_order(string shell)
    {
        using var launcher = Start(shell, Node);
        Assert.Equal("up", await launcher.NextLineAsync(Limit));
        SystemProcesses.Current.Pause(launcher.Id);
        launcher.Process.Kill();
        Assert.Equal("orderly", await launcher.NextLineAsync(Limit));
        await Eventually.TrueAsync("the node to be gone", () => !SystemProcesses.Current.IsLeft(launcher.Id));
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task A_node_that_takes_longer_than_it_may_is_killed(string shell)
    {
        using var launcher = Start(shell, "trap '' TERM; echo up; while :; do sleep 1; done", seconds: 1);
        Assert.Equal("up", await launcher.NextLineAsync(Limit));
        Assert.True(SystemProcesses.Current.Terminate(launcher.Id));
        Assert.Equal(137, await launcher.ExitAsync(Limit));
        await Eventually.TrueAsync("the node to be gone", () => !SystemProcesses.Current.IsLeft(launcher.Id));
    }

    private RunningProgram Start(string shell, string node, int seconds = 20)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "there are no shell scripts on Windows");
        var program = $"/bin/{shell}";
        Assert.SkipUnless(File.Exists(program), $"this machine has no {program}");
        // The launcher and Apache's scripts call sh.
        var sh = Path.Combine(Folder.Path, "sh");
        File.CreateSymbolicLink(sh, program);
        NodeScripts.WriteLauncher(Folder.Path);
        File.WriteAllText(Folder["node"], node);
        var start = new ProcessStartInfo(sh, [NodeScripts.LauncherIn(Folder.Path), $"{seconds}", Folder["home"], Folder["node"]]);
        start.Environment["PATH"] = Folder.Path + Path.PathSeparator + Environment.GetEnvironmentVariable("PATH");
        return new(start);
    }
}

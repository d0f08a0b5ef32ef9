using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests;

/// <summary>The life of the one process in which <c>setup.sh</c> runs its commands.</summary>
public sealed class SetupProcessTests : SetupCase
{
    [Theory]
    [InlineData("")]
    [InlineData("read -r request;")]
    public async Task Its_end_fails_the_script_with_its_last_words(string before) =>
        Assert.Equal(
            (1, "setup.sh: the process of mqadmin has ended during clusterList\nno memory\n"),
            await RunWithAsync($"{before} echo no memory >&2"));

    /// <summary>A shell can't trap INT and HUP when its caller ignores them, as one in the background does.</summary>
    [Fact]
    public async Task A_signal_to_the_script_ends_it_within_a_command()
    {
        var (code, _) = await RunWithAsync("echo $$ >../pid; read -r request; kill -s TERM $PPID; exec sleep 3600");

        Assert.Equal(130, code);
        Assert.False(Directory.Exists("/proc/" + File.ReadAllText(Folder["pid"]).Trim()));
    }

    [Fact]
    public async Task Apaches_release_without_a_JDK_is_told_in_one_line()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Folder.Write("home/lib/rocketmq-tools-5.5.0.jar", "");
        var bin = Directory.CreateDirectory(Folder["bin"]).FullName;
        await Programs.RunAsync(bin, null, "bash", "-c", "ln -s $(type -P cat date dirname grep ls mkdir mktemp rm sh tail touch) .");

        Assert.Equal(
            (1, "setup.sh: there is no javac; install a JDK, or set JAVA_HOME to one\n"),
            await RunWithAsync("", ("PATH", bin), ("JAVA_HOME", "")));
    }

    /// <summary>Also checks that the script removes its folder, which has the secrets.</summary>
    private async Task<(int Code, string Output)> RunWithAsync(string mqadmin, params (string, string)[] variables)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Published.To(Folder["out"], ["--topology", "single", "--publish", "compose"], static cluster => cluster.WithAuthentication());
        Folder.Write("home/bin/mqadmin", mqadmin);
        var temporary = Directory.CreateDirectory(Folder["tmp"]).FullName;
        var run = await TryAsync([("TMPDIR", temporary), .. variables]);
        Assert.Empty(Directory.GetFileSystemEntries(temporary));
        return run;
    }
}

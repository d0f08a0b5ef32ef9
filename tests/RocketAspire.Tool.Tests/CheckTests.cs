using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Lint;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>The commands that the AppHost has as switches.</summary>
public sealed class CheckTests(SharedCluster cluster) : TemporaryFolderCase
{
    [Fact]
    public async Task Lint_says_what_the_switch_says()
    {
        await File.WriteAllTextAsync(Folder["broker.conf"], "brokerName=a\nlistenPort=x\n", Ct);
        await File.WriteAllTextAsync(Folder["good.conf"], "brokerName=a\n", Ct);
        using var expected = new StringWriter();
        var code = LintCommand.Run([LintCommand.Switch, Folder["broker.conf"]], Path.GetFullPath, expected, TextWriter.Null);
        var run = await ToolRun.OfAsync("lint", Folder["broker.conf"]);
        Assert.Equal((code, expected.ToString()), (run.ExitCode, run.Output));
        Assert.Equal(1, run.ExitCode);
        Assert.Equal("listenPort",
            (await ToolRun.OfAsync("lint", Folder["broker.conf"], "-o", "json")).Json[0].GetProperty("setting").GetString());
        Assert.Equal(0, (await ToolRun.OfAsync("lint", Folder["good.conf"])).ExitCode);
        (await ToolRun.OfAsync("lint", Folder["none.conf"])).Failed(2, "none.conf");
        (await ToolRun.OfAsync("lint")).Failed(2, "lint --help");
    }

    [Fact]
    public async Task Doctor_says_what_the_switch_says()
    {
        using var expected = new StringWriter();
        var code = await DoctorCommand.RunAsync(
            [DoctorCommand.Switch, DoctorCommand.NameServersSwitch, cluster.Server.ConnectionString], expected, TextWriter.Null,
                Ct);
        var run = await ToolRun.OfAsync(cluster.Server, "doctor");
        Assert.Equal(code, run.ExitCode);
        Assert.Equal(expected.ToString().Split('\n').Length, run.Output.Split('\n').Length);
        Assert.Equal(1, (await ToolRun.OfAsync("doctor", "-n", "127.0.0.1:1")).ExitCode);
        (await ToolRun.OfAsync("doctor", "-n", "nowhere")).Failed(2, "the port is missing");
    }

    [Fact]
    public async Task The_doctor_fails_when_the_brokers_refuse_its_account()
    {
        await using var guarded = await RocketMQTestServer.StartAsync(
            new() { Accounts = [new("service", "right-secret")] }, Ct);

        var doctor = await ToolRun.OfAsync(guarded, "doctor", "--access-key", "service", "--secret-key", "wrong-secret");

        Assert.Equal(1, doctor.ExitCode);
        Assert.Contains("refuses the account", doctor.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Publish_writes_a_cluster()
    {
        string[] hosts = ["--hosts", "192.0.2.1,192.0.2.2"];
        var run = await ToolRun.OfAsync(["publish", "hosts", "--output-path", Folder["out"], .. hosts]);
        Assert.Equal((0, ""), (run.ExitCode, run.Errors));
        Assert.Contains("next: ", run.Output, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(Folder["out"], "README.md")));
        Assert.Contains("nothing changes", (await ToolRun.OfAsync(["publish", "hosts", "--output-path", Folder["out"], .. hosts])).Output,
            StringComparison.Ordinal);
        (await ToolRun.OfAsync(["publish", "hosts", .. hosts])).Failed(2, "--output-path DIR is missing");
    }
}

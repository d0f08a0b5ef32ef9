using RocketAspire.Hosting.Doctor;
using RocketAspire.Hosting.Lint;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>The commands that the AppHost has as switches.</summary>
public sealed class CheckTests(SharedCluster cluster)
{
    [Fact]
    public async Task Lint_says_what_the_switch_says()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["broker.conf"], "brokerName=a\nlistenPort=x\n", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(folder["good.conf"], "brokerName=a\n", TestContext.Current.CancellationToken);
        using var expected = new StringWriter();
        var code = LintCommand.Run([LintCommand.Switch, folder["broker.conf"]], Path.GetFullPath, expected, TextWriter.Null);
        var run = await ToolRun.OfAsync("lint", folder["broker.conf"]);
        Assert.Equal((code, expected.ToString()), (run.ExitCode, run.Output));
        Assert.Equal(1, run.ExitCode);
        Assert.Equal("listenPort",
            (await ToolRun.OfAsync("lint", folder["broker.conf"], "-o", "json")).Json[0].GetProperty("setting").GetString());
        Assert.Equal(0, (await ToolRun.OfAsync("lint", folder["good.conf"])).ExitCode);
        (await ToolRun.OfAsync("lint", folder["none.conf"])).Failed(2, "none.conf");
        (await ToolRun.OfAsync("lint")).Failed(2, "lint --help");
    }

    [Fact]
    public async Task Doctor_says_what_the_switch_says()
    {
        using var expected = new StringWriter();
        var code = await DoctorCommand.RunAsync(
            [DoctorCommand.Switch, DoctorCommand.NameServersSwitch, cluster.Server.ConnectionString], expected, TextWriter.Null,
                TestContext.Current.CancellationToken);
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
            new() { Accounts = [new("service", "right-secret")] }, TestContext.Current.CancellationToken);

        var doctor = await ToolRun.OfAsync(guarded, "doctor", "--access-key", "service", "--secret-key", "wrong-secret");

        Assert.Equal(1, doctor.ExitCode);
        Assert.Contains("refuses the account", doctor.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Publish_writes_a_cluster()
    {
        using var folder = new TemporaryFolder();
        string[] hosts = ["--hosts", "192.0.2.1,192.0.2.2"];
        var run = await ToolRun.OfAsync(["publish", "hosts", "--output-path", folder["out"], .. hosts]);
        Assert.Equal((0, ""), (run.ExitCode, run.Errors));
        Assert.Contains("next: ", run.Output, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(folder["out"], "README.md")));
        Assert.Contains("nothing changes", (await ToolRun.OfAsync(["publish", "hosts", "--output-path", folder["out"], .. hosts])).Output,
            StringComparison.Ordinal);
        (await ToolRun.OfAsync(["publish", "hosts", .. hosts])).Failed(2, "--output-path DIR is missing");
    }
}

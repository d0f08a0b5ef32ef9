using RocketAspire.Production.Targets;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

public sealed class RefusedStartTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("hosts", "var/lib/rocketmq/private/broker-a.properties.verdict")]
    [InlineData("compose", "start-verdict")]
    [InlineData("kubernetes", "start-verdict")]
    public async Task Only_a_refusal_of_the_start_script_fails_and_it_names_the_folder(string kind, string file)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the node is a shell script");
        var token = TestContext.Current.CancellationToken;
        string[] hosts = kind == "hosts" ? ["--hosts", "127.0.0.1,127.0.0.2"] : [];
        await ToolRun.OfAsync(["publish", kind, .. hosts, "--output-path", _folder["out"]]);
        const string RunsHere = """until [ "$1" = sh ] || [ "$1" = env ]; do shift; done; HOME=${0%/*} "$@" """;
        await File.WriteAllTextAsync(_folder["node"], RunsHere, token);
        var prefix = kind == "hosts" ? _folder.Path : null;
        using var deployment = Deployment.Open(_folder["out"], $"sh \"{_folder["node"]}\"", Eventually.Limit, prefix);
        var master = deployment.Record.Find("broker-a")!;
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[file])!);

        await deployment.DemandNotRefusedAsync(master, token);
        await File.WriteAllTextAsync(_folder[file], "waiting: no answer yet\n", token);
        await deployment.DemandNotRefusedAsync(master, token);
        await File.WriteAllTextAsync(_folder[file], "refused: it is empty; run rocketmq recover FOLDER broker-a\n", token);
        var refusal = await Assert.ThrowsAsync<ToolException>(() => deployment.DemandNotRefusedAsync(master, token));

        Assert.Equal($"it is empty; run rocketmq recover {_folder["out"]} broker-a", refusal.Message.Replace("\"", ""));
    }

    [Fact]
    public async Task A_host_whose_start_script_lacks_the_guard_or_is_unreadable_causes_a_warning()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the node is a shell script");
        var token = TestContext.Current.CancellationToken;
        await ToolRun.OfAsync("publish", "hosts", "--hosts", "127.0.0.1,127.0.0.2", "--output-path", _folder["out"]);
        var current = await File.ReadAllTextAsync(_folder["out/127.0.0.1/run-node.sh"], token);
        await InstallAsync("127.0.0.1", current);
        using var deployment = Deployment.Open(_folder["out"], "env", Eventually.Limit, _folder["{host}"]);

        Assert.StartsWith("warning: it is unknown whether the start scripts of 127.0.0.2", Assert.Single(await WarningsAsync()));

        await InstallAsync("127.0.0.2", "#!/bin/sh\nsh \"$ROCKETMQ_HOME/bin/$1\" -c \"$2\"\n");
        Assert.StartsWith("warning: 127.0.0.2 has old start scripts", Assert.Single(await WarningsAsync()));

        await InstallAsync("127.0.0.2", current);
        Assert.Empty(await WarningsAsync());

        async Task<List<string>> WarningsAsync()
        {
            List<string> said = [];
            await deployment.WarnOfMissingGuardsAsync(said.Add, token);
            return said;
        }

        Task InstallAsync(string host, string script)
        {
            var programs = Directory.CreateDirectory(_folder[$"{host}/usr/local/lib/rocketmq"]);
            return File.WriteAllTextAsync(Path.Combine(programs.FullName, "run-node.sh"), script, token);
        }
    }
}

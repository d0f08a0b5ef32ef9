using RocketAspire.Client;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;
using RocketAspire.Production.Verifying;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Tests.Recovery;

namespace RocketAspire.Tool.Tests.Deployments;

public sealed class RefusedStartTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("hosts", "var/lib/rocketmq/private/broker-a.properties.verdict")]
    [InlineData("compose", "start-verdict")]
    [InlineData("kubernetes", "start-verdict")]
    public async Task Only_a_refusal_of_the_start_script_fails_and_it_names_the_folder(string kind, string file)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the node is a shell script");
        string[] hosts = kind == "hosts" ? ["--hosts", "127.0.0.1,127.0.0.2"] : [];
        await ToolRun.OfAsync(["publish", kind, .. hosts, "--output-path", Folder["out"]]);
        const string RunsHere = """until [ "$1" = sh ] || [ "$1" = env ]; do shift; done; HOME=${0%/*} "$@" """;
        await File.WriteAllTextAsync(Folder["node"], RunsHere, Ct);
        var prefix = kind == "hosts" ? Folder.Path : null;
        using var deployment = Deployment.Open(Folder["out"], $"sh \"{Folder["node"]}\"", Eventually.Limit, prefix);
        var master = deployment.Record.Find("broker-a")!;
        Directory.CreateDirectory(Path.GetDirectoryName(Folder[file])!);

        await deployment.DemandNotRefusedAsync(master, Ct);
        await File.WriteAllTextAsync(Folder[file], "waiting: no answer yet\n", Ct);
        await deployment.DemandNotRefusedAsync(master, Ct);
        await File.WriteAllTextAsync(Folder[file], "refused: it is empty; run rocketmq recover FOLDER broker-a\n", Ct);
        var refusal = await Assert.ThrowsAsync<ToolException>(() => deployment.DemandNotRefusedAsync(master, Ct));

        Assert.Equal($"it is empty; run rocketmq recover {Folder["out"]} broker-a", refusal.Message.Replace("\"", ""));
    }

    [Theory]
    [InlineData("2.0.59", true)]
    [InlineData("2.0.63", false)]
    public async Task Compose_tries_the_offsets_repair_in_the_new_image_before_a_node_stops(string fastjson, bool isRefused)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the engine is a shell script");
        await ToolRun.OfAsync("publish", "compose", "--image-tag", "5.5.0", "--output-path", Folder["out"]);
        foreach (var jar in (string[])["rocketmq-broker-5.5.0", "fastjson2-" + fastjson])
            Folder.Write($"lib/{jar}.jar");
        const string ImageWithoutJdk = """
            image=${0%/*}
            case "$*" in *--entrypoint*) ;; *) echo broker-a && exit ;; esac
            until [ "$1" = -c ]; do shift; done
            ln -s "$(command -v sed)" "$(command -v tail)" "$image"
            ROCKETMQ_HOME=$image JAVA_HOME= PATH=$image /bin/sh "$@"
            """;
        await File.WriteAllTextAsync(Folder["engine"], ImageWithoutJdk, Ct);
        using var deployment = Deployment.Open(Folder["out"], $"sh \"{Folder["engine"]}\"", Eventually.Limit);

        var failure = await Record.ExceptionAsync(() => deployment.PrepareAsync(Ct));

        Assert.Equal(isRefused, failure is not null);
        if (isRefused) Assert.Contains("there is no javac", failure!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    public async Task A_running_container_whose_start_script_lacks_the_guard_fails_verify(string kind)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the engine is a shell script");
        await ToolRun.OfAsync("publish", kind, "--topology", "dledger", "--output-path", Folder["out"]);
        await File.WriteAllTextAsync(Folder["engine"], """case "$*" in *a-n1* | *a-1*) echo old ;; *) echo guard_start ;; esac""", Ct);
        using var deployment = Deployment.Open(Folder["out"], $"sh \"{Folder["engine"]}\"", Eventually.Limit);
        await using var nodes = new StubNodes(deployment.Record);
        await nodes.StartAsync();
        using var reached = new StubDeployment(deployment.Folder, nodes);
        RocketMQClientOptions options = new() { NameServers = ["127.0.0.1:1"], RequestTimeout = Eventually.Limit };
        await using var cluster = await RunningCluster.LookAsync(reached, options, Ct);

        var failure = Assert.Single(await new NodeFileChecks(cluster, deployment, Ct).RunAsync());

        Assert.StartsWith("broker-a-n1 has old start scripts", failure.Message, StringComparison.Ordinal);
        Assert.EndsWith(" broker-a-n1", failure.NextStep, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_containers_of_a_renamed_Compose_folder_are_found()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the engine is a shell script");
        await ToolRun.OfAsync("publish", "compose", "--output-path", Folder["new, too"]);
        string[] lines = [Line("broker-a", "old, gone"), Line("broker-b", "new, too"), Line("setup", "old, gone")];
        await File.WriteAllLinesAsync(Folder["engine"], ["cat <<'END'", .. lines, "END"], Ct);
        using var deployment = Deployment.Open(Folder["new, too"], $"sh \"{Folder["engine"]}\"", Eventually.Limit);

        Assert.Equal([("broker-a", Folder["old, gone"])], await deployment.FindLostFoldersAsync(Ct));

        string Line(string service, string folder) =>
            $$"""{"Service":"{{service}}","Labels":"a=b,com.docker.compose.project.working_dir={{Folder[folder]}},c.d="}""";
    }

    [Fact]
    public async Task An_unfinished_repair_of_queues_fails_verify()
    {
        await using var hosts = await StubHosts.StartAsync();
        await using var cluster = await hosts.LookAsync();
        var checks = new NodeFileChecks(cluster, hosts.Deployment, Ct);
        Assert.Empty(await checks.RunAsync());

        hosts.Write(StubHosts.Slave, "unchecked", "");

        Assert.Equal("a repair of the queues of broker-a-s is unfinished", Assert.Single(await checks.RunAsync()).Message);
    }

    [Fact]
    public async Task A_host_whose_start_script_lacks_the_guard_or_is_unreadable_fails_verify()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the node is a shell script");
        await ToolRun.OfAsync("publish", "hosts", "--hosts", "127.0.0.1,127.0.0.2", "--proxy", "false",
            "--port-offset", $"{FreePorts.Next() - 9876}", "--output-path", Folder["out"]);
        var current = await File.ReadAllTextAsync(Folder["out/127.0.0.1/run-node.sh"], Ct);
        Install("127.0.0.1", current);

        var unknown = Assert.Single(await FailuresAsync());
        Assert.Contains("it is unknown whether the start scripts of 127.0.0.2", unknown, StringComparison.Ordinal);
        Assert.Contains("--with", unknown, StringComparison.Ordinal);

        Install("127.0.0.2", "#!/bin/sh\nsh \"$ROCKETMQ_HOME/bin/$1\" -c \"$2\"\n");
        Assert.Contains("127.0.0.2 has old start scripts", Assert.Single(await FailuresAsync()), StringComparison.Ordinal);

        Install("127.0.0.2", current);
        Assert.Empty(await FailuresAsync());

        async Task<IEnumerable<string>> FailuresAsync()
        {
            var run = await ToolRun.OfAsync("verify", Folder["out"], "--with", "env", "--prefix", Folder["{host}"], "-o", "json");
            return run.Json.EnumerateArray().Select(static finding => finding.GetRawText())
                .Where(static text => text.Contains("\"scripts\"", StringComparison.Ordinal))
                .Where(static text => text.Contains("\"fail\"", StringComparison.Ordinal));
        }

        void Install(string host, string script) => Folder.Write($"{host}/usr/local/lib/rocketmq/run-node.sh", script);
    }
}

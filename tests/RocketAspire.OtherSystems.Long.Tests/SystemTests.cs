using System.Text.Json;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.OtherSystems.Long.Tests;

/// <summary>The packages that this machine packs work on another system.</summary>
public abstract class SystemTests(OtherSystem system, PackedPrograms packed)
{
    private const string Topic = "Orders";
    private const int Queues = 2;
    private const int MessagesPerStep = 50;

    [Fact]
    public async Task A_DLedger_cluster_of_the_packed_server_loses_no_acknowledged_message_when_leaders_are_killed()
    {
        system.SkipUnlessInstalled();
        await using var cluster = new DLedgerCluster(system, await packed.ServerAsync());
        await cluster.StartAsync();
        await cluster.CreateTopicAsync(Topic, Queues);
        await using var producers = await Producers.StartAsync(
            cluster.Topology, Topic, senders: 4, least: 0, Ct);
        await MoreAsync(cluster, producers);

        await cluster.KillLeaderAsync();
        await MoreAsync(cluster, producers);

        // After the second kill, the majority needs the broker that has recovered its store.
        await cluster.StartAsync();
        await cluster.KillLeaderAsync();
        await MoreAsync(cluster, producers);
        await producers.DisposeAsync();

        // The consumers start last, so that they read only what has survived.
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await cluster.WaitAsync(
            () => $"{producers.Count} acknowledged messages ({consumers.Read.Count} were read)",
            () => Task.FromResult(producers.Acknowledged.Keys.All(consumers.Read.ContainsKey)));
        await Verdict.NothingLostAsync(producers, consumers);
    }

    [Fact]
    public async Task The_packed_tool_keeps_Chinese_text_from_a_pipe_through_a_kill_of_its_cluster()
    {
        const string Body = "订单 4711：一盏台灯 🏮";
        system.SkipUnlessInstalled();
        var tool = await packed.ToolAsync();
        using var folder = new TemporaryFolder();
        string[] up = ["up", "--data-path", system.PathOf(folder["我的 数据"]), "--port-offset", "auto", "--output", "json"];
        using (var killed = system.Start(tool, up))
        {
            var nameServers = await NameServersAsync(killed);
            await RunAsync(tool, nameServers, ["topic", "create", Topic]);
            await RunAsync(tool, nameServers, ["message", "send", Topic, "--key", "台灯"], input: Body);
            killed.Kill();
            await killed.ExitAsync(OtherSystem.Limit);
        }

        Assert.NotEmpty(Directory.GetFileSystemEntries(folder["我的 数据"]));
        using var restarted = system.Start(tool, [.. up, "--console", "false"]);
        string[] find = ["message", "find", Topic, "--key", "台灯", "--output", "json"];
        var found = await RunAsync(tool, await NameServersAsync(restarted), find);
        Assert.Contains("一盏台灯", found, StringComparison.Ordinal);
        using var messages = JsonDocument.Parse(found);
        Assert.Equal(Body, Assert.Single(messages.RootElement.EnumerateArray()).GetProperty("body").GetString());
    }

    [Fact]
    public async Task A_program_on_the_packed_test_server_reads_its_messages_after_a_restart_of_the_broker()
    {
        system.SkipUnlessInstalled();
        using var program = system.Start(await packed.TestServerAsync());
        Assert.Equal(
            [system.RuntimeIdentifier, "Orders: sent to Orders", "orders: sent to orders", "a|b: sent to a|b"],
            (await SucceedAsync(program)).Split('\n'));
    }

    private static Task MoreAsync(DLedgerCluster cluster, Producers producers)
    {
        var wanted = producers.Count + MessagesPerStep;
        return cluster.WaitAsync(
            () => $"{wanted} acknowledged messages ({producers.Count} are; failed tries: {producers.Failures})",
            () => Task.FromResult(producers.Count >= wanted));
    }

    private static async Task<string> NameServersAsync(RunningProgram up)
    {
        await up.PrintsAsync("the end of the cluster's JSON object", () => up.OutputLines.Contains("}"), OtherSystem.Limit);
        Assert.False(up.HasExited, $"the cluster ended: {up}");
        using var answer = JsonDocument.Parse(up.Output);
        return answer.RootElement.GetProperty("nameServers").GetString()!;
    }

    private async Task<string> RunAsync(string tool, string nameServers, string[] command, string input = "")
    {
        using var program = system.Start(tool, [.. command, "--name-servers", nameServers, "--timeout", "120"]);
        return await SucceedAsync(program, input);
    }

    /// <summary>Sends the input, waits for the exit code 0 and returns the output.</summary>
    private static async Task<string> SucceedAsync(RunningProgram program, string input = "")
    {
        await program.Input.WriteAsync(input);
        program.Input.Close();
        var code = await program.ExitAsync(OtherSystem.Limit);
        Assert.True(code == 0, program.ToString());
        return string.Join('\n', program.OutputLines);
    }

    public sealed class OnWindows(Wine wine, PackedPrograms programs) : SystemTests(wine, programs), IClassFixture<Wine>;

    public sealed class OnArm64(Qemu qemu, PackedPrograms programs) : SystemTests(qemu, programs), IClassFixture<Qemu>;
}

using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Programs;
using RocketAspire.TestSupport;

#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>A cluster that can't start ends its deployment, and the next one can repair it.</summary>
public sealed class DeployRepairTests : ComposeDeployCase
{
    private const string Elected = "--topology=dledger";

    [Fact]
    public async Task A_node_that_keeps_restarting_ends_the_wait_with_its_log_and_the_set_up_is_removed()
    {
        Deployment.Shape = cluster => cluster.ApplicationBuilder.Services.AddSingleton<CommandRunner>(async (words, onLine, token) =>
        {
            if (!words.Contains("-T")) return await Deployment.AnswerAsync(words, onLine, token);
            Deployment.Calls.Clear();
            Docker.Containers[^1].Restarts = 3;
            return await new TaskCompletionSource<ProgramAnswer>().Task.WaitAsync(token);
        });
        await Deployment.RefusesAsync("broker-a keeps restarting with exit code 1, and its log ends with: java.lang.OutOfMemoryError");
        Assert.Equal("docker rm --force rocketmq-deployment-setup", Deployment.Calls[^1]);
    }

    [Fact]
    public async Task A_broker_that_refuses_its_store_ends_the_wait_with_the_next_command()
    {
        const string Verdict = "refused: broker-a has an empty store; run rocketmq recover FOLDER broker-a\n";
        Deployment.Shape = cluster => cluster.ApplicationBuilder.Services.AddSingleton<CommandRunner>(async (words, onLine, token) =>
        {
            var answer = await Deployment.AnswerAsync(words, onLine, token);
            if (!words.Contains("--wait")) return answer;
            Docker.Containers[^1].Health = new { Status = "starting", Log = new[] { new { Output = Verdict } } };
            return await new TaskCompletionSource<ProgramAnswer>().Task.WaitAsync(token);
        });
        await Deployment.RefusesAsync("broker-a has an empty store; run rocketmq recover ");
    }

    [Fact]
    public async Task A_paused_node_is_named_as_the_reason_of_a_failed_start()
    {
        await Deployment.DeploysAsync();
        (Docker.Containers[^1].IsPaused, Docker.Failing) = (true, "--no-recreate namesrv-1 broker-a");
        await Deployment.RefusesAsync("broker-a is paused; run docker compose -p rocketmq unpause broker-a");
    }

    [Fact]
    public async Task An_empty_cluster_without_accounts_is_not_opened_to_other_machines_by_its_replacement()
    {
        await Deployment.DeploysAsync("--accounts=false");
        Docker.HasMessages = false;

        await Deployment.RefusesAsync("other machines would reach broker-a without an account", "--host=192.0.2.1");
    }

    [Theory]
    [InlineData(false, 9976)]
    [InlineData(true, 9876)]
    public async Task A_broken_cluster_gets_other_ports_only_without_messages(bool hasMessages, int port)
    {
        await Deployment.DeploysAsync();
        (Docker.Containers[0].IsRunning, Docker.HasMessages) = (false, hasMessages);
        await Deployment.RunAsync("deploy", "--port-offset=100");
        Assert.Equal((TestDeployment.Services, port), (Deployment.Calls[^1], Record.Nodes[0].Port));
    }

    [Fact]
    public async Task The_topology_changes_only_where_the_target_confirms_that_it_holds_no_message()
    {
        await Deployment.DeploysAsync(Elected);
        var (machine, volumes) = (Docker, Docker.Volumes.ToHashSet());
        await Deployment.RefusesAsync("messages");

        Docker = new() { HasMessages = false };
        await Deployment.RefusesAsync("messages");

        (Docker, machine.HasMessages) = (machine, false);
        Assert.Contains("holds no message, so all its nodes are replaced", await Deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Equal(["namesrv-1", "broker-a"], Docker.Containers.Select(static one => one.Service));
        Assert.DoesNotContain(Deployment.Calls, static call => call.Contains("volume rm") || call.Contains("--volumes"));
        Assert.ProperSuperset(volumes, Docker.Volumes);
        await Deployment.DeploysAsync();
    }

    [Fact]
    public async Task A_message_that_arrives_during_the_build_keeps_the_nodes_and_their_record()
    {
        await Deployment.DeploysAsync(Elected);
        var (files, count) = (Files(), Docker.Containers.Count);
        Docker.HasMessages = false;
        Deployment.Shape = cluster =>
            cluster.ApplicationBuilder.Pipeline.AddStep("send", _ => Task.FromResult(Docker.HasMessages = true), requiredBy: "up-env");

        await Deployment.RefusesAsync("no longer confirms that it holds no message");

        Assert.Equal(files, Files());
        Assert.Equal(count, Docker.Containers.Count(static one => one.IsRunning));
    }

    [Fact]
    public async Task No_container_asks_for_more_processors_than_the_machine_has()
    {
        Docker.Processors = 1;
        await Deployment.DeploysAsync();
        var limits = File.ReadLines(Path.Combine(Deployment.ClusterFolder, "docker-compose.yml"))
            .Where(static one => one.Contains("cpus:"));
        Assert.Equal(["    cpus: 1"], limits.Distinct());
    }

    [Fact]
    public async Task Only_a_readable_store_without_an_entry_counts_as_empty()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Assert.False(await IsEmptyAsync());
        var log = Path.Combine(Directory.CreateDirectory(Deployment.Folder["store/dledger-n0/data"]).FullName, new string('0', 20));
        File.WriteAllText(Deployment.Folder["store/lock"], "lock");
        File.WriteAllBytes(log, new byte[8192]);
        Assert.True(await IsEmptyAsync());
        File.WriteAllBytes(log, [0, 0, 0, 0x10, .. new byte[8192]]);
        Assert.False(await IsEmptyAsync());

        async Task<bool> IsEmptyAsync() => EmptyStore.IsConfirmedBy(
            await new OuterProgram(EmptyStore.Command(Deployment.Folder["store"]), TimeSpan.FromMinutes(1)).AskAsync());
    }

    [Fact]
    public async Task An_interruption_ends_the_program_and_its_children()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        using var interruption = new CancellationTokenSource();
        var child = "";
        var program = new OuterProgram(["sh", "-c", "sleep 600 & echo $!; wait"], TimeSpan.FromMinutes(1))
        {
            Token = interruption.Token,
            OnLine = line =>
            {
                child = line;
                return interruption.CancelAsync();
            },
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => program.AskAsync());
        await Eventually.TrueAsync("the end of the child", () => !Directory.Exists($"/proc/{child}/cwd/."));
    }
}

using System.Text.Json;
using RocketAspire.Clusters.Programs;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Records;
using RocketAspire.Hosting.Deploying;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>What <c>aspire deploy</c> asks of Docker, and when it stops. <c>DeployRunTests</c> runs it with containers.</summary>
[Trait("Run", "Medium")]
public sealed class ComposeDeployTests : IDisposable
{
    private const string Compose = "docker compose -p rocketmq -f OUT/docker-compose.yml ";

    private readonly TestDeployment _deployment;
    private string? _containers;
    private string? _owner;
    private string? _failing;
    private bool _hasVolumes;

    public ComposeDeployTests() => _deployment = new(static () => new DockerComposeEnvironmentResource(), Answer);

    private IEnumerable<string> ComposeCalls => _deployment.Calls.Where(static call => call.StartsWith(Compose, StringComparison.Ordinal))
        .Select(static call => call[Compose.Length..]);

    public void Dispose() => _deployment.Dispose();

    [Fact]
    public async Task A_cluster_is_started_and_set_up_before_the_services_join_its_network()
    {
        await _deployment.DeploysAsync();
        Assert.Equal(
            [
                "rm --force prepare", "up --detach --wait namesrv-1 broker-a", "run --rm --no-deps -T setup",
                "up --detach --wait --no-deps proxy", "up --detach --no-deps dashboard",
            ],
            ComposeCalls);
        var file = File.ReadAllText(_deployment.Folder["out/docker-compose.yaml"]).ReplaceLineEndings("\n");
        Assert.Contains("IMAGE}\"\n    networks:\n    - \"aspire\"\n    - rocketmq_default\n  web:", file, StringComparison.Ordinal);
        Assert.Contains("- \"aspire\"\nnetworks:", file, StringComparison.Ordinal);
        Assert.Contains("  rocketmq_default:\n    name: rocketmq_default\n    external: true", file, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_running_cluster_gets_its_declarations_and_stops_a_deployment_that_changes_its_nodes()
    {
        await _deployment.DeploysAsync();
        StartAsPublished();
        _deployment.Shape = static cluster => cluster.AddTopic("refunds");
        await _deployment.DeploysAsync();
        Assert.Contains("up --detach --wait --no-recreate namesrv-1 broker-a", ComposeCalls);
        Assert.Contains("run --rm --no-deps -T setup", ComposeCalls);

        _deployment.Shape = static cluster => cluster.WithNameServers(2);
        await _deployment.RefusesAsync(
            "broker-a of rocketmq must restart for this publish, so no service was deployed; run rocketmq restart ");
        Assert.Empty(ComposeCalls);
        StartAsPublished();
        await _deployment.DeploysAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_secret_is_generated_beside_nodes_or_volumes(bool isRunning)
    {
        _deployment.Shape = static cluster => cluster.WithAuthentication();
        await _deployment.DeploysAsync();
        var secrets = SecretsFile.Read(_deployment.ClusterFolder);
        if (isRunning) StartAsPublished();
        (_hasVolumes, _deployment.Output) = (true, "fresh");

        await _deployment.RefusesAsync("has a cluster already, and new secrets would lock its clients out");
        Assert.False(Directory.Exists(_deployment.ClusterFolder));
        await _deployment.DeploysAsync([.. secrets.Select(static pair => $"--Parameters:{pair.Key}={pair.Value}")]);
        Assert.Equal(secrets, SecretsFile.Read(_deployment.ClusterFolder));
    }

    [Fact]
    public async Task A_folder_that_was_published_with_other_secrets_stops_the_deployment()
    {
        _deployment.Shape = static cluster => cluster.WithAuthentication();
        await _deployment.DeploysAsync();
        StartAsPublished();
        _deployment.Output = "fresh";
        await _deployment.RunAsync("publish", "--ASPIRE_HOME=" + _deployment.Folder["other-home"]);
        await _deployment.RefusesAsync("runs with other secrets than");
    }

    [Fact]
    public async Task Only_the_folder_with_the_record_changes_or_removes_nodes()
    {
        _deployment.Shape = static cluster => cluster.WithNameServers(2);
        await _deployment.DeploysAsync();
        StartAsPublished();
        (_deployment.Shape, _deployment.Output) = (static _ => { }, "fresh");
        await _deployment.RefusesAsync("would change or remove them: broker-a, namesrv-2;");
        await _deployment.RunAsync("publish");
        await _deployment.RefusesAsync("would change or remove them: namesrv-2;");
    }

    [Fact]
    public async Task The_addresses_of_a_former_target_are_no_answer_for_one_without_a_cluster()
    {
        await _deployment.DeploysAsync();
        _deployment.Environment = static () => new AzureContainerAppEnvironmentResource();
        await _deployment.RefusesAsync("PublishAsExisting");
    }

    [Fact]
    public async Task The_project_of_another_application_is_refused_until_it_is_gone()
    {
        await _deployment.DeploysAsync();
        StartAsPublished();
        _deployment.Output = "staging";
        await _deployment.RefusesAsync("/production; give this one its own with RocketMQ:rocketmq:ComposeProject", "--environment=Staging");
        Assert.Empty(ComposeCalls);

        _containers = null;
        await _deployment.DeploysAsync("--environment=Staging");
        Assert.EndsWith("/staging", _owner, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("AppHost/production/1111", "1111", true)]
    [InlineData("AppHost/production", "1111", true)]
    [InlineData("AppHost/production/2222", "1111", false)]
    [InlineData("AppHost/production/2222", null, false)]
    public void The_id_of_its_project_tells_an_AppHost_from_another_of_the_same_name(string mark, string? id, bool isOwner) =>
        Assert.Equal(isOwner, new DeployedApplication("AppHost/production", id).Owns(mark));

    [Fact]
    public async Task A_cluster_that_was_started_by_hand_is_taken_over_only_from_its_folder()
    {
        await _deployment.RunAsync("publish");
        StartAsPublished();
        _deployment.Output = "other";
        await _deployment.RefusesAsync("the Compose project rocketmq runs from ");

        // As the AppHost's code of a pipeline of 0.2.0 writes it.
        _deployment.ApplicationFile += "\n  rocketmq_default:\n    external: true";
        Assert.Contains("so this deployment leaves rocketmq as it is", await _deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Equal((Services, 0, null), (_deployment.Calls[^1], ComposeCalls.Count(), _owner));

        _deployment.Output = "out";
        await _deployment.DeploysAsync();
        Assert.NotNull(_owner);
    }

    [Theory]
    [InlineData("namesrv-1 broker-a")]
    [InlineData("-T setup")]
    [InlineData("--no-deps proxy")]
    public async Task A_part_that_fails_stops_the_deployment(string part)
    {
        _failing = part;
        await _deployment.RefusesAsync(part + " failed: no space left");
    }

    [Fact]
    public async Task A_folder_that_can_t_be_written_stops_the_deployment_before_Compose_runs()
    {
        Directory.CreateDirectory(_deployment.ClusterFolder);
        File.WriteAllText(Path.Combine(_deployment.ClusterFolder, "notes.txt"), "mine");
        await _deployment.RefusesAsync("Step 'publish-rocketmq' failed");
        Assert.DoesNotContain(_deployment.Calls, static call => call.StartsWith("docker compose", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_dashboard_that_fails_is_a_warning()
    {
        _failing = "dashboard";
        Assert.Contains("dashboard of rocketmq didn't start: no space left", await _deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Equal(Services, _deployment.Calls[^1]);
    }

    [Theory]
    [InlineData("--hosts=192.0.2.1")]
    [InlineData("--Parameters:rocketmq-name-servers=192.0.2.1:9876")]
    public async Task A_cluster_that_the_user_runs_is_only_published(string setting)
    {
        await _deployment.DeploysAsync(setting);
        Assert.Equal([Services], _deployment.Calls);
    }

    [Fact]
    public async Task Without_its_deployment_the_services_join_the_network_of_a_running_cluster_or_cause_a_warning()
    {
        (_deployment.Shape, _failing) = (static cluster => cluster.WithoutDeployment(), "rocketmq_default");
        Assert.Contains("the services can't reach rocketmq: start", await _deployment.RunAsync(), StringComparison.Ordinal);
        _failing = null;
        await _deployment.DeploysAsync();
        Assert.Equal(["docker network inspect rocketmq_default", Services], _deployment.Calls);
        Assert.Contains("rocketmq_default", File.ReadAllText(_deployment.Folder["out/docker-compose.yaml"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fresh_checkout_is_told_each_missing_parameter_and_git_ignores_the_secrets_of_the_services()
    {
        _deployment.Shape = static cluster => cluster.WithAuthentication();
        await _deployment.DeploysAsync();
        Assert.Contains(".env.*", File.ReadAllLines(_deployment.Folder["out/.gitignore"]));
        File.Delete(Path.Combine(_deployment.ClusterFolder, ".env"));
        var refusal = await _deployment.RunAsync();
        Assert.Contains("Parameters__rocketmq_nodes_secret", refusal, StringComparison.Ordinal);
        Assert.Contains("Parameters__rocketmq_service_shop_secret", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_first_start_that_fails_is_told_how_to_start_over()
    {
        _failing = "-T setup";
        await _deployment.RefusesAsync("to start over with another PortOffset, run docker compose -p rocketmq down --volumes");
        StartAsPublished();
        Assert.DoesNotContain("start over", await _deployment.RunAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_environment_that_runs_no_cluster_deploys_no_service_without_one()
    {
        using var azure = new TestDeployment(static () => new AzureContainerAppEnvironmentResource(), Answer);
        await azure.RefusesAsync("can't reach rocketmq; name a cluster that runs with PublishAsExisting");
        await azure.DeploysAsync("--Parameters:rocketmq-name-servers=192.0.2.1:9876");
    }

    private ProgramAnswer Answer(string call)
    {
        if (_failing is not null && call.EndsWith(_failing, StringComparison.Ordinal)) return new(1, "", "no space left\n");
        switch (call.Split(' ')[1..])
        {
            case ["ps", ..]:
                return Says(_containers is null ? "" : "an-id\n");
            case ["container", "inspect", ..]:
                return Says(_containers!);
            case ["volume", "ls", ..]:
                return Says(_hasVolumes ? "rocketmq_broker-a\n" : "");
            case ["volume", "inspect", ..]:
                return _owner is null ? new(1, "", "no such volume") : Says(_owner + "\n");
            case ["volume", "create", "--label", var label, _]:
                _owner = label.Split('=')[1];
                break;
        }

        return Says();
    }

    /// <summary>Makes Docker report the nodes of the folder.</summary>
    private void StartAsPublished()
    {
        var folder = FormerFolder.Open(_deployment.ClusterFolder);
        var secrets = folder.Secrets.Select(static pair => $"{pair.Key}={pair.Value}");
        _containers = JsonSerializer.Serialize(folder.Record!.Active.Select(node => new
        {
            State = new { Running = true },
            Config = new
            {
                Env = secrets.Append($"{Publication.RevisionVariable}={node.Revision}"),
                Labels = new Dictionary<string, string>
                {
                    ["com.docker.compose.service"] = node.Name,
                    ["com.docker.compose.project.working_dir"] = folder.Path,
                },
            },
        }));
    }
}

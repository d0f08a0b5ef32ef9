using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>What <c>aspire deploy</c> asks of Docker, and when it stops. <c>DeployRunTests</c> runs it with containers.</summary>
public sealed class ComposeDeployTests : ComposeDeployCase
{
    private const string Setup = "run --rm --no-deps --name rocketmq-deployment-setup -e SETUP_KEEPS_RIGHTS=yes -T setup";

    [Fact]
    public async Task A_cluster_is_started_and_set_up_before_the_services_join_its_network()
    {
        await Deployment.DeploysAsync();
        Assert.Equal(
            [
                "rm --force prepare setup", "up --detach --wait namesrv-1 broker-a", Setup,
                "up --detach --wait --no-deps proxy", "up --detach --no-deps dashboard",
            ],
            ComposeCalls);
        var file = File.ReadAllText(Deployment.Folder["out/docker-compose.yaml"]).ReplaceLineEndings("\n");
        Assert.Contains("IMAGE}\"\n    networks:\n    - \"aspire\"\n    - rocketmq_default\n  web:", file, StringComparison.Ordinal);
        Assert.Contains("- \"aspire\"\nnetworks:", file, StringComparison.Ordinal);
        Assert.Contains("  rocketmq_default:\n    name: rocketmq_default\n    external: true", file, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_running_cluster_gets_its_declarations_and_stops_a_deployment_that_changes_its_nodes()
    {
        await Deployment.DeploysAsync();
        Deployment.Shape = static cluster => cluster.AddTopic("refunds");
        await Deployment.DeploysAsync();
        Assert.Contains("up --detach --wait --no-recreate namesrv-1 broker-a", ComposeCalls);
        Assert.Contains(Setup, ComposeCalls);

        Deployment.Shape = static cluster => cluster.WithNameServers(2);
        await Deployment.RefusesAsync(
            "broker-a of rocketmq must restart for this publish, so no service was deployed; run rocketmq restart ");
        Assert.Empty(ComposeCalls);
        Docker.Start(Deployment.ClusterFolder);
        await Deployment.DeploysAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_secret_is_generated_beside_nodes_or_volumes(bool isRunning)
    {
        Deployment.Shape = static cluster => cluster.WithAuthentication();
        await Deployment.DeploysAsync();
        var secrets = SecretsFile.Read(Deployment.ClusterFolder);
        if (!isRunning) Docker.Containers.Clear();
        Deployment.Output = "fresh";

        await Deployment.RefusesAsync("has a cluster already, and new secrets would lock its clients out");
        Assert.False(Directory.Exists(Deployment.ClusterFolder));
        await Deployment.DeploysAsync([.. secrets.Select(static pair => $"--Parameters:{pair.Key}={pair.Value}")]);
        Assert.Equal(secrets, SecretsFile.Read(Deployment.ClusterFolder));
    }

    [Fact]
    public async Task A_folder_that_was_published_with_other_secrets_stops_the_deployment()
    {
        Deployment.Shape = static cluster => cluster.WithAuthentication();
        await Deployment.DeploysAsync();
        Deployment.Output = "fresh";
        await Deployment.RunAsync("publish", "--ASPIRE_HOME=" + Deployment.Folder["other-home"]);
        await Deployment.RefusesAsync("runs with other secrets than");
    }

    [Fact]
    public async Task Only_the_folder_with_the_record_changes_or_removes_nodes()
    {
        Deployment.Shape = static cluster => cluster.WithNameServers(2);
        await Deployment.DeploysAsync();
        (Deployment.Shape, Deployment.Output) = (static _ => { }, "fresh");
        await Deployment.RefusesAsync("would change or remove them: broker-a, namesrv-2;");
        await Deployment.RunAsync("publish");
        await Deployment.RefusesAsync("would change or remove them: namesrv-2;");
    }

    [Fact]
    public async Task The_addresses_of_a_former_target_are_no_answer_for_one_without_a_cluster()
    {
        await Deployment.DeploysAsync();
        Deployment.Environment = static () => new AzureContainerAppEnvironmentResource();
        await Deployment.RefusesAsync("PublishAsExisting");
    }

    [Fact]
    public async Task The_project_of_another_application_is_refused_until_it_is_gone()
    {
        await Deployment.DeploysAsync();
        Deployment.Output = "staging";
        await Deployment.RefusesAsync("/production; give this one its own with RocketMQ:rocketmq:ComposeProject", "--environment=Staging");
        Assert.Empty(ComposeCalls);

        Docker.Containers.Clear();
        Docker.Volumes.Clear();
        await Deployment.DeploysAsync("--environment=Staging");
        Assert.EndsWith("/staging", Docker.Owners.Values.Single(), StringComparison.Ordinal);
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
        await Deployment.RunAsync("publish");
        Docker.Start(Deployment.ClusterFolder);
        Deployment.Output = "other";
        await Deployment.RefusesAsync("the Compose project rocketmq runs from ");

        // As the AppHost's code of a pipeline of 0.2.0 writes it.
        Deployment.ApplicationFile += "\n  rocketmq_default:\n    external: true";
        Assert.Contains("so this deployment leaves rocketmq as it is", await Deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Equal((Services, 0, 0), (Deployment.Calls[^1], ComposeCalls.Count(), Docker.Owners.Count));

        Deployment.Output = "out";
        Assert.Contains("run aspire deploy, then run rocketmq restart", await Deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Single(Docker.Owners);
        await Deployment.RunAsync();
        Docker.Start(Deployment.ClusterFolder);
        await Deployment.DeploysAsync();
    }

    [Theory]
    [InlineData("namesrv-1 broker-a")]
    [InlineData("-T setup")]
    [InlineData("--no-deps proxy")]
    public async Task A_part_that_fails_stops_the_deployment(string part)
    {
        Docker.Failing = part;
        await Deployment.RefusesAsync(part + " failed: no space left");
    }

    [Fact]
    public async Task A_folder_that_can_t_be_written_stops_the_deployment_before_Compose_runs()
    {
        Directory.CreateDirectory(Deployment.ClusterFolder);
        File.WriteAllText(Path.Combine(Deployment.ClusterFolder, "notes.txt"), "mine");
        await Deployment.RefusesAsync("Step 'publish-rocketmq' failed");
        Assert.DoesNotContain(Deployment.Calls, static call => call.StartsWith("docker compose", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_dashboard_that_fails_is_a_warning()
    {
        Docker.Failing = "dashboard";
        Assert.Contains("dashboard of rocketmq didn't start: no space left", await Deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Equal(Services, Deployment.Calls[^1]);
    }

    [Theory]
    [InlineData("--hosts=192.0.2.1")]
    [InlineData("--Parameters:rocketmq-name-servers=192.0.2.1:9876")]
    public async Task A_cluster_that_the_user_runs_is_only_published(string setting)
    {
        await Deployment.DeploysAsync(setting);
        Assert.Equal([Services], Deployment.Calls.Where(static call => !call.StartsWith("docker ps ", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Without_its_deployment_the_services_join_the_network_of_a_running_cluster_or_cause_a_warning()
    {
        (Deployment.Shape, Docker.Failing) = (static cluster => cluster.WithoutDeployment(), "rocketmq_default");
        Assert.Contains("the services can't reach rocketmq: start", await Deployment.RunAsync(), StringComparison.Ordinal);
        Docker.Failing = null;
        await Deployment.DeploysAsync();
        Assert.Equal(["docker network inspect rocketmq_default", Services], Deployment.Calls[1..]);
        Assert.Contains("rocketmq_default", File.ReadAllText(Deployment.Folder["out/docker-compose.yaml"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fresh_checkout_is_told_each_missing_parameter_and_git_ignores_the_secrets_of_the_services()
    {
        Deployment.Shape = static cluster => cluster.WithAuthentication();
        await Deployment.DeploysAsync();
        Assert.Contains(".env.*", File.ReadAllLines(Deployment.Folder["out/.gitignore"]));
        File.Delete(Path.Combine(Deployment.ClusterFolder, ".env"));
        var refusal = await Deployment.RunAsync();
        Assert.Contains("Parameters__rocketmq_nodes_secret", refusal, StringComparison.Ordinal);
        Assert.Contains("Parameters__rocketmq_service_shop_secret", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_environment_that_runs_no_cluster_deploys_no_service_without_one()
    {
        using var azure = new TestDeployment(static () => new AzureContainerAppEnvironmentResource(), static _ => Says());
        await azure.RefusesAsync("can't reach rocketmq; name a cluster that runs with PublishAsExisting");
        await azure.DeploysAsync("--Parameters:rocketmq-name-servers=192.0.2.1:9876");
    }
}

using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>Staging and production of one AppHost share neither a record, nor a secret, nor their services.</summary>
public sealed class DeployEnvironmentTests : ComposeDeployCase
{
    private const string Staging = "--environment=Staging";
    private const string Administrator = "--Parameters:rocketmq-administrator-secret=knownToAllTesters";
    private const string SamePath = "--AppHostSha=0123ABCDEF";

    private static readonly string[] OwnProject =
        [Staging, SamePath, "--RocketMQ:rocketmq:ComposeProject=staging", "--RocketMQ:rocketmq:PortOffset=100"];

    public DeployEnvironmentTests() => Deployment.Shape = static cluster => cluster.WithAuthentication();

    [Theory]
    [InlineData("deploy", false)]
    [InlineData("deploy", true)]
    [InlineData("publish", true)]
    [InlineData("prepare-env", true)]
    public async Task Staging_gets_its_own_folder_and_changes_nothing_of_production(string step, bool isReleased)
    {
        await (isReleased ? DeployAsReleasedAsync() : Deployment.DeploysAsync());
        var (production, secrets, files) = (Docker, Docker.Secrets, Files());

        Docker = new();
        Assert.DoesNotContain("Error", await Deployment.RunAsync(step, Staging, Administrator), StringComparison.Ordinal);
        var own = SecretsFile.Read(Deployment.ClusterFolder + ".staging");
        await Deployment.DeploysAsync(Staging);
        Assert.Equal(own, Docker.Secrets);
        Assert.Empty(own.Values.Intersect(secrets.Values));
        Assert.Equal(files, Files());

        Docker = production;
        await Deployment.RunAsync();
        Assert.Equal((TestDeployment.Services, "production"), (Deployment.Calls[^1], Record.Environment));
        Assert.Equal(secrets, Docker.Secrets);
    }

    [Fact]
    public async Task A_released_folder_belongs_to_staging_when_staging_runs_its_cluster()
    {
        await DeployAsReleasedAsync(Staging);
        var (staging, secrets) = (Docker, Docker.Secrets);
        CheckOut("runner", hasSecrets: true);

        Docker = new();
        Assert.Contains("rocketmq.production", await Deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Empty(Docker.Secrets.Values.Intersect(secrets.Values));

        Docker = staging;
        await Deployment.RunAsync("deploy", Staging);
        Assert.Equal((TestDeployment.Services, "staging"), (Deployment.Calls[^1], Record.Environment));
        Assert.Equal(secrets, Docker.Secrets);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_environment_that_shared_a_released_folder_keeps_those_secrets_only_for_a_cluster_that_has_them(bool runs)
    {
        await DeployAsReleasedAsync();
        var (production, secrets) = (Docker, Docker.Secrets);
        var cache = Directory.GetFiles(Deployment.Folder[Deployment.Home], "production.json", SearchOption.AllDirectories).Single();
        File.Copy(cache, Path.Combine(Path.GetDirectoryName(cache)!, "staging.json"));
        var staging = new TestDocker();
        staging.Owners["rocketmq_application"] =
            production.Owners.Values.Single().Replace("production", "staging", StringComparison.Ordinal);
        if (runs) staging.Start(Deployment.ClusterFolder);
        await Deployment.RunAsync();

        Docker = staging;
        await Deployment.RunAsync("deploy", Staging);

        Assert.Equal(TestDeployment.Services, Deployment.Calls[^1]);
        Assert.Equal(runs ? secrets.Count : 0, Docker.Secrets.Intersect(secrets).Count());
        Assert.Equal(production.Volumes, staging.Volumes);
    }

    [Theory]
    [InlineData(@"C:\shop\out\.env.Production")]
    [InlineData(null)]
    public async Task On_the_machine_of_production_the_advice_leads_staging_to_its_own_cluster_and_services(string? environmentFile)
    {
        await Deployment.DeploysAsync(SamePath);
        Docker.Containers.Add(new("aspire-env-0123abcd", "shop", "out") { EnvironmentFile = environmentFile });
        var (before, files) = (Docker.Containers.ToList(), Files());

        await Deployment.RefusesAsync("/production; give this one its own with RocketMQ:rocketmq:ComposeProject", Staging, SamePath);
        await Deployment.RefusesAsync("Aspire would replace the services of production", OwnProject);
        Assert.Equal(before, Docker.Containers);
        Deployment.Environment = static () => new DockerComposeOfStaging();
        await Deployment.DeploysAsync(OwnProject);

        Assert.Equal(before, Docker.Containers.Where(static one => one.Project != "staging"));
        Assert.Equal(files, Files());
        Assert.Contains("staging_default", File.ReadAllText(Deployment.Folder["out/docker-compose.yaml"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Staging_on_a_cluster_that_runs_elsewhere_doesn_t_replace_the_services_of_production_either(bool isExisting)
    {
        Docker.Containers.Add(new("aspire-env-0123abcd", "shop", "out") { EnvironmentFile = "/out/.env.Production" });
        if (isExisting)
            Deployment.Shape = static cluster => cluster.PublishAsExisting(cluster.ApplicationBuilder.AddParameter("mq", "192.0.2.1:9876"));
        await Deployment.RefusesAsync("Aspire would replace the services of production", Staging, SamePath, "--hosts=192.0.2.1");
    }

    [Theory]
    [InlineData("prepare-env", SamePath)]
    [InlineData("deploy", "--compose-project=staging")]
    public async Task On_a_new_runner_neither_a_publish_nor_staging_claims_a_released_folder(string step, string setting)
    {
        await DeployAsReleasedAsync();
        CheckOut("runner", hasSecrets: true);
        Docker = new();
        await Deployment.RunAsync("publish");
        var files = Files();

        Assert.Contains("rocketmq.staging", await Deployment.RunAsync(step, Staging, setting), StringComparison.Ordinal);

        Assert.Equal(files, Files());
        Assert.Null(Record.Environment);
    }

    [Fact]
    public async Task A_released_pipeline_that_only_publishes_keeps_its_folder_and_its_networks()
    {
        await DeployAsReleasedAsync(Staging);
        CheckOut("runner", hasSecrets: true);
        Docker = new() { Failing = "rocketmq_default" };

        Assert.Contains(
            "add the line '# Aspire environment: NAME'", await Deployment.RunAsync("publish", Staging), StringComparison.Ordinal);
        Assert.DoesNotContain("rocketmq_", File.ReadAllText(Deployment.Folder["runner/docker-compose.yaml"]), StringComparison.Ordinal);
        File.AppendAllText(Path.Combine(Deployment.ClusterFolder, RecordFile.Name), "# Aspire environment: Staging\r\n");
        Assert.Equal("", await Deployment.RunAsync("publish", Staging));
        Assert.Equal([Deployment.ClusterFolder], Directory.GetDirectories(Deployment.Folder["runner"]));
    }

    [Fact]
    public async Task A_secret_that_is_still_set_for_production_causes_a_warning()
    {
        await Deployment.DeploysAsync(Administrator);
        Docker = new();
        var said = await Deployment.RunAsync("deploy", Staging, Administrator);
        Assert.EndsWith("other values of Parameters__rocketmq_administrator_secret", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_clusters_can_t_share_a_namespace()
    {
        Deployment.Environment = static () => new KubernetesEnvironmentResource();
        Deployment.Shape = static cluster => cluster.ApplicationBuilder.AddRocketMQ("audit");
        var said = await Deployment.RunAsync("publish", "--RocketMQ:audit:KubernetesNamespace=rocketmq");
        Assert.Contains("--kubernetes-namespace rocketmq: two clusters would share their volumes", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_settings_of_staging_can_t_move_production_to_an_empty_cluster()
    {
        await Deployment.DeploysAsync();
        await Deployment.RefusesAsync("the volumes belong to the project rocketmq", OwnProject[1..]);
    }

    [Fact]
    public async Task The_services_of_another_checkout_cause_a_warning_until_they_are_removed()
    {
        Docker.Containers.Add(new("aspire-env-99999999", "shop", "/first/out"));
        Docker.Containers.Add(new("aspire-env-88888888", "billing", "/billing/out"));
        Docker.Containers.Add(new("aspire-staging-99999999", "shop", "/first/out") { Network = "staging_default" });

        Assert.Matches("^Warning: a second set .* shop from /first/out; .* -p aspire-env-99999999 down.*$", await Deployment.RunAsync());
        Docker.Containers.RemoveAt(0);
        await Deployment.DeploysAsync();
    }

    private sealed class DockerComposeOfStaging() : Resource("staging"), IComputeEnvironmentResource;
}

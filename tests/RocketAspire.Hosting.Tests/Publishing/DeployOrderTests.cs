using Aspire.Hosting.Pipelines;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>The place of a cluster's steps on each of Aspire's routes.</summary>
public sealed class DeployOrderTests : ComposeDeployCase
{
    private const string Keeping = "run --rm --no-deps --name rocketmq-deployment-setup -e SETUP_KEEPS_RIGHTS=yes -T setup";
    private const string Removing = "run --rm --no-deps --name rocketmq-deployment-setup -T setup";

    private IEnumerable<string> Setups => ComposeCalls.Where(static call => call.StartsWith("run ", StringComparison.Ordinal));

    [Theory]
    [InlineData(WellKnownPipelineTags.BuildCompute, WellKnownPipelineSteps.Deploy)]
    [InlineData(WellKnownPipelineTags.PushContainerImage, WellKnownPipelineSteps.Deploy)]
    [InlineData("migration", "up-env")]
    public async Task A_preparation_that_fails_leaves_the_cluster_alone(string tag, string requiredBy)
    {
        Deployment.Shape = cluster => cluster.ApplicationBuilder.AddContainer("web", "localhost/web").WithPipelineStepFactory(
            "broken", static _ => throw new IOException("no image"), [WellKnownPipelineSteps.Publish], [requiredBy], [tag]);
        await Deployment.RefusesAsync("no image");
        Assert.Empty(ComposeCalls);
    }

    [Fact]
    public async Task The_secret_of_a_failed_deployment_is_not_installed_by_the_next_one()
    {
        Deployment.Shape = static cluster => cluster.WithAuthentication();
        await Deployment.DeploysAsync();
        var (working, secrets) = (Deployment.Shape, Docker.Secrets);
        Deployment.Shape += static cluster => cluster.ApplicationBuilder.Pipeline
            .AddStep("broken", static _ => throw new IOException("no image"), dependsOn: "publish", requiredBy: "up-env");
        await Deployment.RefusesAsync("no image", "--Parameters:rocketmq-service-shop-secret=neverDeployed1");

        Deployment.Shape = working;
        await Deployment.DeploysAsync();
        Assert.Equal(secrets, Docker.Secrets);
    }

    [Fact]
    public async Task Old_rights_go_only_after_the_services_and_each_replaced_secret_is_named()
    {
        Docker.SetupOutput = "replacing the secret of service-shop\nold rights stay until the services are replaced\n";
        Assert.StartsWith(
            "Warning: replacing the secret of service-shop in rocketmq", await Deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Equal([Keeping, Removing], Setups);
        Assert.Contains(
            Deployment.Calls.SkipWhile(static call => call != Services), call => call.EndsWith(Removing, StringComparison.Ordinal));

        Deployment.Shape = static cluster => cluster.ApplicationBuilder.Pipeline
            .AddStep("test-cluster", static _ => throw new IOException("no services"), dependsOn: "deploy-rocketmq", requiredBy: "up-env");
        await Deployment.RefusesAsync("no services");
        Assert.Equal([Keeping], Setups);

        Deployment.Shape = static _ => { };
        Assert.Contains("run aspire do deploy-rocketmq", await Deployment.RunAsync("up-env"), StringComparison.Ordinal);
        await Deployment.RunAsync("deploy-rocketmq");
        Assert.Equal([Removing], Setups);
    }

    [Theory]
    [InlineData("publish", false)]
    [InlineData("prepare-env", false)]
    [InlineData("up-env", true)]
    public async Task Each_route_joins_the_services_to_the_network(string step, bool deploys)
    {
        Assert.Equal("", await Deployment.RunAsync(step));
        Assert.Contains("- rocketmq_default", File.ReadAllText(Deployment.Folder["out/docker-compose.yaml"]), StringComparison.Ordinal);
        Assert.Equal((deploys, deploys), (Deployment.Calls.Count > 0, Record.CarriesFiles));
    }

    [Fact]
    public async Task Git_ignores_the_secrets_that_a_preparation_writes()
    {
        await Deployment.RunAsync("prepare-env");
        Assert.Contains(".env.*", File.ReadAllLines(Deployment.Folder["out/.gitignore"]));
    }
}

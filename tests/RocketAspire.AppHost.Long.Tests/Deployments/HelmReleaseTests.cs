using RocketAspire.Hosting;
using RocketAspire.Hosting.Tests.Publishing;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.AppHost.Long.Tests.Deployments;

public sealed class HelmReleaseTests : KubernetesDeployCase
{
    [Theory]
    [InlineData("KubernetesEnvironmentResource.KubeConfigPath")]
    [InlineData("KubernetesNamespaceAnnotation.Namespace")]
    public async Task A_missing_member_stops_only_the_deployment_of_the_cluster(string member)
    {
        Deployment.Environment = () => member.EndsWith("Path", StringComparison.Ordinal)
            ? new RenamedHelm.KubernetesEnvironmentResource()
            : new PublicHelm.KubernetesEnvironmentResource { Annotations = { new RenamedHelm.KubernetesNamespaceAnnotation() } };
        await Deployment.RefusesAsync($"has no {member}, so the target of env is unknown; call WithoutDeployment");
        Assert.Empty(Kubernetes.Changes);
        Assert.Equal("", await Deployment.RunAsync("publish"));
        Assert.Empty(Deployment.Calls);
        Kubernetes.Shape = static cluster => cluster.WithoutDeployment();
        await Deployment.DeploysAsync();
    }

    [Fact]
    public async Task A_release_without_a_mark_belongs_to_the_owner_of_its_cluster_until_the_user_marks_it()
    {
        const string Marking = "kubectl --kubeconfig own.conf annotate --overwrite namespace shop rocketaspire.release/fixed=";
        await Kubernetes.InstallAsync("fixed");
        Kubernetes.Answer(Marking);
        Kubernetes.Add("", "{kind: Namespace, metadata: {name: billing, annotations: {rocketaspire.application: Billing/staging}}}");
        Kubernetes.Answer("kubectl label --overwrite namespace shop rocketmq-client/billing=true");
        await Deployment.RefusesAsync($"run {Marking}staging", Staging);
        Kubernetes.Answer(Marking + "staging");
        await Deployment.DeploysAsync(Staging);
    }

    [Fact]
    public async Task A_release_in_the_former_namespace_is_named_until_it_is_gone()
    {
        await Kubernetes.InstallAsync(null);
        Kubernetes.UseHelm("moved", null);
        Assert.Contains("remove it with helm --kubeconfig own.conf uninstall production -n shop", await Deployment.RunAsync());
        Assert.Equal(Services, Deployment.Calls[^1]);
        Kubernetes.Answer("kubectl -n shop delete deployments");
        await Deployment.DeploysAsync();
    }

    [Fact]
    public async Task Advised_commands_quote_a_kubeconfig_with_a_blank()
    {
        await Kubernetes.InstallAsync(null);
        Kubernetes.UseHelm("moved", null, "my files");
        Assert.Contains("helm --kubeconfig \"my files\" uninstall", await Deployment.RunAsync());
        await Deployment.RefusesAsync("--with 'kubectl --kubeconfig \"my files\"'", "--broker-cpus=3");
    }
}

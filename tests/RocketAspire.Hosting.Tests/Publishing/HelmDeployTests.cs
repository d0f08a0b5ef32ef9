namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>What a deployment reads of Aspire's Kubernetes environment, and how it protects the releases of other environments.</summary>
public sealed class HelmDeployTests : KubernetesDeployCase
{
    [Fact]
    public async Task Each_call_has_the_kubeconfig_and_the_namespace_of_the_services_is_admitted()
    {
        Kubernetes.UseHelm("shop", null);
        await Deployment.DeploysAsync();
        Assert.All(Deployment.Calls[..^1], static call => Assert.StartsWith("kubectl --kubeconfig own.conf ", call));
        Assert.Contains("kubectl --kubeconfig own.conf label --overwrite namespace shop rocketmq-client/rocketmq=true", Deployment.Calls);
    }

    [Theory]
    [InlineData("fixed", "Helm would replace the services of production in the release fixed")]
    [InlineData(null, "belongs to the Helm release production, so Helm would refuse the release staging")]
    public async Task Staging_needs_its_own_namespaces_for_cluster_and_services(string? release, string words)
    {
        await Kubernetes.InstallAsync(release);
        await Deployment.RefusesAsync("give this one its own with RocketMQ:rocketmq:KubernetesNamespace", Staging[0]);
        await Deployment.RefusesAsync(words, Staging);
        Assert.Empty(Kubernetes.Changes);
        Kubernetes.UseHelm("shop-staging", release);
        await Deployment.DeploysAsync(Staging);
        Assert.All(Kubernetes.Changes.SkipLast(1), static call => Assert.Contains("-staging", call));
        Kubernetes.UseHelm("shop", release);
        await Deployment.DeploysAsync();
    }
}

using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>What <c>aspire deploy</c> asks of kubectl, and when it stops.</summary>
public sealed class KubernetesDeployTests : KubernetesDeployCase
{
    private const string Set = "{kind: StatefulSet, metadata: {name: overlay-broker-a}, spec: {replicas: 0, template: "
        + "{spec: {containers: [env: [name: " + Publication.RevisionVariable + "]]}}}}";

    private IEnumerable<string> Changes => Kubernetes.Changes;

    [Fact]
    public async Task Objects_of_another_application_are_no_cluster_and_are_never_overwritten()
    {
        Kubernetes.Add("rocketmq", "{kind: StatefulSet, metadata: {name: postgres}, spec: {replicas: 0, template: {}}}");
        Kubernetes.Add("rocketmq", "{kind: PersistentVolumeClaim, metadata: {name: data-postgres-0}}");
        Kubernetes.Add("rocketmq", "{kind: Service, metadata: {name: proxy}}");
        await Deployment.RefusesAsync("would overwrite the Service proxy of another application");
        Assert.Empty(Changes);
        await Deployment.DeploysAsync("--proxy=false");
        Assert.Equal(2, Kubernetes.All("Pod").Count);
    }

    [Fact]
    public async Task The_cluster_is_applied_and_admits_the_application_before_its_services_are_deployed()
    {
        await Deployment.DeploysAsync();
        Assert.Matches(
            """
            ^kubectl create namespace rocketmq
            kubectl annotate --overwrite namespace rocketmq rocketaspire.application=\S+/production
            kubectl -n rocketmq delete jobs -l \S+component=setup --cascade=foreground
            kubectl -n rocketmq apply -l !rocketaspire.by-hand -k OUT
            kubectl -n rocketmq delete jobs -l \S+component=setup --cascade=foreground
            kubectl -n rocketmq create -f .+
            kubectl -n rocketmq wait --for=condition=complete job/setup-deployment \S+
            kubectl -n rocketmq logs -l job-name=setup-deployment -c setup --tail=-1
            kubectl -n rocketmq rollout status deployment/proxy \S+
            kubectl create namespace default
            kubectl label --overwrite namespace default rocketmq-client/rocketmq=true
            services$
            """.ReplaceLineEndings("\n"),
            string.Join('\n', Changes));
    }

    [Fact]
    public async Task A_pod_of_an_earlier_publish_stops_the_deployment_after_the_apply()
    {
        await Deployment.DeploysAsync();
        await Deployment.RefusesAsync("broker-a-0 of rocketmq must restart for this publish", "--broker-cpus=3");
        Assert.Equal("kubectl -n rocketmq apply -l !rocketaspire.by-hand -k OUT", Changes.Last());
        Assert.Empty(Kubernetes.All("Job"));
    }

    [Fact]
    public async Task A_failed_set_up_stops_the_deployment_with_its_log()
    {
        Kubernetes.Trouble = static one => one.Kind == "Job" ? "{conditions: [{type: Failed, status: 'True'}]}" : null;
        Kubernetes.Log = Says("no broker\n");
        await Deployment.RefusesAsync("the set-up of rocketmq failed: no broker");
    }

    [Fact]
    public async Task A_namespace_with_volumes_gets_neither_new_secrets_nor_another_application()
    {
        Kubernetes.Add("rocketmq", "{kind: PersistentVolumeClaim, metadata: {name: data-broker-a-0}}");
        Deployment.Shape = static cluster => cluster.WithAuthentication();
        await Deployment.RefusesAsync("the namespace rocketmq has a cluster already");
        Kubernetes.Answer("kubectl create namespace rocketmq");
        Kubernetes.Answer("kubectl annotate --overwrite namespace rocketmq rocketaspire.application=Billing.AppHost/production");
        await Deployment.RefusesAsync("the namespace rocketmq belongs to Billing.AppHost/production");
        Assert.Empty(Changes);
        Assert.False(Directory.Exists(Deployment.ClusterFolder));
    }

    [Fact]
    public async Task A_folder_that_was_published_with_other_secrets_replaces_no_secret()
    {
        Deployment.Shape = static cluster => cluster.WithAuthentication();
        await Deployment.RunAsync("publish");
        Kubernetes.Add("rocketmq", Set);
        Kubernetes.Add("rocketmq", "{kind: Secret, metadata: {name: rocketmq-secrets}, data: {ROCKETMQ_NODES_SECRET: cnVubmluZw==}}");
        await Deployment.RefusesAsync("the namespace rocketmq runs with other secrets");
        Assert.Empty(Changes);
    }

    [Fact]
    public async Task An_outside_address_opens_the_proxy_until_a_publish_says_none()
    {
        Assert.Contains("--accounts true", await Deployment.RunAsync("publish", "--proxy-address=mq.example.com", "--accounts=false"));
        Assert.Contains("use 5.4 or later", await Deployment.RunAsync("publish", "--proxy-address=mq.example.com", "--image-tag=5.1.0"));
        (string, bool)[] publishes = [("--proxy-address=mq.example.com", true), ("--proxy=true", true), ("--proxy-address=None", false)];
        foreach (var (setting, isOpen) in publishes)
        {
            Assert.Equal("", await Deployment.RunAsync("publish", setting));
            var proxy = File.ReadAllText(Path.Combine(Deployment.ClusterFolder, "proxy.yaml"));
            var policy = File.ReadAllText(Path.Combine(Deployment.ClusterFolder, "network.yaml"));
            Assert.Equal(isOpen, proxy.Contains("\"remotingAccessAddr\": \"mq.example.com\"", StringComparison.Ordinal));
            Assert.Equal(isOpen, proxy.Contains("type: LoadBalancer", StringComparison.Ordinal));
            Assert.Equal(isOpen, policy.Contains("- ports:\n        - port: 8080\n        - port: 8081\n", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task A_cluster_that_was_applied_by_hand_stays_as_it_is()
    {
        await Deployment.RunAsync("publish");
        Kubernetes.Answer("kubectl create namespace rocketmq");
        Kubernetes.Answer("kubectl -n rocketmq apply -k OUT");
        var warning = await Deployment.RunAsync();
        Assert.Contains("leaves rocketmq as it is: it was applied by hand", warning, StringComparison.Ordinal);
        Assert.Equal([Services], Changes);
        Kubernetes.Answer(warning.Split(", run ")[^1]);
        await Deployment.DeploysAsync();
    }

    [Theory]
    [InlineData(0, "replacing the secret of service-shop\nold rights stay\n", "replacing the secret of service-shop in rocketmq")]
    [InlineData(1, "", "its log can't be read")]
    public async Task Old_rights_go_after_the_services_and_with_each_apply_by_hand(int exitCode, string log, string warning)
    {
        const string Keeps = "SETUP_KEEPS_RIGHTS";
        Kubernetes.Shape = static cluster => cluster.WithAuthentication();
        Kubernetes.Log = new(exitCode, log, "");
        Assert.Contains(warning, await Deployment.RunAsync());
        Assert.Equal([true, false], Kubernetes.Created.Select(static job => job.Contains(Keeps)));
        Assert.Single(Changes.SkipWhile(static call => call != Services), static call => call.Contains("create -f"));
        Kubernetes.Answer("kubectl -n rocketmq apply -k OUT");
        Assert.DoesNotContain(Keeps, Kubernetes.All("Job").Single(static job => job.Name != "setup-deployment").Text);
    }

    [Fact]
    public async Task With_ACL_1_a_fresh_checkout_must_have_the_secret_of_each_account()
    {
        Kubernetes.Shape = static cluster => cluster.WithRelease("4.9.8").WithAuthentication();
        string[] names = ["nodes", "administrator", "application", "service-shop"];
        string[] secrets = [.. names.Select(static name => $"--Parameters:rocketmq-{name}-secret={name}-0123456789")];
        await Deployment.DeploysAsync(secrets);
        File.Delete(Path.Combine(Deployment.ClusterFolder, "secrets.env"));
        await Deployment.RefusesAsync("runs with other secrets", [.. secrets[..^1], secrets[^1] + "x"]);
        await Deployment.DeploysAsync(secrets);
    }

    [Fact]
    public async Task Without_kubectl_only_a_cluster_that_was_published_before_is_taken_to_run()
    {
        Kubernetes.Override = static _ => ProgramAnswer.Missing("kubectl");
        await Deployment.RefusesAsync("kubectl is not in PATH; to deploy only the services, call WithoutDeployment");
        await Deployment.RunAsync("publish");
        Assert.Contains("leaves rocketmq as it is: kubectl can't read", await Deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Equal([Services], Changes);
    }
}

using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>What <c>aspire deploy</c> asks of kubectl, and when it stops.</summary>
public sealed class KubernetesDeployTests : IDisposable
{
    private const string Set = "{kind: StatefulSet, metadata: {name: overlay-broker-a}, spec: {replicas: 0, template: "
        + "{spec: {containers: [env: [name: " + Publication.RevisionVariable + "]]}}}}";

    private readonly FakeKubernetes _kubernetes = new();
    private readonly TestDeployment _deployment;

    public KubernetesDeployTests() => _deployment = _kubernetes.Deployment;

    private IEnumerable<string> Changes => _kubernetes.Changes;

    public void Dispose() => _kubernetes.Dispose();

    [Fact]
    public async Task Objects_of_another_application_are_no_cluster_and_are_never_overwritten()
    {
        _kubernetes.Add("rocketmq", "{kind: StatefulSet, metadata: {name: postgres}, spec: {replicas: 0, template: {}}}");
        _kubernetes.Add("rocketmq", "{kind: PersistentVolumeClaim, metadata: {name: data-postgres-0}}");
        _kubernetes.Add("rocketmq", "{kind: Service, metadata: {name: proxy}}");
        await _deployment.RefusesAsync("would overwrite the Service proxy of another application");
        Assert.Empty(Changes);
        await _deployment.DeploysAsync("--proxy=false");
        Assert.Equal(2, _kubernetes.All("Pod").Count);
    }

    [Fact]
    public async Task The_cluster_is_applied_and_admits_the_application_before_its_services_are_deployed()
    {
        await _deployment.DeploysAsync();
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
        await _deployment.DeploysAsync();
        await _deployment.RefusesAsync("broker-a-0 of rocketmq must restart for this publish", "--broker-cpus=3");
        Assert.Equal("kubectl -n rocketmq apply -l !rocketaspire.by-hand -k OUT", Changes.Last());
        Assert.Empty(_kubernetes.All("Job"));
    }

    [Fact]
    public async Task A_failed_set_up_stops_the_deployment_with_its_log()
    {
        _kubernetes.Trouble = static one => one.Kind == "Job" ? "{conditions: [{type: Failed, status: 'True'}]}" : null;
        _kubernetes.Log = Says("no broker\n");
        await _deployment.RefusesAsync("the set-up of rocketmq failed: no broker");
    }

    [Fact]
    public async Task A_namespace_with_volumes_gets_neither_new_secrets_nor_another_application()
    {
        _kubernetes.Add("rocketmq", "{kind: PersistentVolumeClaim, metadata: {name: data-broker-a-0}}");
        _deployment.Shape = static cluster => cluster.WithAuthentication();
        await _deployment.RefusesAsync("the namespace rocketmq has a cluster already");
        _kubernetes.Answer("kubectl create namespace rocketmq");
        _kubernetes.Answer("kubectl annotate --overwrite namespace rocketmq rocketaspire.application=Billing.AppHost/production");
        await _deployment.RefusesAsync("the namespace rocketmq belongs to Billing.AppHost/production");
        Assert.Empty(Changes);
        Assert.False(Directory.Exists(_deployment.ClusterFolder));
    }

    [Fact]
    public async Task A_folder_that_was_published_with_other_secrets_replaces_no_secret()
    {
        _deployment.Shape = static cluster => cluster.WithAuthentication();
        await _deployment.RunAsync("publish");
        _kubernetes.Add("rocketmq", Set);
        _kubernetes.Add("rocketmq", "{kind: Secret, metadata: {name: rocketmq-secrets}, data: {ROCKETMQ_NODES_SECRET: cnVubmluZw==}}");
        await _deployment.RefusesAsync("the namespace rocketmq runs with other secrets");
        Assert.Empty(Changes);
    }

    [Fact]
    public async Task An_outside_address_opens_the_proxy_until_a_publish_says_none()
    {
        Assert.Contains("--accounts true", await _deployment.RunAsync("publish", "--proxy-address=mq.example.com", "--accounts=false"));
        Assert.Contains("use 5.4 or later", await _deployment.RunAsync("publish", "--proxy-address=mq.example.com", "--image-tag=5.1.0"));
        (string, bool)[] publishes = [("--proxy-address=mq.example.com", true), ("--proxy=true", true), ("--proxy-address=None", false)];
        foreach (var (setting, isOpen) in publishes)
        {
            Assert.Equal("", await _deployment.RunAsync("publish", setting));
            var proxy = File.ReadAllText(Path.Combine(_deployment.ClusterFolder, "proxy.yaml"));
            var policy = File.ReadAllText(Path.Combine(_deployment.ClusterFolder, "network.yaml"));
            Assert.Equal(isOpen, proxy.Contains("\"remotingAccessAddr\": \"mq.example.com\"", StringComparison.Ordinal));
            Assert.Equal(isOpen, proxy.Contains("type: LoadBalancer", StringComparison.Ordinal));
            Assert.Equal(isOpen, policy.Contains("- ports:\n        - port: 8080\n        - port: 8081\n", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task A_cluster_that_was_applied_by_hand_stays_as_it_is()
    {
        await _deployment.RunAsync("publish");
        _kubernetes.Answer("kubectl create namespace rocketmq");
        _kubernetes.Answer("kubectl -n rocketmq apply -k OUT");
        var warning = await _deployment.RunAsync();
        Assert.Contains("leaves rocketmq as it is: it was applied by hand", warning, StringComparison.Ordinal);
        Assert.Equal([Services], Changes);
        _kubernetes.Answer(warning.Split(", run ")[^1]);
        await _deployment.DeploysAsync();
    }

    [Theory]
    [InlineData(0, "replacing the secret of service-shop\nold rights stay\n", "replacing the secret of service-shop in rocketmq")]
    [InlineData(1, "", "its log can't be read")]
    public async Task Old_rights_go_after_the_services_and_with_each_apply_by_hand(int exitCode, string log, string warning)
    {
        const string Keeps = "SETUP_KEEPS_RIGHTS";
        _kubernetes.Shape = static cluster => cluster.WithAuthentication();
        _kubernetes.Log = new(exitCode, log, "");
        Assert.Contains(warning, await _deployment.RunAsync());
        Assert.Equal([true, false], _kubernetes.Created.Select(static job => job.Contains(Keeps)));
        Assert.Single(Changes.SkipWhile(static call => call != Services), static call => call.Contains("create -f"));
        _kubernetes.Answer("kubectl -n rocketmq apply -k OUT");
        Assert.DoesNotContain(Keeps, _kubernetes.All("Job").Single(static job => job.Name != "setup-deployment").Text);
    }

    [Fact]
    public async Task With_ACL_1_a_fresh_checkout_must_have_the_secret_of_each_account()
    {
        _kubernetes.Shape = static cluster => cluster.WithRelease("4.9.8").WithAuthentication();
        string[] names = ["nodes", "administrator", "application", "service-shop"];
        string[] secrets = [.. names.Select(static name => $"--Parameters:rocketmq-{name}-secret={name}-0123456789")];
        await _deployment.DeploysAsync(secrets);
        File.Delete(Path.Combine(_deployment.ClusterFolder, "secrets.env"));
        await _deployment.RefusesAsync("runs with other secrets", [.. secrets[..^1], secrets[^1] + "x"]);
        await _deployment.DeploysAsync(secrets);
    }

    [Fact]
    public async Task Without_kubectl_only_a_cluster_that_was_published_before_is_taken_to_run()
    {
        _kubernetes.Override = static _ => ProgramAnswer.Missing("kubectl");
        await _deployment.RefusesAsync("kubectl is not in PATH; to deploy only the services, call WithoutDeployment");
        await _deployment.RunAsync("publish");
        Assert.Contains("leaves rocketmq as it is: kubectl can't read", await _deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Equal([Services], Changes);
    }
}

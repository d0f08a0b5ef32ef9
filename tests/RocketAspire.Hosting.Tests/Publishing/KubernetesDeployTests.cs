using RocketAspire.Clusters.Programs;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>What <c>aspire deploy</c> asks of kubectl, and when it stops.</summary>
[Trait("Run", "Medium")]
public sealed class KubernetesDeployTests : IDisposable
{
    private readonly TestDeployment _deployment;

    /// <summary>The answer to each call that contains the key.</summary>
    private readonly Dictionary<string, ProgramAnswer> _answers = [];

    public KubernetesDeployTests() => _deployment = new(
        static () => new KubernetesEnvironmentResource(),
        call => _answers.FirstOrDefault(pair => call.Contains(pair.Key, StringComparison.Ordinal)).Value ?? Says());

    private IEnumerable<string> Changes => _deployment.Calls.Where(static call => !call.Contains(" get ", StringComparison.Ordinal));

    public void Dispose() => _deployment.Dispose();

    [Fact]
    public async Task The_cluster_is_applied_and_admits_the_application_before_its_services_are_deployed()
    {
        await _deployment.DeploysAsync();
        Assert.Matches(
            """
            ^kubectl create namespace rocketmq
            kubectl annotate --overwrite namespace rocketmq rocketaspire.application=\S+/production
            kubectl -n rocketmq delete job/setup-[0-9a-f]{8} --ignore-not-found
            kubectl -n rocketmq apply -k OUT
            kubectl -n rocketmq wait \S+ --for=condition=complete job/setup-[0-9a-f]{8}
            kubectl -n rocketmq rollout status \S+ deployment/proxy
            kubectl create namespace default
            kubectl label --overwrite namespace default rocketmq-client/rocketmq=true
            services$
            """.ReplaceLineEndings("\n"),
            string.Join('\n', Changes));
    }

    [Fact]
    public async Task A_pod_of_an_earlier_publish_stops_the_deployment_after_the_apply()
    {
        _answers["get pods"] = Says("broker-a-0=r0000000000 ");
        await _deployment.RefusesAsync("broker-a-0 of rocketmq must restart for this publish");
        Assert.Equal("kubectl -n rocketmq apply -k OUT", Changes.Last());
    }

    [Fact]
    public async Task A_failed_set_up_stops_the_deployment_with_its_log()
    {
        (_answers[" wait "], _answers["'Failed'"], _answers[" logs "]) = (new(1, "", "timed out"), Says("True"), Says("no broker\n"));
        await _deployment.RefusesAsync("the set-up of rocketmq failed: no broker");
    }

    [Fact]
    public async Task A_namespace_with_volumes_gets_neither_new_secrets_nor_another_application()
    {
        _answers["get statefulsets"] = Says("persistentvolumeclaim/data-broker-a-0\n");
        _deployment.Shape = static cluster => cluster.WithAuthentication();
        await _deployment.RefusesAsync("the namespace rocketmq has a cluster already");
        _answers["annotations"] = Says("Billing.AppHost/production");
        await _deployment.RefusesAsync("the namespace rocketmq belongs to Billing.AppHost/production");
        Assert.Empty(Changes);
        Assert.False(Directory.Exists(_deployment.ClusterFolder));
    }

    [Fact]
    public async Task A_folder_that_was_published_with_other_secrets_replaces_no_secret()
    {
        _deployment.Shape = static cluster => cluster.WithAuthentication();
        await _deployment.RunAsync("publish");
        (_answers["get statefulsets"], _answers["get secret"]) = (Says("statefulset.apps/broker-a\n"), Says("cnVubmluZw=="));
        await _deployment.RefusesAsync("the namespace rocketmq runs with other secrets");
        Assert.Empty(Changes);
    }

    [Fact]
    public async Task An_outside_address_opens_the_proxy_until_a_publish_says_none()
    {
        Assert.Contains("use WithAuthentication", await _deployment.RunAsync("publish", "--proxy-address=mq.example.com"));
        _deployment.Shape = static cluster => cluster.WithAuthentication();
        Assert.Contains("use 5.3 or later", await _deployment.RunAsync("publish", "--proxy-address=mq.example.com", "--image-tag=5.1.0"));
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
        _answers["get statefulsets"] = Says("statefulset.apps/broker-a\n");
        Assert.Contains("leaves rocketmq as it is: it was applied by hand", await _deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Equal([Services], Changes);
    }

    [Fact]
    public async Task Without_kubectl_only_a_cluster_that_was_published_before_is_taken_to_run()
    {
        _answers["kubectl"] = ProgramAnswer.Missing("kubectl");
        await _deployment.RefusesAsync("kubectl is not in PATH; to deploy only the services, call WithoutDeployment");
        await _deployment.RunAsync("publish");
        Assert.Contains("leaves rocketmq as it is: kubectl can't read", await _deployment.RunAsync(), StringComparison.Ordinal);
        Assert.Equal([Services], Changes);
    }
}

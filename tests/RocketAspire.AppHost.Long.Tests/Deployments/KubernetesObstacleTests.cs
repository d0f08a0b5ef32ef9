using RocketAspire.Hosting;
using RocketAspire.Hosting.Tests.Publishing;
using static RocketAspire.Hosting.Tests.Publishing.FakeKubernetes;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.AppHost.Long.Tests.Deployments;

public sealed class KubernetesObstacleTests : KubernetesDeployCase
{
    private const string Waiting = "{phase: Pending, containerStatuses: [state: {waiting: {message: no key, reason: ";
    private const string Unpulled = Waiting + "ImagePullBackOff}}]}";
    private const string NoMemory = "{phase: Pending, conditions: [{reason: Unschedulable, message: 1 Insufficient memory.}]}";
    private const string Crashing =
        "{containerStatuses: [{name: broker, restartCount: 4, lastState: {terminated: {reason: OOMKilled, exitCode: 137}}}]}";

    [Theory]
    [InlineData("broker-a-0", Waiting + "CreateContainerConfigError}}]}", "", "broker-a-0 can't start: no key")]
    [InlineData("broker-a-0", Waiting + "ContainerCreating}}]}", "FailedMount secret \"tls\" not found", "can't start: secret")]
    [InlineData("broker-a-0", Crashing, "", "keeps restarting: OOMKilled with exit code 137, and its log ends with: done")]
    [InlineData("data-broker-a-0", Pending, "FailedBinding no class is set", "no class is set; give Kubernetes a default storage class")]
    [InlineData("broker-a", "{replicas: 0}", "FailedCreate exceeded quota", "broker-a can't create its pods: exceeded quota")]
    [InlineData("setup-deployment", "{active: 0}", "FailedCreate exceeded quota", "setup-deployment can't create its pods")]
    [InlineData("proxy", "{conditions: [{type: ReplicaFailure, status: 'True', message: quota}]}", "", "proxy can't create its pods")]
    public async Task A_lasting_obstacle_ends_each_deployment_until_it_is_removed(string name, string status, string remark, string words)
    {
        Kubernetes.Events = $"{name} {remark}";
        Kubernetes.Trouble = one => one.Name == name ? FailingAgainAt(10, status) : null;
        await Deployment.RefusesAsync(words);
        Assert.InRange(Kubernetes.Seconds, 30, 60);
        Kubernetes.Trouble = static _ => null;
        await Deployment.DeploysAsync();
    }

    [Theory]
    [InlineData("broker-a-0", Unpulled, "Failed Failed to pull: 503", 30)]
    [InlineData("broker-a-0", Unpulled, "Pulling Pulling image", 90)]
    [InlineData("broker-a-0", NoMemory, "TriggeredScaleUp pod triggered scale-up", 90)]
    [InlineData("broker-a-0", NoMemory, "Nominated Pod should schedule on a nodeclaim", 90)]
    [InlineData("data-broker-a-0", Pending, "Provisioning at work\ndata-broker-a-0 ExternalProvisioning waiting", 90)]
    public async Task A_passing_obstacle_is_waited_for_and_the_dashboard_is_not(string name, string status, string remark, int seconds)
    {
        Kubernetes.Add("rocketmq", """
            kind: Pod
            metadata: {name: dashboard-1, labels: {app.kubernetes.io/name: rocketmq, app.kubernetes.io/component: dashboard}}
            """);
        Kubernetes.Events = $"{name} {remark}";
        Kubernetes.Trouble = one => one.Name == "dashboard-1" ? NoMemory
            : one.Name == name && Kubernetes.Seconds < seconds ? status : null;
        await Deployment.DeploysAsync();
        Assert.Equal(seconds, Kubernetes.Seconds);
    }

    [Theory]
    [InlineData(Unpulled, "ImageRegistry", "wrong.example.com", "right.example.com")]
    [InlineData(NoMemory, "Heap", "-Xmx64g", "-Xmx1g")]
    public async Task The_advised_setting_replaces_pods_that_never_started_in_a_cluster_with_messages(
        string status, string setting, string wrong, string right)
    {
        Kubernetes.Store = Messages;
        Kubernetes.Trouble = one => one.IsNode && one["spec"].Text.Contains(wrong) ? status : null;
        await Deployment.RefusesAsync("RocketMQ:rocketmq:" + setting, $"--RocketMQ:rocketmq:{setting}={wrong}");
        await Deployment.DeploysAsync($"--RocketMQ:rocketmq:{setting}={right}");
    }

    [Theory]
    [InlineData("single", 2, true)]
    [InlineData("controller", 1, true)]
    [InlineData("controller", 2, false)]
    public async Task The_set_up_needs_one_name_server_or_most_controllers(string topology, int pending, bool deploys)
    {
        Kubernetes.Shape = cluster => cluster.WithTopology(topology).WithRelease("5.5.0").WithNameServers(3);
        Kubernetes.Trouble = one =>
            one.IsNode && one.IsOfNameServers && one.Name[^1] - '0' < pending && Kubernetes.Seconds < 60 ? NoMemory : null;
        await (deploys ? Deployment.DeploysAsync() : Deployment.RefusesAsync("namesrv-0 can't be scheduled"));
    }

    [Fact]
    public async Task Failures_before_all_nodes_have_an_address_end_no_wait()
    {
        Kubernetes.Trouble = one => (one.Name, Kubernetes.Seconds) switch
        {
            ("namesrv-0", < 20) => Pending,
            ("broker-a-0", < 80) => FailingAgainAt(10, Crashing),
            _ => null,
        };
        await Deployment.DeploysAsync();
    }

    [Theory]
    [InlineData("--proxy=true", "cpu; add a machine that can take the pod;")]
    [InlineData("--broker-cpus=4", "ask for less with RocketMQ:rocketmq:BrokerCpus;")]
    public async Task Fewer_processors_are_advised_only_when_a_broker_can_ask_for_fewer(string setting, string words)
    {
        Kubernetes.Trouble = static one => one.IsNode ? Unschedulable("1 Insufficient cpu.") : null;
        await Deployment.RefusesAsync(words, setting);
    }

    [Fact]
    public async Task The_patience_counts_from_the_first_failure()
    {
        Kubernetes.Trouble = static one => one.Name == "data-broker-a-0" ? Pending : null;
        Kubernetes.Override = call => call.Contains("get events")
            ? Says($"data-broker-a-0 Provisioning{(Kubernetes.Seconds is < 55 or 70 ? "" : "Failed")} disk")
            : null;
        await Deployment.RefusesAsync("has no volume");
        Assert.Equal(100, Kubernetes.Seconds);
    }

    [Theory]
    [InlineData("deletionTimestamp: now", "broker-a-0", NoMemory)]
    [InlineData("generation: 1", "old", "{phase: Failed, containerStatuses: [state: {waiting: {reason: ErrImagePull}}]}")]
    public async Task A_leaving_pod_makes_room_and_an_evicted_one_is_no_obstacle(string field, string name, string status)
    {
        Kubernetes.Add("rocketmq", $$"""
            kind: Pod
            metadata: {name: old, {{field}}, labels: {app.kubernetes.io/name: rocketmq, app.kubernetes.io/component: setup} }
            """);
        Kubernetes.Trouble = one => one.Name == name && Kubernetes.Seconds < 65 ? status : null;
        await Deployment.DeploysAsync();
    }

    private string FailingAgainAt(int seconds, string status) =>
        Kubernetes.Seconds < seconds ? status : status.Replace("restartCount: 4", "restartCount: 5");
}

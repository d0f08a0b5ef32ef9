using RocketAspire.Clusters.Programs;
using RocketAspire.Hosting.Deploying;
using static RocketAspire.Hosting.Tests.Publishing.FakeKubernetes;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>Which waits of a deployment end early, and how the user goes on from there.</summary>
[Trait("Run", "Medium")]
public sealed class KubernetesWaitTests : IDisposable
{
    private const string Sharing = "RocketMQ:rocketmq:SharedMachines=true";
    private const string Pending = "{phase: Pending}";
    private const string Waiting = "{phase: Pending, containerStatuses: [state: {waiting: {message: no key, reason: ";
    private const string Unpulled = Waiting + "ImagePullBackOff}}]}";
    private const string NoMemory = "{phase: Pending, conditions: [{reason: Unschedulable, message: 1 Insufficient memory.}]}";
    private const string Crashing =
        "{containerStatuses: [{name: broker, restartCount: 4, lastState: {terminated: {reason: OOMKilled, exitCode: 137}}}]}";

    private static readonly ProgramAnswer Messages = new(1, "", "command terminated with exit code 1");

    private readonly FakeKubernetes _kubernetes = new();

    private TestDeployment Deployment => _kubernetes.Deployment;

    public void Dispose() => _kubernetes.Dispose();

    [Fact]
    public async Task A_broker_that_refuses_its_store_ends_the_deployment_at_once_with_the_next_command()
    {
        _kubernetes.Log = new(0, "refused: broker-a has an empty store; run rocketmq recover FOLDER broker-a\n", "");
        _kubernetes.Trouble = static one => one.Name == "broker-a-0" ? "{phase: Running}" : null;
        await Deployment.RefusesAsync("broker-a-0 doesn't start: broker-a has an empty store; run rocketmq recover ");
        Assert.InRange(_kubernetes.Seconds, 0, 29);
    }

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
        _kubernetes.Events = $"{name} {remark}";
        _kubernetes.Trouble = one => one.Name == name ? FailingAgainAt(10, status) : null;
        await Deployment.RefusesAsync(words);
        Assert.InRange(_kubernetes.Seconds, 30, 60);
        _kubernetes.Trouble = static _ => null;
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
        _kubernetes.Add("rocketmq", """
            kind: Pod
            metadata: {name: dashboard-1, labels: {app.kubernetes.io/name: rocketmq, app.kubernetes.io/component: dashboard}}
            """);
        _kubernetes.Events = $"{name} {remark}";
        _kubernetes.Trouble = one => one.Name == "dashboard-1" ? NoMemory
            : one.Name == name && _kubernetes.Seconds < seconds ? status : null;
        await Deployment.DeploysAsync();
        Assert.Equal(seconds, _kubernetes.Seconds);
    }

    [Theory]
    [InlineData(Unpulled, "ImageRegistry", "wrong.example.com", "right.example.com")]
    [InlineData(NoMemory, "Heap", "-Xmx64g", "-Xmx1g")]
    public async Task The_advised_setting_replaces_pods_that_never_started_in_a_cluster_with_messages(
        string status, string setting, string wrong, string right)
    {
        _kubernetes.Store = Messages;
        _kubernetes.Trouble = one => one.IsNode && one["spec"].Text.Contains(wrong) ? status : null;
        await Deployment.RefusesAsync("RocketMQ:rocketmq:" + setting, $"--RocketMQ:rocketmq:{setting}={wrong}");
        await Deployment.DeploysAsync($"--RocketMQ:rocketmq:{setting}={right}");
    }

    [Theory]
    [InlineData(Sharing, "dledger", 6)]
    [InlineData("proxy=false", "single", 2)]
    public async Task After_the_stop_on_one_machine_shared_machines_or_one_broker_deploy(string setting, string topology, int pods)
    {
        await StopOnOneMachineAsync();
        _kubernetes.Shape = cluster => cluster.WithTopology(topology).WithNameServers(pods / 2);
        Assert.Contains("holds no message, so all its nodes are replaced", await Deployment.RunAsync("deploy", "--" + setting));
        Assert.Equal(Services, Deployment.Calls[^1]);
        Assert.Equal(pods, _kubernetes.All("Pod").Count);
        Assert.Equal(6, _kubernetes.All("PersistentVolumeClaim").Count);
        foreach (var kind in (string[])["Deployment", "Service", "ConfigMap", "PodDisruptionBudget"])
            Assert.Equal(setting == Sharing, _kubernetes.All(kind).Exists(static one => one.Name == "proxy"));
    }

    [Fact]
    public async Task With_messages_only_the_user_deletes_the_running_pod_that_keeps_its_machine_to_itself()
    {
        const string Deletion = "kubectl -n rocketmq delete pod broker-a-0";
        const string Retry = "kubectl -n rocketmq delete pods -l app.kubernetes.io/name=rocketmq --field-selector status.phase=Pending";
        await StopOnOneMachineAsync();
        _kubernetes.Store = Messages;
        await Deployment.RefusesAsync($"run {Deletion} and {Retry}", "--" + Sharing);
        _kubernetes.Answer(Deletion);
        _kubernetes.Answer(Retry);
        await Deployment.DeploysAsync();
    }

    [Fact]
    public async Task The_nodes_stay_unless_each_claim_confirms_twice_that_it_is_empty()
    {
        const string Refusal = "would lose their messages";
        await StopOnOneMachineAsync();
        _kubernetes.Shape = static _ => { };
        _kubernetes.Override = static call => call.Contains("exec broker-a-0") ? Says() : null;
        await Deployment.RefusesAsync(Refusal);

        _kubernetes.Override = call => call.Contains("logs") && _kubernetes.Created[^1].Contains("data-broker-a-0") ? Says() : null;
        await Deployment.RefusesAsync("no longer confirms");
        Assert.All(_kubernetes.All("StatefulSet"), static set => Assert.Equal(3, set["spec", "replicas"].Number));

        _kubernetes.Add("rocketmq", "{kind: PersistentVolumeClaim, metadata: {name: retired, labels: {app.kubernetes.io/name: rocketmq}}}");
        _kubernetes.Override = call => call.Contains("logs") && _kubernetes.Created[^1].Contains("retired") ? Messages : null;
        await Deployment.RefusesAsync(Refusal);
        Assert.All(_kubernetes.All("Pod"), static pod => Assert.True(pod.IsNode));
    }

    [Fact]
    public async Task A_claim_that_was_never_bound_is_not_read_and_another_class_needs_a_new_cluster()
    {
        _kubernetes.Store = Messages;
        _kubernetes.Trouble = static one => one.IsClaim || one.IsNode ? Pending : null;
        _kubernetes.Events = "data-broker-a-0 ProvisioningFailed storageclass typo not found";
        await Deployment.RefusesAsync("with RocketMQ:rocketmq:KubernetesNamespace and another -o", "--claim-class=typo");
        await Deployment.RefusesAsync("holds no message", "--proxy=false");

        (_kubernetes.Trouble, Deployment.Output) = (static _ => null, "other");
        await Deployment.DeploysAsync("--RocketMQ:rocketmq:ClaimClass=quick", "--RocketMQ:rocketmq:KubernetesNamespace=other");
        Assert.Contains("quick", _kubernetes.All("StatefulSet", "other")[0].Text);
    }

    [Fact]
    public async Task A_server_that_falls_silent_ends_the_wait()
    {
        _kubernetes.Override = static call => call.Contains(" wait ") ? throw new OperationCanceledException() : null;
        await Deployment.RefusesAsync("didn't end within 60 s");
        Assert.Empty(_kubernetes.All("Job"));
    }

    [Fact]
    public async Task A_cancelled_set_up_passes_on_its_log_and_removes_its_job()
    {
        List<string> lines = [];
        using var cancellation = new CancellationTokenSource();
        var kubectl = new OuterProgram(["kubectl", "-n", "rocketmq"], TimeSpan.FromMinutes(1))
        {
            Token = cancellation.Token,
            Runner = async (words, _, token) =>
            {
                if (words.Contains("wait")) await cancellation.CancelAsync();
                token.ThrowIfCancellationRequested();
                return _kubernetes.Answer(string.Join(' ', words));
            },
        };
        var scope = new KubernetesScope(kubectl, _kubernetes);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => new KubernetesSetup(scope, "rocketmq", Note)
            .RunAsync("{kind: Job, metadata: {name: setup-deployment}}", new(scope, null!, [], Note)));
        Assert.Single(_kubernetes.Created);
        Assert.Empty(_kubernetes.All("Job"));
        Assert.Equal(["done"], lines);

        Task Note(string line)
        {
            lines.Add(line);
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_folder_of_a_machine_is_read_only_on_that_machine()
    {
        _kubernetes.Volume = "folder";
        _kubernetes.Add("rocketmq", "{kind: PersistentVolume, metadata: {name: folder}, spec: {hostPath: {path: /data}}}");
        _kubernetes.Add("rocketmq", "{kind: Node, metadata: {name: machine}}");
        _kubernetes.Add("rocketmq", "{kind: Node, metadata: {name: other}}");
        await StopOnOneMachineAsync();
        _kubernetes.Shape = static _ => { };
        await Deployment.RefusesAsync("data-broker-a-1 is a folder on an unknown machine");
        _kubernetes.Answer("kubectl -n rocketmq delete node other");
        Assert.Contains("all its nodes are replaced", await Deployment.RunAsync());
        Assert.Contains("nodeName: machine", _kubernetes.Created.Single(static pod => pod.Contains("data-broker-a-0")));
    }

    [Fact]
    public async Task No_node_stops_when_the_reader_is_forbidden()
    {
        await Deployment.DeploysAsync();
        _kubernetes.Shape = static cluster => cluster.WithTopology("dledger");
        _kubernetes.Override = static call => call.Contains(" create ") ? new(1, "", "Forbidden: a policy") : null;
        await Deployment.RefusesAsync("Forbidden: a policy");
        Assert.DoesNotContain(Deployment.Calls, static call => call.Contains(" scale "));
    }

    [Theory]
    [InlineData("single", 2, true)]
    [InlineData("controller", 1, true)]
    [InlineData("controller", 2, false)]
    public async Task The_set_up_needs_one_name_server_or_most_controllers(string topology, int pending, bool deploys)
    {
        _kubernetes.Shape = cluster => cluster.WithTopology(topology).WithNameServers(3);
        _kubernetes.Trouble = one =>
            one.IsNode && one.IsOfNameServers && one.Name[^1] - '0' < pending && _kubernetes.Seconds < 60 ? NoMemory : null;
        await (deploys ? Deployment.DeploysAsync() : Deployment.RefusesAsync("namesrv-0 can't be scheduled"));
    }

    [Fact]
    public async Task Failures_before_all_nodes_have_an_address_end_no_wait()
    {
        _kubernetes.Trouble = one => (one.Name, _kubernetes.Seconds) switch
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
        _kubernetes.Trouble = static one => one.IsNode ? Unschedulable("1 Insufficient cpu.") : null;
        await Deployment.RefusesAsync(words, setting);
    }

    [Fact]
    public async Task The_patience_counts_from_the_first_failure()
    {
        _kubernetes.Trouble = static one => one.Name == "data-broker-a-0" ? Pending : null;
        _kubernetes.Override = call => call.Contains("get events")
            ? Says($"data-broker-a-0 Provisioning{(_kubernetes.Seconds is < 55 or 70 ? "" : "Failed")} disk")
            : null;
        await Deployment.RefusesAsync("has no volume");
        Assert.Equal(100, _kubernetes.Seconds);
    }

    [Theory]
    [InlineData("deletionTimestamp: now", "broker-a-0", NoMemory)]
    [InlineData("generation: 1", "old", "{phase: Failed, containerStatuses: [state: {waiting: {reason: ErrImagePull}}]}")]
    public async Task A_leaving_pod_makes_room_and_an_evicted_one_is_no_obstacle(string field, string name, string status)
    {
        _kubernetes.Add("rocketmq", $$"""
            kind: Pod
            metadata: {name: old, {{field}}, labels: {app.kubernetes.io/name: rocketmq, app.kubernetes.io/component: setup} }
            """);
        _kubernetes.Trouble = one => one.Name == name && _kubernetes.Seconds < 65 ? status : null;
        await Deployment.DeploysAsync();
    }

    [Fact]
    public async Task Only_lasting_errors_end_a_wait_and_a_complete_job_needs_no_successful_wait()
    {
        _kubernetes.Trouble = one => one.Kind != "Job" ? null
            : _kubernetes.Seconds < 90 ? "{active: 1}" : "{conditions: [{type: Complete, status: 'True'}]}";
        _kubernetes.Override = call =>
            _kubernetes.Seconds is > 0 and < 30 || call.Contains(",deployments") ? new(1, "", "connection refused") : null;
        await Deployment.DeploysAsync("--proxy=false");
        _kubernetes.Override = static call => call.Contains("job/") ? new(1, "", "connection refused") : null;
        await Deployment.RefusesAsync("connection refused");
    }

    [Fact]
    public async Task An_attempt_without_a_leader_is_repeated_only_while_a_broker_starts()
    {
        const string Words = "don't list all nodes and a master";
        _kubernetes.Log = Says($"setup.sh: the name servers {Words} of broker-a");
        _kubernetes.Trouble = one => one.Kind == "Job" && _kubernetes.Seconds != 20 ? "{active: 1}"
            : one.IsNode && _kubernetes.Seconds < 10 ? Pending : null;
        await Deployment.DeploysAsync();
        _kubernetes.Trouble = static one => one.Kind == "Job" ? "{active: 1}" : null;
        await Deployment.RefusesAsync(Words);
        Assert.Equal(25, _kubernetes.Seconds);
        Assert.Contains(Words, File.ReadAllText(Path.Combine(Deployment.ClusterFolder, "setup.yaml")));
    }

    private string FailingAgainAt(int seconds, string status) =>
        _kubernetes.Seconds < seconds ? status : status.Replace("restartCount: 4", "restartCount: 5");

    /// <summary>The rule of the pod that has the machine keeps the others away too.</summary>
    private async Task StopOnOneMachineAsync()
    {
        _kubernetes.Shape = static cluster => cluster.WithTopology("dledger").WithNameServers(3);
        _kubernetes.Trouble = one => one.Name is "broker-a-1" or "broker-a-2" && (IsStrict(one) || IsStrict(_kubernetes.All("Pod")[0]))
            ? Unschedulable("1 node(s) didn't match pod anti-affinity rules.")
            : null;
        await Deployment.RefusesAsync(
            "broker-a-1 can't be scheduled: 1 node(s) didn't match pod anti-affinity rules; add a machine for each replica of a group, "
            + "or let them share machines with " + Sharing);

        static bool IsStrict(KubernetesObject pod) => pod["spec", "affinity"].Text.Contains("required");
    }
}

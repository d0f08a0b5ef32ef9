using RocketAspire.Production.Programs;
using RocketAspire.Production.Targets.Kubernetes;
using static RocketAspire.Hosting.Tests.Publishing.FakeKubernetes;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>Which waits of a deployment end early, and how the user goes on from there.</summary>
public sealed class KubernetesWaitTests : KubernetesDeployCase
{
    private const string Sharing = "RocketMQ:rocketmq:SharedMachines=true";

    [Fact]
    public async Task A_broker_that_refuses_its_store_ends_the_deployment_at_once_with_the_next_command()
    {
        Kubernetes.Log = new(0, "refused: broker-a has an empty store; run rocketmq recover FOLDER broker-a\n", "");
        Kubernetes.Trouble = static one => one.Name == "broker-a-0" ? "{phase: Running}" : null;
        await Deployment.RefusesAsync("broker-a-0 doesn't start: broker-a has an empty store; run rocketmq recover ");
        Assert.InRange(Kubernetes.Seconds, 0, 29);
    }

    [Theory]
    [InlineData(Sharing, "dledger", 6)]
    [InlineData("proxy=false", "single", 2)]
    public async Task After_the_stop_on_one_machine_shared_machines_or_one_broker_deploy(string setting, string topology, int pods)
    {
        await StopOnOneMachineAsync();
        Kubernetes.Shape = cluster => cluster.WithTopology(topology).WithNameServers(pods / 2);
        Assert.Contains("holds no message, so all its nodes are replaced", await Deployment.RunAsync("deploy", "--" + setting));
        Assert.Equal(Services, Deployment.Calls[^1]);
        Assert.Equal(pods, Kubernetes.All("Pod").Count);
        Assert.Equal(6, Kubernetes.All("PersistentVolumeClaim").Count);
        foreach (var kind in (string[])["Deployment", "Service", "ConfigMap", "PodDisruptionBudget"])
            Assert.Equal(setting == Sharing, Kubernetes.All(kind).Exists(static one => one.Name == "proxy"));
    }

    [Fact]
    public async Task With_messages_only_the_user_deletes_the_running_pod_that_keeps_its_machine_to_itself()
    {
        const string Deletion = "kubectl -n rocketmq delete pod broker-a-0";
        const string Retry = "kubectl -n rocketmq delete pods -l app.kubernetes.io/name=rocketmq --field-selector status.phase=Pending";
        await StopOnOneMachineAsync();
        Kubernetes.Store = Messages;
        await Deployment.RefusesAsync($"run {Deletion} and {Retry}", "--" + Sharing);
        Kubernetes.Answer(Deletion);
        Kubernetes.Answer(Retry);
        await Deployment.DeploysAsync();
    }

    [Fact]
    public async Task The_nodes_stay_unless_each_claim_confirms_twice_that_it_is_empty()
    {
        const string Refusal = "would lose their messages";
        await StopOnOneMachineAsync();
        Kubernetes.Shape = static _ => { };
        Kubernetes.Override = static call => call.Contains("exec broker-a-0") ? Says() : null;
        await Deployment.RefusesAsync(Refusal);

        Kubernetes.Override = call => call.Contains("logs") && Kubernetes.Created[^1].Contains("data-broker-a-0") ? Says() : null;
        await Deployment.RefusesAsync("no longer confirms");
        Assert.All(Kubernetes.All("StatefulSet"), static set => Assert.Equal(3, set["spec", "replicas"].Number));

        Kubernetes.Add("rocketmq", "{kind: PersistentVolumeClaim, metadata: {name: retired, labels: {app.kubernetes.io/name: rocketmq}}}");
        Kubernetes.Override = call => call.Contains("logs") && Kubernetes.Created[^1].Contains("retired") ? Messages : null;
        await Deployment.RefusesAsync(Refusal);
        Assert.All(Kubernetes.All("Pod"), static pod => Assert.True(pod.IsNode));
    }

    [Fact]
    public async Task A_claim_that_was_never_bound_is_not_read_and_another_class_needs_a_new_cluster()
    {
        Kubernetes.Store = Messages;
        Kubernetes.Trouble = static one => one.IsClaim || one.IsNode ? Pending : null;
        Kubernetes.Events = "data-broker-a-0 ProvisioningFailed storageclass typo not found";
        await Deployment.RefusesAsync("with RocketMQ:rocketmq:KubernetesNamespace and another -o", "--claim-class=typo");
        await Deployment.RefusesAsync("holds no message", "--proxy=false");

        (Kubernetes.Trouble, Deployment.Output) = (static _ => null, "other");
        await Deployment.DeploysAsync("--RocketMQ:rocketmq:ClaimClass=quick", "--RocketMQ:rocketmq:KubernetesNamespace=other");
        Assert.Contains("quick", Kubernetes.All("StatefulSet", "other")[0].Text);
    }

    [Fact]
    public async Task A_server_that_falls_silent_ends_the_wait()
    {
        Kubernetes.Override = static call => call.Contains(" wait ") ? throw new OperationCanceledException() : null;
        await Deployment.RefusesAsync("didn't end within 60 s");
        Assert.Empty(Kubernetes.All("Job"));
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
                return Kubernetes.Answer(string.Join(' ', words));
            },
        };
        var scope = new KubernetesDriver(kubectl, Kubernetes);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => new KubernetesSetup(scope, "rocketmq", Note)
            .RunAsync("{kind: Job, metadata: {name: setup-deployment}}", new(scope, null!, [], Note)));
        Assert.Single(Kubernetes.Created);
        Assert.Empty(Kubernetes.All("Job"));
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
        Kubernetes.Volume = "folder";
        Kubernetes.Add("rocketmq", "{kind: PersistentVolume, metadata: {name: folder}, spec: {hostPath: {path: /data}}}");
        Kubernetes.Add("rocketmq", "{kind: Node, metadata: {name: machine}}");
        Kubernetes.Add("rocketmq", "{kind: Node, metadata: {name: other}}");
        await StopOnOneMachineAsync();
        Kubernetes.Shape = static _ => { };
        await Deployment.RefusesAsync("data-broker-a-1 is a folder on an unknown machine");
        Kubernetes.Answer("kubectl -n rocketmq delete node other");
        Assert.Contains("all its nodes are replaced", await Deployment.RunAsync());
        Assert.Contains("nodeName: machine", Kubernetes.Created.Single(static pod => pod.Contains("data-broker-a-0")));
    }

    [Fact]
    public async Task No_node_stops_when_the_reader_is_forbidden()
    {
        await Deployment.DeploysAsync();
        Kubernetes.Shape = static cluster => cluster.WithTopology("dledger");
        Kubernetes.Override = static call => call.Contains(" create ") ? new(1, "", "Forbidden: a policy") : null;
        await Deployment.RefusesAsync("Forbidden: a policy");
        Assert.DoesNotContain(Deployment.Calls, static call => call.Contains(" scale "));
    }

    [Fact]
    public async Task Only_lasting_errors_end_a_wait_and_a_complete_job_needs_no_successful_wait()
    {
        Kubernetes.Trouble = one => one.Kind != "Job" ? null
            : Kubernetes.Seconds < 90 ? "{active: 1}" : "{conditions: [{type: Complete, status: 'True'}]}";
        Kubernetes.Override = call =>
            Kubernetes.Seconds is > 0 and < 30 || call.Contains(",deployments") ? new(1, "", "connection refused") : null;
        await Deployment.DeploysAsync("--proxy=false");
        Kubernetes.Override = static call => call.Contains("job/") ? new(1, "", "connection refused") : null;
        await Deployment.RefusesAsync("connection refused");
    }

    [Fact]
    public async Task An_attempt_without_a_leader_is_repeated_only_while_a_broker_starts()
    {
        const string Words = "don't list all nodes and a master";
        Kubernetes.Log = Says($"setup.sh: the name servers {Words} of broker-a");
        Kubernetes.Trouble = one => one.Kind == "Job" && Kubernetes.Seconds != 20 ? "{active: 1}"
            : one.IsNode && Kubernetes.Seconds < 10 ? Pending : null;
        await Deployment.DeploysAsync();
        Kubernetes.Trouble = static one => one.Kind == "Job" ? "{active: 1}" : null;
        await Deployment.RefusesAsync(Words);
        Assert.Equal(25, Kubernetes.Seconds);
        Assert.Contains(Words, File.ReadAllText(Path.Combine(Deployment.ClusterFolder, "setup.yaml")));
    }

    /// <summary>The rule of the pod that has the machine keeps the others away too.</summary>
    private async Task StopOnOneMachineAsync()
    {
        Kubernetes.Shape = static cluster => cluster.WithTopology("dledger").WithNameServers(3);
        Kubernetes.Trouble = one => one.Name is "broker-a-1" or "broker-a-2" && (IsStrict(one) || IsStrict(Kubernetes.All("Pod")[0]))
            ? Unschedulable("1 node(s) didn't match pod anti-affinity rules.")
            : null;
        await Deployment.RefusesAsync(
            "broker-a-1 can't be scheduled: 1 node(s) didn't match pod anti-affinity rules; add a machine for each replica of a group, "
            + "or let them share machines with " + Sharing);

        static bool IsStrict(KubernetesObject pod) => pod["spec", "affinity"].Text.Contains("required");
    }
}

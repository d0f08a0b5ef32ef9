using System.Diagnostics;
using System.Security.Cryptography;
using RocketAspire.Production.Publishing.Kubernetes;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Tests.Deployments;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>
/// Published manifests against Kubernetes' own API server and StatefulSet controller on loopback. No kubelet runs, so stubs answer for
/// the pods, with the revision that each pod has in Kubernetes.
/// </summary>
public sealed class ApiServerTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<RunningProgram> _servers = [];

    private static string Programs => Environment.GetEnvironmentVariable("ROCKETASPIRE_TEST_KUBERNETES")
        ?? Path.Combine(Checkout.Root, "artifacts/kubernetes/bin");

    [Fact]
    public async Task A_changed_publish_applies_whole_and_only_the_restart_deletes_pods_followers_first()
    {
        Assert.SkipUnless(File.Exists($"{Programs}/kube-apiserver"), "Kubernetes' API server is missing; .ci/install.sh --all installs it");
        await StartServersAsync();
        await PublishAsync("--image-tag", "5.3.1");
        await using var nodes = new StubNodes(FormerFolder.Open(_folder["out"]).Record!);
        await nodes.StartAsync();
        await Eventually.TrueAsync("six pods", async () => (await PodsAsync()).Length == 6, TimeSpan.FromMinutes(2));
        var (pods, with) = (await PodsAsync(), WriteKubectl(nodes));
        var record = FormerFolder.Open(_folder["out"]).Record!;
        await AnnounceRunningAsync(nodes, record);

        await ToolRun.OfAsync("publish", "kubernetes", "--output-path", _folder["out"], "--image-tag", "5.3.3", "--accounts", "false");
        (await ToolRun.OfAsync("restart", _folder["out"], "--with", with)).Failed(1, "run kubectl apply");
        await PublishAsync("--claim-size", "50Gi", "--broker-cpus", "3", "--heap", "-Xmx3g");
        await Eventually.TrueAsync("the controller to see the change", async () =>
            await KubectlAsync("get", "statefulset", "-o", "jsonpath={.items[*].status.observedGeneration}") == "2 2 2");
        Assert.Equal(pods, await PodsAsync());

        var restart = ToolRun.OfAsync("restart", _folder["out"], "--with", with, "--route-poll", "0");
        while (!restart.IsCompleted)
        {
            // The stub of a pod that Kubernetes has replaced starts with the revision of the new pod.
            foreach (var (pod, revision) in (await PodsAsync()).Select(static line => line.Split(' '))
                .Select(static one => (one[0], one[2])))
            {
                nodes.Revisions[record.Nodes.Single(node => KubernetesPublisher.PodOf(node.Host) == pod).Name] = revision;
            }

            await AnnounceRunningAsync(nodes, record);
            await Task.Delay(200, Ct);
        }

        Assert.True((await restart).ExitCode == 0, (await restart).Errors);
        Assert.Equal(
            ["pod/namesrv-0", "pod/namesrv-1", "pod/broker-a-1", "pod/broker-a-0", "pod/broker-b-1", "pod/broker-b-0"],
            await File.ReadAllLinesAsync(_folder["deleted"], Ct));
        Assert.Empty(pods.Intersect(await PodsAsync()));
    }

    public void Dispose()
    {
        foreach (var server in _servers.AsEnumerable().Reverse()) server.Dispose();
        _folder.Dispose();
    }

    private async Task PublishAsync(params string[] switches)
    {
        Assert.Equal(0,
            (await ToolRun.OfAsync(["publish", "kubernetes", "--output-path", _folder["out"], "--proxy", "false", .. switches])).ExitCode);
        await KubectlAsync("apply", "-k", _folder["out"]);
    }

    /// <summary>A port-forward waits until this file lists its pod's revision.</summary>
    private Task AnnounceRunningAsync(StubNodes nodes, ClusterRecord record)
    {
        var lines = nodes.Revisions.Select(pair => $"{KubernetesPublisher.PodOf(record.Find(pair.Key)!.Host)} {pair.Value}");
        return File.WriteAllLinesAsync(_folder["running"], lines, Ct);
    }

    /// <summary>The name, id and revision of each pod.</summary>
    private async Task<string[]> PodsAsync() => (await KubectlAsync("get", "pods", "-o",
        "jsonpath={range .items[*]}{.metadata.name} {.metadata.uid} {.spec.containers[0].env[?(@.name=='ROCKETMQ_REVISION')].value};{end}"))
        .Split(';', StringSplitOptions.RemoveEmptyEntries);

    private async Task<string> KubectlAsync(params string[] args)
    {
        var (code, output) = await TestSupport.Programs.RunAsync(_folder.Path, null, "sh", [_folder["kubectl"], "-n", "rocketmq", .. args]);
        Assert.True(code == 0, output);
        return output.Trim();
    }

    /// <summary>
    /// Only exec and port-forward need a kubelet. So this kubectl prints the published start script, and names the stub once that has the
    /// pod's revision.
    /// </summary>
    private string WriteKubectl(StubNodes nodes)
    {
        var record = FormerFolder.Open(_folder["out"]).Record!;
        var pods = record.Nodes.Select(node => $"pod/{KubernetesPublisher.PodOf(node.Host)}) address={nodes.Addresses[node.Name]} ;;");
        File.WriteAllText(_folder["with"], $$"""
            [ "$3" != delete ] || echo "$4" >>'{{_folder["deleted"]}}'
            [ "$3" != exec ] || exec grep -rh guard_start '{{_folder["out"]}}'
            [ "$3" = port-forward ] || exec sh '{{_folder["kubectl"]}}' "$@"
            revision=$(sh '{{_folder["kubectl"]}}' $1 $2 get $6 \
                -o "jsonpath={.spec.containers[0].env[?(@.name=='ROCKETMQ_REVISION')].value}") || exit
            until grep -qs "^${6#pod/} $revision" '{{_folder["running"]}}'; do sleep 0.1; done
            case $6 in {{string.Join(' ', pods)}} esac
            echo "Forwarding from $address -> 1"
            exec sleep 600
            """);
        return $"sh \"{_folder["with"]}\"";
    }

    private async Task StartServersAsync()
    {
        var (etcd, peers, api) = ($"http://127.0.0.1:{FreePorts.Next()}", $"http://127.0.0.1:{FreePorts.Next()}", FreePorts.Next());
        using var key = RSA.Create(2048);
        await File.WriteAllTextAsync(_folder["key.pem"], key.ExportRSAPrivateKeyPem(), Ct);
        await File.WriteAllTextAsync(_folder["tokens.csv"], "test,admin,admin,system:masters\n", Ct);
        await File.WriteAllTextAsync(_folder["config"], $$$"""
            {"apiVersion": "v1", "kind": "Config", "current-context": "test", "users": [{"name": "test", "user": {"token": "test"}}],
             "clusters": [{"name": "test", "cluster": {"server": "https://127.0.0.1:{{{api}}}", "insecure-skip-tls-verify": true}}],
             "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}
            """, Ct);
        await File.WriteAllTextAsync(
            _folder["kubectl"], $"exec '{Programs}/kubectl' --kubeconfig '{_folder["config"]}' --cache-dir '{_folder["cache"]}' \"$@\"\n",
                Ct);
        Start("etcd", $"--data-dir etcd --listen-client-urls {etcd} --advertise-client-urls {etcd} --listen-peer-urls {peers}");
        Start("kube-apiserver", $"--etcd-servers {etcd} --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port {api} "
            + "--endpoint-reconciler-type none --cert-dir certs --token-auth-file tokens.csv --service-account-key-file key.pem "
            + "--service-account-signing-key-file key.pem --service-account-issuer test --disable-admission-plugins ServiceAccount");
        await Eventually.TrueAsync("the API server", async () =>
            (await TestSupport.Programs.RunAsync(_folder.Path, null, "sh", "kubectl", "create", "namespace", "rocketmq")).Code == 0,
            TimeSpan.FromMinutes(3));
        await KubectlAsync("label", "namespace", "rocketmq", "pod-security.kubernetes.io/enforce=restricted");
        Start("kube-controller-manager", "--kubeconfig config --controllers statefulset --leader-elect=false --secure-port 0");
    }

    private void Start(string program, string arguments)
    {
        var script = $"exec '{Programs}/{program}' {arguments} >{program}.log 2>&1";
        _servers.Add(new(new ProcessStartInfo("sh", ["-c", script]) { WorkingDirectory = _folder.Path }));
    }
}

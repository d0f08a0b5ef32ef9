using k8s;
using k8s.Models;
using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.Production.Publishing;
using RocketAspire.TestSupport;
using static RocketAspire.Containers.Long.Tests.Publishing.PublishedShop;

namespace RocketAspire.Containers.Long.Tests.Publishing;

/// <summary>
/// The published pods under <c>podman kube play</c>. Podman knows no StatefulSet, Job, Service or policy, so this test creates the pods of
/// each, and gives them their names, files and secrets.
/// </summary>
public sealed class KubernetesRunTests : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _network = $"rocketaspire-kube-{Environment.ProcessId}";
    private readonly string _subnet = $"10.233.{Environment.ProcessId % 250}.";
    private readonly List<string> _played = [];
    private readonly List<object> _objects = [];

    [Fact]
    public async Task Services_send_and_receive_on_declared_topics_while_a_pod_is_killed()
    {
        OurImage.Need();
        var engine = ContainerProgram.Find(null);
        Assert.SkipUnless(engine.Name == "podman", "Docker answers first, and only Podman runs pods");
        Assert.SkipUnless(engine.IsLocal, "it needs Podman as root on Linux");
        Programs.Need("catatonit", "Podman needs it for a pod");
        Publish(_folder["out"], "--publish", "kubernetes", "--image", ApacheImage ?? OurImage.Name);
        foreach (var file in Directory.GetFiles(_folder["out"], "*.yaml").Except([_folder["out/kustomization.yaml"]]))
            _objects.AddRange(KubernetesYaml.LoadAllFromString(await File.ReadAllTextAsync(file, Ct)));
        var pods = (
            from set in _objects.OfType<V1StatefulSet>()
            from number in Enumerable.Range(0, set.Spec.Replicas!.Value)
            select (Name: $"{set.Name()}-{number}", Service: set.Name(), set.Spec.Template)).ToList();
        pods.Add(("setup", "setup", _objects.OfType<V1Job>().Single().Spec.Template));
        var names = pods.ConvertAll(pod =>
            new V1HostAlias { Ip = _subnet + (pods.IndexOf(pod) + 10), Hostnames = [$"{pod.Name}.{pod.Service}"] });
        await PodmanAsync("network", "create", "--disable-dns", "--subnet", _subnet + "0/24", _network);
        foreach (var (pod, name) in pods.Zip(names)) await PlayAsync(pod.Name, name.Ip, pod.Template, names);

        Assert.Equal("0", (await PodmanAsync("wait", ContainerOf("setup"))).Trim());
        foreach (var pod in pods.SkipLast(1))
            await PodmanAsync(["exec", ContainerOf(pod.Name), .. pod.Template.Spec.Containers[0].ReadinessProbe.Exec.Command]);
        var nameServers = names.Where(static name => name.Hostnames[0].EndsWith(".namesrv", StringComparison.Ordinal));
        await AssertSurvivesAsync(string.Join(';', nameServers.Select(static name => name.Ip + ":9876")), async host =>
        {
            var container = ContainerOf(pods[names.FindIndex(name => name.Ip == host)].Name);
            await PodmanAsync("kill", container);
            return () => PodmanAsync("start", container);
        });
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var pod in TestContext.Current.TestState?.Result == TestResult.Failed ? _played : [])
        {
            var log = await OurImage.RunAsync("logs", "--tail", "10", ContainerOf(pod));
            TestContext.Current.TestOutputHelper!.WriteLine($"{pod}: {log.Output}{log.Error}");
        }

        if (_played.Count > 0)
        {
            await OurImage.RunAsync(["pod", "rm", "--force", "--time", "0", .. _played.Select(pod => $"{_network}-{pod}")]);
            await PodmanAsync("network", "rm", _network);
        }

        _folder.Dispose();
    }

    private static Task<string> PodmanAsync(params string[] args) => RunAsync("/", null, "podman", args);

    private string ContainerOf(string pod) => $"{_network}-{pod}-node";

    private async Task PlayAsync(string name, string address, V1PodTemplateSpec template, List<V1HostAlias> names)
    {
        var spec = KubernetesYaml.Deserialize<V1PodSpec>(KubernetesYaml.Serialize(template.Spec));
        var (container, secrets) = (spec.Containers[0], SecretsFile.Read(_folder["out"]));
        (spec.HostAliases, spec.RestartPolicy, spec.Affinity, spec.SecurityContext.SeccompProfile) = (names, "Never", null, null);
        (container.Name, container.StartupProbe, container.ReadinessProbe, container.LivenessProbe) = ("node", null, null, null);
        // Podman 4 would publish each port of a container on this machine.
        container.Ports = null;
        container.Args = container.Args?.Select(argument => argument.Replace("$(POD_NAME)", name, StringComparison.Ordinal)).ToList();
        foreach (var variable in container.Env.Where(static one => one.ValueFrom is not null))
        {
            variable.Value = variable.ValueFrom!.SecretKeyRef is { } secret ? secrets[secret.Key]
                : variable.ValueFrom.FieldRef.FieldPath == "status.podIP" ? address : name;
            variable.ValueFrom = null;
        }

        // A broker with an ACL file gets the whole Secret.
        foreach (var (key, value) in secrets.Where(_ => container.EnvFrom is not null))
            container.Env.Add(new() { Name = key, Value = value });
        container.EnvFrom = null;
        var files = spec.Volumes[0].Projected.Sources
            .SelectMany(source => _objects.OfType<V1ConfigMap>().Single(map => map.Name() == source.ConfigMap.Name).Data).ToList();
        spec.Volumes = [.. container.VolumeMounts.Select(mount => new V1Volume
        {
            Name = mount.Name,
            HostPath = new() { Path = Directory.CreateDirectory(_folder[$"{name}/{mount.Name}"]).FullName, Type = "Directory" },
        })];
        foreach (var (file, text) in files) await File.WriteAllTextAsync(_folder[$"{name}/config/{file}"], text, Ct);
        await RunAsync("/", null, "chown", "-R", $"{spec.SecurityContext.FsGroup}:{spec.SecurityContext.FsGroup}", _folder[name]);
        var pod = new V1Pod { ApiVersion = "v1", Kind = "Pod", Metadata = new() { Name = $"{_network}-{name}" }, Spec = spec };
        await File.WriteAllTextAsync(_folder[name + ".yaml"], KubernetesYaml.Serialize(pod), Ct);
        _played.Add(name);
        await PodmanAsync("kube", "play", "--network", _network, "--ip", address, _folder[name + ".yaml"]);
    }
}

using RocketAspire.Hosting;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing.Kubernetes;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Targets.Kubernetes;

/// <summary>The calls of kubectl in one namespace, for deployments and for the tool's commands.</summary>
internal sealed record KubernetesDriver(OuterProgram Kubectl, TimeProvider Time)
{
    public const string OfCluster = "app.kubernetes.io/name=rocketmq";

    /// <summary>Between two waits, the caller looks whether the wait still makes sense.</summary>
    public const string OneWait = "--timeout=5s";

    /// <summary>For changes of many objects, and for deletions. A broker has two minutes to end.</summary>
    public OuterProgram Patient => Kubectl with { Limit = TimeSpan.FromMinutes(4) };

    /// <summary>For what must be undone also after Ctrl+C.</summary>
    public OuterProgram Cleanup => Kubectl with { Token = CancellationToken.None, Limit = TimeSpan.FromSeconds(20) };

    public static string SetOf(RecordedNode node) => node.Group ?? KubernetesPlacement.NameServers;

    public static string PodOf(RecordedNode node) => KubernetesPublisher.PodOf(node.Host);

    /// <summary>A pipeline that deploys only the services may have Helm alone, or no rights outside their namespace.</summary>
    public static bool IsBarred(ProgramAnswer answer) =>
        answer.IsMissing || (!answer.IsGood && answer.Error.Contains("Forbidden", StringComparison.Ordinal));

    public static bool HasTimedOut(ProgramAnswer wait) =>
        wait.Error.Contains("timed out", StringComparison.Ordinal) || wait.Error.Contains("context deadline", StringComparison.Ordinal);

    /// <summary>Prints one field of an object, and nothing when the object doesn't exist.</summary>
    public OuterProgram Field(string name, string path) => Kubectl.With("get", name, "--ignore-not-found", "-o", $"jsonpath={{.{path}}}");

    /// <summary>Runs its further words in the node's pod.</summary>
    public OuterProgram Inside(RecordedNode node, params IEnumerable<string> options) =>
        Kubectl.With("exec").With(options).With("pod/" + PodOf(node), "--");

    public OuterProgram Delete(string name) => Kubectl.With("delete", name, "--ignore-not-found");

    public OuterProgram Forward(string target, int port) => Kubectl.With("port-forward", "--address", "127.0.0.1", target, $":{port}");

    public OuterProgram Rollout(string verb, string name) => Kubectl.With("rollout", verb, name);

    public async Task<KubernetesObject> GetAsync(params string[] what) =>
        KubernetesObject.Parse(await Kubectl.DemandAsync(["get", .. what, "-o", "json"]).ConfigureAwait(false));

    public async Task<List<KubernetesObject>> ListAsync(params string[] what) =>
        [.. (await GetAsync(what).ConfigureAwait(false))["items"].Items];

    /// <summary>Empty when it doesn't exist, or when this user may not read it.</summary>
    public async Task<KubernetesObject> FindAsync(params string[] what)
    {
        var answer = await Kubectl.AskAsync(["get", .. what, "--ignore-not-found", "-o", "json"]).ConfigureAwait(false);
        if (answer.IsGood || IsBarred(answer)) return KubernetesObject.Parse(answer.Output);
        throw RocketMQSettingException.OfMachine(
            $"kubectl can't read {string.Join(' ', what)}: {answer.Reason}");
    }

    public async Task CreateAsync(string manifest, params string[] options)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, manifest, Kubectl.Token).ConfigureAwait(false);
            await Kubectl.DemandAsync(["create", .. options, "-f", file]).ConfigureAwait(false);
        }
        finally
        {
            File.Delete(file);
        }
    }
}

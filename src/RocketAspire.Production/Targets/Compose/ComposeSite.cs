using System.Text.Json.Nodes;
using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Compose;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Targets.Compose;

/// <summary>The Docker or Podman to which Aspire deploys. These questions need no file, because some precede the publish.</summary>
internal sealed class ComposeSite(IDeployContext context) : DeploySite
{
    private OuterProgram? _engine;

    /// <summary>An empty volume, whose label names the application. A label on the nodes would make Compose recreate them.</summary>
    public static string OwnerVolume(string project) => project + "_application";

    public override DeployTarget TargetOf(DeployedCluster cluster) => new ComposeTarget(cluster);

    public async Task<OuterProgram> EngineAsync() =>
        _engine ??= ProgramOf(context, [await context.ContainerEngineAsync().ConfigureAwait(false)]);

    public override async Task<SiteState?> ReadAsync(string project)
    {
        var state = await StateAsync(project).ConfigureAwait(false);
        var secrets = state.Nodes.Select(static node => node.Variables.GetValueOrDefault(PublishedSecrets.SecretVariable));
        return new(!state.IsEmpty, state.Owner)
        {
            NodesSecret = secrets.OfType<string>().FirstOrDefault(),
            HealthyNodes = state.Nodes.Count(static node => node.IsHealthy),
        };
    }

    public async Task<ComposeState> StateAsync(string project)
    {
        var engine = await EngineAsync().ConfigureAwait(false);
        var containers = await ContainersAsync(project).ConfigureAwait(false);
        var volumes = await engine.DemandAsync(["volume", "ls", .. Filter(project)]).ConfigureAwait(false);
        var prefix = project + "_";
        var names = ProgramAnswer.Lines(volumes)
            .Select(name => name.StartsWith(prefix, StringComparison.Ordinal) ? name[prefix.Length..] : name);
        return new(containers, [.. names], await OwnerAsync(project).ConfigureAwait(false));
    }

    public async Task<string?> OwnerAsync(string project)
    {
        var engine = await EngineAsync().ConfigureAwait(false);
        var label = await engine.AskAsync("volume", "inspect", "--format", $"{{{{index .Labels \"{OwnerKey}\"}}}}", OwnerVolume(project))
            .ConfigureAwait(false);
        if (label.IsGood) return ProgramAnswer.Lines(label.Output).FirstOrDefault();
        return IsAbsent(label) ? null : throw Unread(engine, label);
    }

    /// <param name="project">Null: all Compose projects.</param>
    public async Task<List<ComposeContainer>> ContainersAsync(string? project)
    {
        var engine = await EngineAsync().ConfigureAwait(false);
        var ids = ProgramAnswer.Lines(await engine.DemandAsync(["ps", "--all", .. Filter(project)]).ConfigureAwait(false));
        if (ids.Length == 0) return [];
        // The engine still describes the others when a container has gone meanwhile.
        var details = await engine.AskAsync(["container", "inspect", .. ids]).ConfigureAwait(false);
        if (!details.IsGood && !IsAbsent(details)) throw Unread(engine, details);
        if (string.IsNullOrWhiteSpace(details.Output)) return [];
        return [.. JsonNode.Parse(details.Output)!.AsArray().Select(static one => new ComposeContainer(one!))];
    }

    public override async Task<bool> HasOneProcessorAsync()
    {
        var engine = await EngineAsync().ConfigureAwait(false);
        return (await engine.AskAsync("info", "--format", "{{.NCPU}}").ConfigureAwait(false)).Output.Trim() == "1";
    }

    public override async Task<bool> HoldsNoMessagesAsync(FormerFolder folder)
    {
        // The user's override file may give a node another store.
        if (folder.Record is not { Project: { } project, Image: { } image } || ComposeProject.HasOverride(folder.Path)) return false;
        var state = await StateAsync(project).ConfigureAwait(false);
        if (!state.Nodes.All(node => state.Volumes.Contains(node.Service) && node.Volumes.Contains($"{project}_{node.Service}")))
            return false;
        if (state.Volumes.Count == 0) return state.IsEmpty;

        var engine = await EngineAsync().ConfigureAwait(false);
        var mounts = state.Volumes.SelectMany(name => (string[])["--volume", $"{project}_{name}:/volumes/{name}:ro"]);
        var command = EmptyStore.Command("/volumes");
        var answer = await engine.AskAsync(
            ["run", "--rm", "--network", "none", "--user", "0:0", .. mounts, "--entrypoint", command[0], image, .. command[1..]])
            .ConfigureAwait(false);
        return EmptyStore.IsConfirmedBy(answer);
    }

    private static string[] Filter(string? project) =>
        ["--quiet", "--filter", $"label={ComposeContainer.ProjectLabel}{(project is null ? "" : "=" + project)}"];

    private static bool IsAbsent(ProgramAnswer answer) => ((string[])["volume", "container", "object"])
        .Any(kind => answer.Error.Contains("no such " + kind, StringComparison.OrdinalIgnoreCase));

    private static RocketMQSettingException Unread(OuterProgram engine, ProgramAnswer answer) =>
        RocketMQSettingException.OfMachine($"{engine} doesn't answer: {answer.Reason}");
}

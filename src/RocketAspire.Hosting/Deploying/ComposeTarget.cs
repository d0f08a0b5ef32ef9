using Aspire.Hosting.Pipelines;
using RocketAspire.Clusters.Programs;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Compose;
using RocketAspire.Clusters.Publishing.Containers;
using RocketAspire.Clusters.Publishing.Records;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Deploying;

/// <summary>
/// Deploys a cluster as a Compose project of its own. In the application's project, Aspire would recreate all changed nodes at once, and
/// remove groups that aren't drained.
/// </summary>
internal sealed class ComposeTarget(DeployedCluster cluster) : DeployTarget(cluster)
{
    // Each step connects with its own cancellation.
    private ComposeSite _site = null!;
    private OuterProgram _engine = null!;
    private ComposeState _state = null!;

    public override string Place => "the Compose project " + Cluster.Project;

    /// <summary>Whether the services find the nodes by their names on the project's network.</summary>
    private bool NeedsNetwork => Cluster.Content.KnownIn is not null;

    private string OwnerVolume => ComposeSite.OwnerVolume(Cluster.Project);

    private string OwnProject =>
        $"give this one its own with RocketMQ:{Cluster.Name}:ComposeProject, and other ports with RocketMQ:{Cluster.Name}:PortOffset"
        + (Cluster.Former.Record is null ? "" : ", and deploy with -o into a new folder");

    private string RestartOptions => _engine.Words[0] == "docker" ? "" : $" --with \"{_engine} compose\"";

    private List<string> NodeNames => [.. Cluster.Record.Active.Select(static node => node.Name)];

    private OuterProgram Compose => (_engine with { Limit = DeploySite.WorkLimit })
        .With("compose", "-p", Cluster.Project).With(ComposeProject.FileOptions(Cluster.Folder));

    public override async Task CheckAsync(PipelineStepContext context)
    {
        await ConnectAsync(context).ConfigureAwait(false);
        _state = await _site.StateAsync(Cluster.Project).ConfigureAwait(false);
        if (!_state.IsEmpty) DemandOwnCluster();
    }

    public override async Task RemoveEmptyNodesAsync(PipelineStepContext context)
    {
        var patient = _engine with { Limit = DeploySite.WorkLimit };
        var ids = _state.Containers.Select(static one => one.Id).ToList();
        var running = _state.Containers.Where(static one => one.IsRunning).Select(static one => one.Id).ToList();
        var isEmpty = false;
        try
        {
            if (ids.Count > 0) await patient.DemandAsync(["stop", .. ids]).ConfigureAwait(false);
            isEmpty = await _site.HoldsNoMessagesAsync(Cluster.Former).ConfigureAwait(false);
        }
        finally
        {
            if (!isEmpty && running.Count > 0)
                await (_engine with { Token = CancellationToken.None }).DemandAsync(["start", .. running]).ConfigureAwait(false);
        }

        if (!isEmpty) throw NoLongerEmpty();
        if (ids.Count > 0) await patient.DemandAsync(["rm", "--force", .. ids]).ConfigureAwait(false);
        _state = _state with { Containers = [] };
    }

    public override async Task DeployAsync(PipelineStepContext context, bool keepsRights)
    {
        var networks = new ComposeNetworks(context, Cluster);
        if (_state.Owner is null && OtherFolder() is { } other)
        {
            // A pipeline that starts the cluster by itself also joins its network by itself.
            if (NeedsNetwork && !networks.IsJoined())
                throw new RocketMQSettingException($"{Place} runs from {other}; deploy with -o into that folder's parent, or {OwnProject}");
            await WarnAsync(context, $"{Place} runs from {other}, so this deployment leaves {Cluster.Name} as it is").ConfigureAwait(false);
            return;
        }

        var nodes = _state.Containers.Where(one => NodeNames.Contains(one.Service)).ToList();
        var isRunning = nodes.Exists(static node => node.IsRunning);
        if (isRunning) DemandCurrent(nodes);
        await CheckMountsAsync(context, isRunning).ConfigureAwait(false);
        await new ComposeServices(context, _site, Cluster.Services).WarnOfSecondSetsAsync(Cluster).ConfigureAwait(false);
        await MarkAsync().ConfigureAwait(false);
        await StartAsync(context, isRunning, keepsRights).ConfigureAwait(false);
        if (NeedsNetwork) await networks.JoinAsync().ConfigureAwait(false);
    }

    public override async Task JoinServicesAsync(PipelineStepContext context)
    {
        if (!NeedsNetwork) return;
        // A released pipeline may connect its services in another way, and Compose would refuse them without this network.
        if (Cluster.Record.Environment is null) await AdmitServicesAsync(context).ConfigureAwait(false);
        else await new ComposeNetworks(context, Cluster).JoinAsync().ConfigureAwait(false);
    }

    public override async Task AdmitServicesAsync(PipelineStepContext context)
    {
        await ConnectAsync(context).ConfigureAwait(false);
        var networks = new ComposeNetworks(context, Cluster);
        if (!NeedsNetwork || networks.IsJoined()) return;
        var network = await _engine.AskAsync("network", "inspect", networks.Network).ConfigureAwait(false);
        if (network.IsGood) await networks.JoinAsync().ConfigureAwait(false);
        else await WarnAsync(context, $"the services can't reach {Cluster.Name}: start {Place}, and run this again").ConfigureAwait(false);
    }

    protected override async Task RunSetupAsync(PipelineStepContext context, bool keepsRights, Func<string, Task> onLine)
    {
        await ConnectAsync(context).ConfigureAwait(false);
        // The container outlives Compose, and that of a killed deployment may still apply its own declarations.
        var name = Cluster.Project + "-deployment-setup";
        var removal = (_engine with { Token = CancellationToken.None }).With("rm", "--force", name);
        await removal.AskAsync().ConfigureAwait(false);
        var setup = (Compose with { OnLine = onLine }).With("run", "--rm", "--no-deps", "--name", name)
            .With(keepsRights ? ["-e", KeepsRightsVariable + "=yes"] : []).With("-T", ComposePublisher.Setup);
        try
        {
            await new ComposeWatch(_site, Cluster, NodeNames).RunAsync(setup).ConfigureAwait(false);
        }
        catch
        {
            await removal.AskAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task ConnectAsync(PipelineStepContext context)
    {
        _site = new(context.Services, context.CancellationToken);
        _engine = await _site.EngineAsync().ConfigureAwait(false);
    }

    private void DemandOwnCluster()
    {
        if (_state.Owner is { } owner && !Cluster.Application.Owns(owner))
        {
            var renaming = Cluster.Application.HasEnvironmentOf(owner)
                ? $". If you have renamed the AppHost, run {_engine} volume rm {OwnerVolume} and "
                    + $"{_engine} volume create --label {DeploySite.OwnerKey}={Cluster.Application.Mark} {OwnerVolume}"
                : "";
            throw new RocketMQSettingException($"{Place} belongs to {owner}; {OwnProject}{renaming}");
        }

        DemandKnownSecrets();
        foreach (var node in _state.Nodes) DemandSecretsOfNodes(node.Variables);
        if (_state.Owner is null && OtherFolder() is not null) return;

        DemandKnownNodes(_state.Nodes.Select(static node => (node.Service, node.Revision)), static node => node.Name);
        if (Cluster.Former.Record is not null) return;
        if (_state.Owner is null && _state.Containers.Count == 0)
            throw new RocketMQSettingException($"{Place} has volumes; deploy with -o into the folder that published them, or {OwnProject}");
        var stores = _state.Volumes.Except([PublishedTls.FolderName, ComposePublisher.DashboardName]);
        DemandKnownNodes(stores.Select(static name => (name, (string?)null)), static node => node.Name);
    }

    /// <returns>The folder from which the containers were made; null when it is this deployment's, or when there are none.</returns>
    private string? OtherFolder()
    {
        var folders = _state.Containers.Select(static one => one.Folder).OfType<string>().ToList();
        return folders.Exists(folder => Path.GetRelativePath(folder, Cluster.Folder) == ".") ? null : folders.FirstOrDefault();
    }

    private void DemandCurrent(List<ComposeContainer> nodes)
    {
        var outdated = nodes.FindAll(node => !Revisions.AreAlike(node.Revision, Cluster.Record.Find(node.Service)!.Revision));
        if (outdated.Count == 0) return;
        // Restarted nodes sign with the new account, so the others must know it first.
        var setup = Cluster.Record.Secrets.Contains(PublishedSecrets.FormerKeyVariable)
            ? $"run {_engine} compose -f {{folder}}/{ComposePublisher.FileName} run --rm --no-deps -e {KeepsRightsVariable}=yes "
                + $"{ComposePublisher.Setup}, "
            : "";
        throw MustRestart(NamesOf(outdated), setup, RestartOptions);
    }

    /// <summary>A container that mounts a deleted file goes on running, but the engine can't start it again.</summary>
    private async Task CheckMountsAsync(PipelineStepContext context, bool isRunning)
    {
        List<string> kept = isRunning ? [.. NodeNames, .. Cluster.Record.Proxies.Select(static _ => ComposePublisher.ProxyName)] : [];
        var mounting = _state.Containers.Where(one => kept.Contains(one.Service) && !Revisions.IsCarried(one.Revision))
            .GroupBy(one => one.Folder ?? Cluster.Folder).ToList();
        var way = (Cluster.Record.CarriesFiles ? "" : "run aspire deploy, then ") + RestartCommand("", RestartOptions);
        foreach (var same in mounting)
        {
            var subject = $"{string.Join(", ", NamesOf(same))} of {Cluster.Name}";
            if (!File.Exists(Path.Combine(same.Key, ContainerFiles.RunScript)))
            {
                throw new RocketMQSettingException(
                    $"{subject} can't start again without the folder {same.Key}, which this machine doesn't have, so no service was "
                    + $"deployed; {way}, and deploy again");
            }

            await WarnAsync(context, $"{subject} can't start again without the folder {same.Key}; before you delete it, {way}")
                .ConfigureAwait(false);
        }

        if (mounting.Count > 0 || Cluster.Record.CarriesFiles) return;
        await WarnAsync(context, $"{Cluster.Name} needs the folder {Cluster.Folder}; before you delete it, {way}").ConfigureAwait(false);
    }

    private static IEnumerable<string> NamesOf(IEnumerable<ComposeContainer> containers) =>
        containers.Select(static one => one.Service).Distinct().Order(StringComparer.Ordinal);

    private async Task MarkAsync()
    {
        var mark = Cluster.Application.Mark;
        if (_state.Owner == mark) return;
        if (_state.Owner is not null) await _engine.DemandAsync("volume", "rm", OwnerVolume).ConfigureAwait(false);
        await _engine.DemandAsync("volume", "create", "--label", $"{DeploySite.OwnerKey}={mark}", OwnerVolume).ConfigureAwait(false);
    }

    private async Task StartAsync(PipelineStepContext context, bool isRunning, bool keepsRights)
    {
        var up = Compose.With("up", "--detach", "--wait").With(isRunning ? ["--no-recreate"] : []);
        var hasSetup = Cluster.Content.Files.Any(static file => file.Path == SetupScript.Name);
        await ShowAsync(context, $"{(isRunning ? "Checking" : "Starting")} the nodes of {Cluster.Name}", async () =>
        {
            // Their former containers wouldn't know new volumes and secrets.
            await Compose.With("rm", "--force", ComposePublisher.Prepare).DemandAsync(hasSetup ? [ComposePublisher.Setup] : [])
                .ConfigureAwait(false);
            await new ComposeWatch(_site, Cluster, NodeNames).RunAsync(up.With(NodeNames)).ConfigureAwait(false);
        }).ConfigureAwait(false);

        if (hasSetup) await SetUpAsync(context, keepsRights).ConfigureAwait(false);
        if (Cluster.Record.Proxies.Count > 0) await StartProxyAsync(context, isRunning).ConfigureAwait(false);

        // No service needs the dashboard.
        if (!Cluster.Record.HasDashboard) return;
        var dashboard = await Compose.AskAsync("up", "--detach", "--no-deps", ComposePublisher.DashboardName).ConfigureAwait(false);
        if (!dashboard.IsGood)
            await WarnAsync(context, $"Apache's dashboard of {Cluster.Name} didn't start: {dashboard.Reason}").ConfigureAwait(false);
    }

    private async Task StartProxyAsync(PipelineStepContext context, bool isRunning)
    {
        const string Proxy = ComposePublisher.ProxyName;
        var serving = _state.Containers.FirstOrDefault(one => isRunning && one is { Service: Proxy, IsHealthy: true });
        var up = Compose.With("up", "--detach", "--wait").With(serving is null ? [] : ["--no-recreate"]).With("--no-deps", Proxy);
        var watch = new ComposeWatch(_site, Cluster, [Proxy]);
        await ShowAsync(context, $"Starting the proxy of {Cluster.Name}", () => watch.RunAsync(up)).ConfigureAwait(false);
        if (serving is null || Revisions.AreAlike(serving.Revision, Cluster.Record.ProxyRevision)) return;
        await WarnAsync(context, $"the proxy of {Cluster.Name} has its former settings; {RestartCommand("", RestartOptions)}")
            .ConfigureAwait(false);
    }
}

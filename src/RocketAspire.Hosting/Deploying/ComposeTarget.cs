using Aspire.Hosting.Pipelines;
using Aspire.Hosting.Publishing;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Clusters.Programs;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Compose;

// Aspire marks these APIs as experimental, so a later version may change them.
#pragma warning disable ASPIREPIPELINES001, ASPIRECONTAINERRUNTIME001

namespace RocketAspire.Hosting.Deploying;

/// <summary>
/// Deploys a cluster as a Compose project of its own. In the application's project, Aspire would recreate all changed nodes at once, and
/// remove groups that aren't drained.
/// </summary>
/// <param name="needsNetwork">Whether the services find the nodes by their names on the project's network.</param>
internal sealed class ComposeTarget(DeployedCluster cluster, bool needsNetwork) : DeployTarget(cluster)
{
    private OuterProgram _engine = null!;
    private ComposeState _state = null!;
    private string? _owner;

    public override string Place => "the Compose project " + Cluster.Project;

    /// <summary>An empty volume, whose label names the application. A label on the nodes would make Compose recreate them.</summary>
    private string OwnerVolume => Cluster.Project + "_application";

    private string OwnProject => $"give this one its own with RocketMQ:{Cluster.Name}:ComposeProject, and other ports with PortOffset";

    private OuterProgram Compose =>
        _engine.With("compose", "-p", Cluster.Project).With(ComposeProject.FileOptions(Cluster.Folder));

    public override async Task DeployAsync(PipelineStepContext context)
    {
        var networks = new ComposeNetworks(context, Cluster);
        if (_owner is null && OtherFolder() is { } other)
        {
            // A pipeline that starts the cluster by itself also joins its network by itself.
            if (needsNetwork && !networks.IsJoined())
                throw new RocketMQSettingException($"{Place} runs from {other}; deploy with -o into that folder's parent, or {OwnProject}");
            await WarnAsync(context, $"{Place} runs from {other}, so this deployment leaves {Cluster.Name} as it is").ConfigureAwait(false);
            return;
        }

        var nodes = _state.Containers.Where(one => Cluster.Record.Find(one.Service) is { IsRetired: false }).ToList();
        var isRunning = nodes.Exists(static node => node.IsRunning);
        if (isRunning) DemandCurrent(nodes);
        await MarkAsync(Cluster.Application.Mark).ConfigureAwait(false);
        try
        {
            await StartAsync(context, isRunning).ConfigureAwait(false);
        }
        catch (RocketMQSettingException e) when (_state.IsEmpty && Cluster.Former.Record is null)
        {
            // The folder has recorded the ports already, and a later publish would keep them.
            var engine = _engine.Words[0];
            var removal = $"{engine} compose -p {Cluster.Project} down --volumes, and {engine} volume rm {OwnerVolume}";
            throw new RocketMQSettingException(
                $"{e.Message}; deploy again, or to start over with another PortOffset, run {removal}, and delete {Cluster.Folder}",
                RocketMQSettingException.Machine);
        }

        if (needsNetwork) await networks.JoinAsync().ConfigureAwait(false);
    }

    public override async Task AdmitServicesAsync(PipelineStepContext context)
    {
        var networks = new ComposeNetworks(context, Cluster);
        if (!needsNetwork || networks.IsJoined()) return;
        var engine = await FindEngineAsync(context).ConfigureAwait(false);
        var network = await engine.AskAsync("network", "inspect", networks.Network).ConfigureAwait(false);
        if (network.IsGood) await networks.JoinAsync().ConfigureAwait(false);
        else await WarnAsync(context, $"the services can't reach {Cluster.Name}: start {Place}, and deploy again").ConfigureAwait(false);
    }

    protected override async Task LookAsync(PipelineStepContext context)
    {
        _engine = await FindEngineAsync(context).ConfigureAwait(false);
        _state = await ComposeState.ReadAsync(_engine, Cluster.Project).ConfigureAwait(false);
        var label = await _engine.AskAsync("volume", "inspect", "--format", $"{{{{index .Labels \"{OwnerKey}\"}}}}", OwnerVolume)
            .ConfigureAwait(false);
        _owner = label.IsGood ? ProgramAnswer.Lines(label.Output).FirstOrDefault() : null;
        if (_state.IsEmpty) return;

        if (_owner is not null && !Cluster.Application.Owns(_owner))
        {
            throw new RocketMQSettingException(
                $"{Place} belongs to {_owner}; {OwnProject}. "
                + $"After a renaming, remove the volume {OwnerVolume} and deploy into the same folder");
        }

        DemandKnownSecrets(Place);
        var nodes = _state.Containers.Where(static one => one.Revision is not null && one.Service != ComposePublisher.ProxyName).ToList();
        foreach (var secret in nodes.Select(static node => node.Variables.GetValueOrDefault(PublishedSecrets.SecretVariable)))
            if (secret is not null) DemandKnownNodesSecret(Place, secret);
        if (_owner is null && OtherFolder() is not null) return;

        DemandKnownNodes(Place, nodes.Select(static node => (node.Service, node.Revision)), static node => node.Name);
        if (Cluster.Former.Record is not null) return;
        if (_owner is null && _state.Containers.Count == 0)
            throw new RocketMQSettingException($"{Place} has volumes; deploy with -o into the folder that published them, or {OwnProject}");
        var stores = _state.Volumes.Except([PublishedTls.FolderName, ComposePublisher.DashboardName]);
        DemandKnownNodes(Place, stores.Select(static name => (name, (string?)null)), static node => node.Name);
    }

    private static async Task<OuterProgram> FindEngineAsync(PipelineStepContext context)
    {
        var resolver = context.Services.GetRequiredService<IContainerRuntimeResolver>();
        var runtime = await resolver.ResolveAsync(context.CancellationToken).ConfigureAwait(false);
        return ProgramOf(context, runtime.Name.ToLowerInvariant());
    }

    /// <returns>The folder from which the containers were made; null when it is this deployment's, or when there are none.</returns>
    private string? OtherFolder()
    {
        var folders = _state.Containers.Select(static one => one.Folder).OfType<string>().ToList();
        return folders.Exists(folder => Path.GetRelativePath(folder, Cluster.Folder) == ".") ? null : folders.FirstOrDefault();
    }

    private void DemandCurrent(List<ComposeContainer> nodes)
    {
        var outdated = nodes.Where(node => node.Revision != Cluster.Record.Find(node.Service)!.Revision).ToList();
        if (outdated.Count == 0) return;
        var engine = _engine.Words[0];
        // Restarted nodes sign with the new account, so the others must know it first.
        var setup = Cluster.Record.Secrets.Contains(PublishedSecrets.FormerKeyVariable)
            ? $"run {engine} compose -f {{folder}}/{ComposePublisher.FileName} run --rm --no-deps {ComposePublisher.Setup}, "
            : "";
        var names = outdated.Select(static node => node.Service).Distinct().Order(StringComparer.Ordinal);
        throw MustRestart(names, setup, engine == "docker" ? "" : $" --with \"{engine} compose\"");
    }

    private async Task MarkAsync(string application)
    {
        if (_owner == application) return;
        if (_owner is not null) await _engine.DemandAsync("volume", "rm", OwnerVolume).ConfigureAwait(false);
        await _engine.DemandAsync("volume", "create", "--label", $"{OwnerKey}={application}", OwnerVolume).ConfigureAwait(false);
    }

    private async Task StartAsync(PipelineStepContext context, bool isRunning)
    {
        string[] up = ["up", "--detach", "--wait"], keep = isRunning ? ["--no-recreate"] : [];
        await ShowAsync(context, $"{(isRunning ? "Checking" : "Starting")} the nodes of {Cluster.Name}", async () =>
        {
            // Its former container wouldn't know new volumes and secrets.
            await Compose.DemandAsync("rm", "--force", ComposePublisher.Prepare).ConfigureAwait(false);
            await Compose.DemandAsync([.. up, .. keep, .. Cluster.Record.Active.Select(static node => node.Name)]).ConfigureAwait(false);
        }).ConfigureAwait(false);

        if (File.Exists(Path.Combine(Cluster.Folder, SetupScript.Name)))
        {
            await ShowAsync(context, $"Setting up the topics, groups and accounts of {Cluster.Name}", report =>
                (Compose with { OnLine = report }).DemandAsync("run", "--rm", "--no-deps", "-T", ComposePublisher.Setup))
                .ConfigureAwait(false);
        }

        if (Cluster.Record.Proxies.Count > 0)
        {
            await ShowAsync(context, $"Starting the proxy of {Cluster.Name}", () =>
                Compose.DemandAsync([.. up, .. keep, "--no-deps", ComposePublisher.ProxyName])).ConfigureAwait(false);
            var proxy = _state.Containers.FirstOrDefault(static one => one.Service == ComposePublisher.ProxyName);
            if (isRunning && proxy is not null && proxy.Revision != Cluster.Record.ProxyRevision)
                await WarnAsync(context, $"the proxy of {Cluster.Name} needs rocketmq restart for its new settings").ConfigureAwait(false);
        }

        // No service needs the dashboard.
        if (Cluster.Record.HasDashboard
            && await Compose.AskAsync("up", "--detach", "--no-deps", ComposePublisher.DashboardName).ConfigureAwait(false)
                is { IsGood: false } refused)
        {
            await WarnAsync(context, $"Apache's dashboard of {Cluster.Name} didn't start: {refused.Reason}").ConfigureAwait(false);
        }
    }
}

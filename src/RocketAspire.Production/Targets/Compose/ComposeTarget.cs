using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Compose;

namespace RocketAspire.Production.Targets.Compose;

/// <summary>
/// A Compose project for the cluster alone. In the application's project, Aspire would recreate all changed nodes at once, and remove
/// groups that aren't drained.
/// </summary>
internal sealed class ComposeTarget(DeployedCluster cluster) : DeployTarget(cluster)
{
    public override string Place => "the Compose project " + Cluster.Project;

    /// <summary>Whether the services find the nodes by their names on the project's network.</summary>
    public bool NeedsNetwork => Cluster.Content.KnownIn is not null;

    public List<string> NodeNames => [.. Cluster.Record.Active.Select(static node => node.Name)];

    public string OwnProjectAdvice =>
        $"give this one its own with RocketMQ:{Cluster.Name}:ComposeProject, and other ports with RocketMQ:{Cluster.Name}:PortOffset"
        + NewFolderAdvice;

    public override async Task<CheckedTarget> CheckAsync(IDeployContext context)
    {
        var engine = await ComposeEngine.ConnectAsync(context, Cluster).ConfigureAwait(false);
        var state = await engine.Site.StateAsync(Cluster.Project).ConfigureAwait(false);
        if (!state.IsEmpty)
        {
            var volume = ComposeSite.OwnerVolume(Cluster.Project);
            var marking = $"{engine.Program} volume rm {volume} and "
                + $"{engine.Program} volume create --label {DeploySite.OwnerKey}={Cluster.Application.Mark} {volume}";
            DemandOwnMark(state.Owner, OwnProjectAdvice, marking);
            DemandOwnCluster(state);
        }

        return new CheckedCompose(this, context, engine, state);
    }

    public override Task JoinServicesAsync(IDeployContext context)
    {
        if (!NeedsNetwork) return Task.CompletedTask;
        // Without an environment, a pipeline may connect its services itself. Compose would refuse them without this network.
        if (Cluster.Record.Environment is null) return AdmitServicesAsync(context);
        new ComposeNetworks(context, Cluster).Join();
        return Task.CompletedTask;
    }

    public override async Task AdmitServicesAsync(IDeployContext context)
    {
        var engine = await ComposeEngine.ConnectAsync(context, Cluster).ConfigureAwait(false);
        var networks = new ComposeNetworks(context, Cluster);
        if (!NeedsNetwork || networks.IsJoined()) return;

        var network = await engine.Program.AskAsync("network", "inspect", networks.Network).ConfigureAwait(false);
        if (network.IsGood) networks.Join();
        else context.Warn($"the services can't reach {Cluster.Name}: start {Place}, and run this again");
    }

    protected override async Task RunSetupAsync(IDeployContext context, bool keepsRights, Func<string, Task> onLine)
    {
        var engine = await ComposeEngine.ConnectAsync(context, Cluster).ConfigureAwait(false);

        // The container outlives Compose, and that of a killed deployment may still apply its own declarations.
        var name = Cluster.Project + "-deployment-setup";
        var removal = engine.Cleanup.With("rm", "--force", name);
        await removal.AskAsync().ConfigureAwait(false);

        string[] rights = keepsRights ? ["-e", KeepsRightsVariable + "=yes"] : [];
        var setup = engine.Compose.RunOnce(ComposePublisher.Setup, ["--name", name, .. rights]);
        try
        {
            await engine.RunWatchedAsync(setup with { OnLine = onLine }, NodeNames).ConfigureAwait(false);
        }
        catch
        {
            await removal.AskAsync().ConfigureAwait(false);
            throw;
        }
    }

    private void DemandOwnCluster(ComposeState state)
    {
        DemandKnownSecrets();
        foreach (var node in state.Nodes) DemandSecretsOfNodes(node.Variables);

        // The start leaves such a cluster as it is.
        if (state.UsersFolder(Cluster.Folder) is not null) return;

        var nodes = state.Nodes.Select(static node => (node.Service, node.Revision));
        DemandKnownNodes(nodes, static node => node.Name);
        if (Cluster.Former.Record is null) DemandKnownVolumes(state);
    }

    private void DemandKnownVolumes(ComposeState state)
    {
        var hasOnlyUnmarkedVolumes = state.Owner is null && state.Containers.Count == 0;
        if (hasOnlyUnmarkedVolumes)
        {
            throw new RocketMQSettingException(
                $"{Place} has volumes; deploy with -o into the folder that published them, or {OwnProjectAdvice}");
        }

        var stores = state.Volumes.Except([PublishedTls.FolderName, ComposePublisher.DashboardName]);
        var nodes = stores.Select(static name => (name, Revision: (string?)null));
        DemandKnownNodes(nodes, static node => node.Name);
    }
}

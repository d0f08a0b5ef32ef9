using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Compose;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Targets.Compose;

/// <summary>Starts a cluster in a Compose project that has passed the check. It never recreates a node while others run.</summary>
internal sealed class CheckedCompose(ComposeTarget target, IDeployContext context, ComposeEngine engine, ComposeState state)
    : CheckedTarget
{
    private const string Proxy = ComposePublisher.ProxyName;

    protected override DeployTarget Target => target;

    private List<ComposeContainer> Nodes => [.. state.Containers.Where(one => target.NodeNames.Contains(one.Service))];

    private bool IsRunning => Nodes.Exists(static node => node.IsRunning);

    private bool HasSetup => Cluster.Content.Files.Any(static file => file.Path == SetupScript.Name);

    private string RestartOptions => engine.Program.Words[0] == "docker" ? "" : " --with " + engine.Program.With("compose").AsArgument();

    public override async Task<CheckedTarget> RemoveEmptyNodesAsync()
    {
        var all = IdsOf(state.Containers);
        var running = IdsOf(state.Containers.Where(static one => one.IsRunning));
        var isEmpty = false;
        try
        {
            if (all.Count > 0) await engine.Patient.DemandAsync(["stop", .. all]).ConfigureAwait(false);
            isEmpty = await engine.Site.HoldsNoMessagesAsync(Cluster.Former).ConfigureAwait(false);
        }
        finally
        {
            if (!isEmpty && running.Count > 0) await engine.Cleanup.DemandAsync(["start", .. running]).ConfigureAwait(false);
        }

        if (!isEmpty) throw NoLongerEmpty();
        if (all.Count > 0) await engine.Patient.DemandAsync(["rm", "--force", .. all]).ConfigureAwait(false);
        return new CheckedCompose(target, context, engine, state with { Containers = [] });
    }

    public override async Task<StartResult> StartAsync(bool keepsRights)
    {
        var networks = new ComposeNetworks(context, Cluster);
        var usersFolder = state.UsersFolder(Cluster.Folder);
        if (usersFolder is not null)
        {
            LeaveToUser(usersFolder, networks);
            return StartResult.NothingLeft;
        }

        if (IsRunning) DemandCurrentNodes();
        CheckMounts();
        await new ComposeServices(context, engine.Site, Cluster.Services).WarnOfSecondSetsAsync(Cluster).ConfigureAwait(false);

        await MarkAsync().ConfigureAwait(false);
        var verb = IsRunning ? "Checking" : "Starting";
        await context.ShowAsync($"{verb} the nodes of {Cluster.Name}", StartNodesAsync).ConfigureAwait(false);

        var result = StartResult.NothingLeft;
        if (HasSetup) result = await target.SetUpAsync(context, keepsRights).ConfigureAwait(false);
        if (Cluster.Record.Proxies.Count > 0) await StartProxyAsync().ConfigureAwait(false);
        if (Cluster.Record.HasDashboard) await StartDashboardAsync().ConfigureAwait(false);
        if (target.NeedsNetwork) networks.Join();
        return result;
    }

    private static List<string> IdsOf(IEnumerable<ComposeContainer> containers) => [.. containers.Select(static one => one.Id)];

    private void LeaveToUser(string folder, ComposeNetworks networks)
    {
        // A pipeline that starts the cluster by itself also joins its network by itself.
        if (target.NeedsNetwork && !networks.IsJoined())
        {
            throw new RocketMQSettingException(
                $"{Place} runs from {folder}; deploy with -o into that folder's parent, or {target.OwnProjectAdvice}");
        }

        context.Warn($"{Place} runs from {folder}, so this deployment leaves {Cluster.Name} as it is");
    }

    private void DemandCurrentNodes()
    {
        var outdated = Nodes.FindAll(node => !Revisions.AreAlike(node.Revision, Cluster.Record.Find(node.Service)!.Revision));
        if (outdated.Count == 0) return;

        var before = "";
        // Restarted nodes sign with the new account, so the others must know it first.
        if (Cluster.Record.RotatesSecret)
        {
            before = $"run {engine.Program} compose -f {{folder}}/{ComposePublisher.FileName} run --rm --no-deps "
                + $"-e {DeployTarget.KeepsRightsVariable}=yes {ComposePublisher.Setup}, ";
        }

        throw MustRestart(ComposeState.ServicesOf(outdated), before, RestartOptions);
    }

    /// <summary>A container that mounts a deleted file goes on running, but the engine can't start it again.</summary>
    private void CheckMounts()
    {
        var way = RestartCommand("", RestartOptions);
        if (!Cluster.Record.CarriesFiles) way = "run aspire deploy, then " + way;

        var mounting = state.Containers.Where(one => IsKept(one) && !Revisions.IsCarried(one.Revision)).ToList();
        foreach (var same in mounting.GroupBy(one => one.Folder ?? Cluster.Folder))
        {
            var folder = same.Key;
            var subject = $"{string.Join(", ", ComposeState.ServicesOf(same))} of {Cluster.Name}";
            if (!File.Exists(Path.Combine(folder, ContainerFiles.RunScript)))
            {
                throw new RocketMQSettingException(
                    $"{subject} can't start again without the folder {folder}, which this machine doesn't have, so no service was "
                    + $"deployed; {way}, and deploy again");
            }

            context.Warn($"{subject} can't start again without the folder {folder}; before you delete it, {way}");
        }

        if (mounting.Count > 0 || Cluster.Record.CarriesFiles) return;
        context.Warn($"{Cluster.Name} needs the folder {Cluster.Folder}; before you delete it, {way}");
    }

    /// <summary>Whether the container belongs to a cluster that runs, so that this start leaves it as it is.</summary>
    private bool IsKept(ComposeContainer container)
    {
        if (!IsRunning) return false;
        var isProxy = container.Service == Proxy && Cluster.Record.Proxies.Count > 0;
        return isProxy || target.NodeNames.Contains(container.Service);
    }

    private async Task MarkAsync()
    {
        var mark = Cluster.Application.Mark;
        if (state.Owner == mark) return;

        var volume = ComposeSite.OwnerVolume(Cluster.Project);
        if (state.Owner is not null) await engine.Program.DemandAsync("volume", "rm", volume).ConfigureAwait(false);
        await engine.Program.DemandAsync("volume", "create", "--label", $"{DeploySite.OwnerKey}={mark}", volume).ConfigureAwait(false);
    }

    private async Task StartNodesAsync()
    {
        // Their former containers wouldn't know new volumes and secrets.
        string[] jobs = HasSetup ? [ComposePublisher.Prepare, ComposePublisher.Setup] : [ComposePublisher.Prepare];
        await engine.Compose.Remove(jobs).DemandAsync().ConfigureAwait(false);

        var up = engine.Compose.StartHealthy(IsRunning ? Recreation.Never : Recreation.IfChanged, target.NodeNames);
        await engine.RunWatchedAsync(up, target.NodeNames).ConfigureAwait(false);
    }

    private async Task StartProxyAsync()
    {
        var serving = IsRunning ? state.Containers.FirstOrDefault(static one => one.Service == Proxy && one.IsHealthy) : null;
        var up = engine.Compose.StartHealthyAlone(serving is null ? Recreation.IfChanged : Recreation.Never, Proxy);
        var title = $"Starting the proxy of {Cluster.Name}";
        await context.ShowAsync(title, () => engine.RunWatchedAsync(up, [Proxy])).ConfigureAwait(false);

        if (serving is null || Revisions.AreAlike(serving.Revision, Cluster.Record.ProxyRevision)) return;
        context.Warn($"the proxy of {Cluster.Name} has its former settings; {RestartCommand("", RestartOptions)}");
    }

    /// <summary>No service needs the dashboard, so its failure is only a warning.</summary>
    private async Task StartDashboardAsync()
    {
        var answer = await engine.Compose.StartAlone(Recreation.IfChanged, ComposePublisher.DashboardName).AskAsync()
            .ConfigureAwait(false);
        if (!answer.IsGood) context.Warn($"Apache's dashboard of {Cluster.Name} didn't start: {answer.Reason}");
    }
}

using RocketAspire.Clusters.Doctor;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Operations;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Verifying;

/// <summary>
/// Finds what only a node's files show: a start script that is gone or lacks the <see cref="StartGuard"/>, and an unfinished repair.
/// </summary>
internal sealed class NodeFileChecks(RunningCluster cluster, Deployment deployment, CancellationToken token)
{
    private const string Scripts = "scripts";

    private bool IsOnHosts => deployment.Record.Target == PublishTarget.Hosts;

    private string HowToReach => IsOnHosts
        ? "pass the command that reaches the host with --with, and the PREFIX of its install.sh with --prefix; or run install.sh"
        : "pass the command that reaches its container with --with";

    /// <returns>Only failures.</returns>
    public async Task<IEnumerable<DoctorFinding>> RunAsync()
    {
        // An adopted node has no published files yet, and a container can be entered only while it runs.
        var published = cluster.Nodes.Where(static one => one.Node is { IsNameServer: false, Revision: not null });
        var reached = published.Where(one => IsOnHosts || one.Failure is null).ToList();
        var ofScripts = await Task.WhenAll(reached.DistinctBy(PlaceOf).Select(CheckGuardAsync));
        var ofStores = await Task.WhenAll(reached.Where(MayHaveRepairedQueues).Select(CheckRepairAsync));
        return ofScripts.Concat(ofStores).OfType<DoctorFinding>().Concat(await CheckFoldersAsync());
    }

    private static bool MayHaveRepairedQueues(RunningNode broker) =>
        broker is { Failure: null, Runtime.DeclaresCapabilities: false, Node.Broker.HasElectedMaster: false };

    /// <summary>The brokers of a host share their scripts.</summary>
    private string PlaceOf(RunningNode broker) => IsOnHosts ? broker.Node.Host : broker.Name;

    private async Task<DoctorFinding?> CheckGuardAsync(RunningNode broker)
    {
        var place = PlaceOf(broker);
        var script = await deployment.AskBesideAsync(broker.Node, deployment.StartScriptCommand, token);
        if (!script.IsGood)
        {
            var unknown = $"it is unknown whether the start scripts of {place} refuse an empty store: {script.Reason}";
            return DoctorFinding.Fail(Scripts, unknown, HowToReach);
        }

        if (script.Output.Contains(StartGuard.Function, StringComparison.Ordinal)) return null;
        var step = deployment.Record.Target switch
        {
            PublishTarget.Hosts => "copy the host's folder there, and run install.sh",
            PublishTarget.Kubernetes => $"run kubectl apply -k, and then {broker.Advice.Restart}",
            _ => $"and run {broker.Advice.Restart}",
        };
        return DoctorFinding.Fail(
            Scripts, $"{place} has old start scripts, which let a broker start with an empty store", "publish with this version, " + step);
    }

    private async Task<IEnumerable<DoctorFinding>> CheckFoldersAsync() =>
        from lost in await deployment.FindLostFoldersAsync(token)
        group lost.Name by lost.Folder into names
        select DoctorFinding.Fail(Scripts, $"{string.Join(", ", names)} can't start again, because their folder {names.Key} is gone",
            $"run {deployment.Command("restart")} {string.Join(' ', names)}");

    /// <summary>Until its check, a repair may have lost messages, and it keeps the expired files of the log on the disk.</summary>
    private async Task<DoctorFinding?> CheckRepairAsync(RunningNode broker)
    {
        const string Check = "store";
        var store = deployment.ShellOf(broker.Node, isRunning: true).Locate(broker.Node.Broker!.StoreDirectory);
        var listing = await deployment.AskBesideAsync(broker.Node, ["ls", store], token);
        if (!listing.IsGood)
            return DoctorFinding.Fail(Check, $"it is unknown whether {broker.Name} has an unfinished repair: {listing.Reason}", HowToReach);
        if (!ProgramAnswer.Lines(listing.Output).Contains("unchecked")) return null;
        return DoctorFinding.Fail(Check, $"a repair of the queues of {broker.Name} is unfinished", $"run {broker.Advice.Recover}");
    }
}

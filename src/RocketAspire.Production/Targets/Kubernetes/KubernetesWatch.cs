using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Kubernetes;

namespace RocketAspire.Production.Targets.Kubernetes;

/// <summary>Waits with kubectl, and ends the wait with Kubernetes' reason when an obstacle lasts.</summary>
/// <remarks>
/// Pods that run but elect no leader end the deployment only after the set-up's first attempt of 10 minutes. A pod that keeps restarting
/// must fail once more after all nodes have an address, so Kubernetes' back-off delays the error.
/// </remarks>
/// <param name="components">Those that the wait needs.</param>
/// <param name="report">Gets each change of the progress.</param>
internal sealed class KubernetesWatch(
    KubernetesDriver driver, DeployedCluster cluster, IReadOnlyList<string> components, Func<string, Task> report)
{
    private const int MostRestarts = 3;
    private const string Scheduled = ".status.conditions[?(@.type=='PodScheduled')]";

    private static readonly TimeSpan PauseAfterError = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, long> _firstRestarts = [];
    private Dictionary<(string What, TimeSpan Timeout), long> _firstSeen = [];
    private string? _progress;

    /// <param name="wait">The arguments of a kubectl command that succeeds when the wait is over.</param>
    /// <param name="hasEnded">Asked between two waits, because a slow credential plugin can use up the time of each.</param>
    public async Task UntilAsync(string[] wait, Func<Task<bool>>? hasEnded = null)
    {
        var since = driver.Time.GetTimestamp();
        long? firstError = null;
        while (true)
        {
            var answer = await driver.Kubectl.AskAsync([.. wait, KubernetesDriver.OneWait]).ConfigureAwait(false);
            if (answer.IsGood) return;
            if (answer.IsLate) throw RocketMQSettingException.OfMachine(answer.Reason);
            var error = KubernetesDriver.HasTimedOut(answer) ? null : answer.Reason;
            List<KubernetesObstacle> obstacles = [];
            try
            {
                if (hasEnded is not null && await hasEnded().ConfigureAwait(false)) return;
                obstacles = await LookAsync().ConfigureAwait(false);
            }
            catch (RocketMQSettingException unread)
            {
                error = unread.Message;
            }

            firstError = error is null ? null : firstError ?? driver.Time.GetTimestamp();
            var isOver = HasLasted(firstError, KubernetesObstacles.Short) || HasLasted(since, DeploySite.WorkLimit);
            var lasting = obstacles.Find(one => isOver || HasLasted(_firstSeen[(one.What, one.Timeout)], one.Timeout));
            if (lasting is not null) throw await FailureAsync(lasting).ConfigureAwait(false);
            if (isOver)
            {
                string?[] facts = [error ?? answer.Reason, _progress, $"see {driver.Kubectl} get pods"];
                throw RocketMQSettingException.OfMachine(
                    $"the wait for {wait[^1]} of {cluster.Name} failed: {string.Join("; ", facts.OfType<string>())}");
            }

            if (error is not null) await Task.Delay(PauseAfterError, driver.Time, driver.Kubectl.Token).ConfigureAwait(false);
        }

        bool HasLasted(long? start, TimeSpan limit) => start is { } stamp && driver.Time.GetElapsedTime(stamp) >= limit;
    }

    private static string LinesOf(string fields) => $"jsonpath={{range .items[*]}}{fields}{{\"\\n\"}}{{end}}";

    /// <summary>One name server is enough for the set-up, but controllers elect a master only with their majority.</summary>
    private bool HasEnoughNameServers(List<KubernetesObject> objects)
    {
        var ready = objects.FindAll(static one => one.IsOfNameServers && one.IsReady);
        return components.Contains(SetupJob.Name) && ready is [var first, ..]
            && (!first.Container["ports"].Named("controller").Exists
                || ready.Count * 2 > cluster.Record.Active.Count(static node => node.Group is null));
    }

    private async Task<List<KubernetesObstacle>> LookAsync()
    {
        var selector = $"{KubernetesDriver.OfCluster},{PodParts.ComponentLabel} in ({string.Join(',', components)})";
        var scheduling = await driver.Kubectl.DemandAsync(
            "get", "pods", "-l", selector, "-o", LinesOf($"{{.metadata.name}} {{{Scheduled}.reason}} {{{Scheduled}.message}}"))
            .ConfigureAwait(false);
        var kinds = components.Contains(KubernetesPublisher.Proxy) ? "pods,deployments" : KubernetesSite.NodeKinds + ",jobs";
        var objects = await driver.ListAsync(kinds, "-l", selector).ConfigureAwait(false);
        var events = await driver.Kubectl.AskAsync(
            "get", "events", "--sort-by=.lastTimestamp", "-o", LinesOf("{.involvedObject.uid} {.reason} {.message}")).ConfigureAwait(false);

        var present = objects.FindAll(one => !IsFormer(one));
        var needed = HasEnoughNameServers(present) ? present.FindAll(static one => !one.IsOfNameServers) : present;
        var ignored = objects.Except(needed).Select(static one => one.Name).ToList();
        var conditions = KubernetesRemark.Parse(scheduling).Where(one => !ignored.Contains(one.Subject));
        var remarks = events.IsGood ? KubernetesRemark.Parse(events.Output).ToList() : null;
        var refused = await RefusedAsync(needed).ConfigureAwait(false);
        var obstacles = new KubernetesObstacles(cluster, driver.Kubectl, needed, remarks)
            .Find(conditions, makesRoom: objects.Exists(static one => one.Kind == "Pod" && one.IsLeaving))
            .Concat(Restarting(needed)).Concat(refused).DistinctBy(static one => one.What).ToList();
        // Each timeout has its own start: the work before the first failure doesn't count, and a new attempt resets nothing.
        _firstSeen = _firstSeen.Where(seen => obstacles.Exists(one => one.What == seen.Key.What)).ToDictionary();
        foreach (var one in obstacles) _firstSeen.TryAdd((one.What, one.Timeout), driver.Time.GetTimestamp());

        var pods = present.FindAll(static one => one.Kind == "Pod");
        var progress = $"{pods.Count(static pod => pod.IsReady)} of {pods.Count} pods are ready"
            + (obstacles is [var first, ..] ? $"; {first.What}: {first.Reason}" : "");
        if (progress != _progress) await report(progress).ConfigureAwait(false);
        _progress = progress;
        return obstacles;
    }

    /// <summary>A refused broker keeps its container, and the refusal stays the last line of its log.</summary>
    private async Task<List<KubernetesObstacle>> RefusedAsync(List<KubernetesObject> objects)
    {
        List<KubernetesObstacle> refused = [];
        foreach (var pod in objects.Where(static one => one is { IsNode: true, IsOfNameServers: false, IsReady: false, Phase: "Running" }))
        {
            var log = await driver.Kubectl.AskAsync("logs", "--tail=1", pod.Name, "-c", pod.Container["name"].Text).ConfigureAwait(false);
            if (StartGuard.RefusalIn(log.Output, cluster.Folder)?.Split("; ", 2) is [var reason, var advice])
                refused.Add(new($"{pod.Name} doesn't start", reason, advice, TimeSpan.Zero));
        }

        return refused;
    }

    /// <summary>A Deployment keeps the pods of its former template, also broken ones, until the new ones are ready.</summary>
    private bool IsFormer(KubernetesObject one) => one.Kind == "Pod"
        && (one.IsLeaving || one.Phase is "Failed" or "Succeeded"
            || (one.Component == KubernetesPublisher.Proxy && one.Revision != cluster.Record.ProxyRevision));

    private IEnumerable<KubernetesObstacle> Restarting(List<KubernetesObject> pods)
    {
        // A node may fail because the name of a peer has no address yet.
        if (pods.Exists(static pod => pod.IsNode && !pod["status", "podIP"].Exists))
        {
            _firstRestarts.Clear();
            yield break;
        }

        foreach (var (pod, state) in pods.SelectMany(static pod => pod.States.Select(state => (pod, state))))
        {
            var (container, restarts) = (state["name"].Text, state["restartCount"].Number);
            _firstRestarts.TryAdd(pod.Id + container, restarts);
            var seen = restarts - _firstRestarts[pod.Id + container];
            if (seen == 0 || restarts < MostRestarts || state["ready"].Text == "true" || state["state", "running"].Exists) continue;

            var end = state["lastState", "terminated"];
            var timeout = seen >= MostRestarts ? TimeSpan.Zero : KubernetesObstacles.Short;
            var advice = $"correct its settings; if the cause is gone, end its pause with {driver.Kubectl} delete pod {pod.Name}";
            var reason = $"{end["reason"].Text} with exit code {end["exitCode"].Text}";
            yield return new($"{pod.Name} keeps restarting", reason, advice, timeout) { Log = [pod.Name, "-c", container] };
        }
    }

    private async Task<RocketMQSettingException> FailureAsync(KubernetesObstacle obstacle)
    {
        var reason = obstacle.Reason.TrimEnd('.');
        if (obstacle.Log is not null)
        {
            var log = await driver.Kubectl.AskAsync(["logs", "--tail=60", .. obstacle.Log]).ConfigureAwait(false);
            if (ProgramAnswer.EndOfLog(log.Output) is { Length: > 0 } lines) reason += ", and its log ends with: " + lines;
        }

        return RocketMQSettingException.OfMachine(
            $"in the namespace {cluster.Project}, {obstacle.What}: {reason}; {obstacle.Advice}; then deploy again");
    }
}

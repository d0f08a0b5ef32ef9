using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Waiting;

/// <summary>
/// A hidden resource that others wait for in the place of a cluster, a topic or a group. Aspire's waits follow one process and demand full
/// health. A cluster has several processes, and a service must also start while one of them is down.
/// </summary>
/// <param name="readiness">For <c>WaitFor</c>. Null for the waits for a start or a completion.</param>
internal sealed class WaitGate(string name, IResource target, TargetReadiness? readiness) : Resource(name)
{
    public IResource Target => target;

    public TargetReadiness? Readiness => readiness;

    /// <summary>Moves the waits for the cluster, its topics and its groups to gates, and adds the gates to the model.</summary>
    public static List<WaitGate> Insert(BeforeStartEvent e, RocketMQClusterResource cluster, Action changed)
    {
        List<WaitGate> gates = [];
        foreach (var waiter in e.Model.Resources.ToList())
        {
            foreach (var wait in waiter.Annotations.OfType<WaitAnnotation>().ToList())
            {
                if (wait.Resource != cluster && !cluster.Declared.Contains(wait.Resource)) continue;
                var needsHealth = wait.WaitType == WaitType.WaitUntilHealthy;
                var gate = gates.Find(one => one.Target == wait.Resource && one.Readiness is not null == needsHealth)
                    ?? Add(wait.Resource, needsHealth ? new(cluster, wait.Resource, e.Services, changed) : null);
                waiter.Annotations.Remove(wait);
                var type = needsHealth ? WaitType.WaitUntilStarted : wait.WaitType;
                waiter.Annotations.Add(new WaitAnnotation(gate, type, wait.ExitCode) { WaitBehavior = wait.WaitBehavior });
            }
        }

        return gates;

        WaitGate Add(IResource target, TargetReadiness? readiness)
        {
            var stem = target.Name[..Math.Min(target.Name.Length, 50)].TrimEnd('-') + (readiness is null ? "-running" : "-available");
            var name = stem;
            for (var number = 2; e.Model.Resources.Any(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase)); number++)
                name = $"{stem}-{number}";
            var gate = new WaitGate(name, target, readiness);
            gate.Annotations.Add(new ResourceSnapshotAnnotation(new() { ResourceType = "Wait", Properties = [], IsHidden = true }));
            e.Model.Resources.Add(gate);
            gates.Add(gate);
            return gate;
        }
    }

    /// <summary>The state that a plain resource would have in the place of the target.</summary>
    /// <param name="shown">The target's snapshot.</param>
    /// <param name="nodes">None for an existing cluster.</param>
    /// <param name="wasReady">Whether the cluster has been ready.</param>
    public (string State, int? ExitCode) StateFor(CustomResourceSnapshot shown, List<CustomResourceSnapshot> nodes, bool wasReady)
    {
        if (NodeStates.HasEnded(shown))
        {
            readiness?.NoteEnd();
            return (shown.State!.Text, null);
        }

        if (shown.State?.Text == KnownResourceStates.Stopping) return (KnownResourceStates.Starting, null);
        var ended = nodes.FindAll(NodeStates.HasEnded);
        // A cluster gets ready for the first time only with all of its nodes, and its topics and groups run only after that.
        var needsAll = readiness is not null || target is IResourceWithParent;
        if (!wasReady && ended.Count > 0 && needsAll) return (KnownResourceStates.FailedToStart, null);
        if (ended.Count > 0 && ended.Count == nodes.Count)
        {
            return ended.Exists(static node => node.State!.Text == KnownResourceStates.FailedToStart)
                ? (KnownResourceStates.FailedToStart, null)
                : (KnownResourceStates.Exited, ended.Select(static node => node.ExitCode ?? 0).MaxBy(static code => code != 0));
        }

        var runs = NodeStates.IsRunning(shown) && (nodes.Count == 0 || nodes.Exists(NodeStates.IsRunning));
        return (runs && readiness?.EndsWaits(shown) != false ? KnownResourceStates.Running : KnownResourceStates.Starting, null);
    }
}

using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Nodes;

namespace RocketAspire.Hosting.Workarounds;

/// <summary>
/// A hidden resource that others wait for in the place of a cluster, a topic or a group. Aspire's waits follow one process and demand full
/// health. A cluster has several processes, and a service must also start while one of them is down.
/// </summary>
/// <param name="readiness">For <c>WaitFor</c>. Null for the waits for a start or a completion.</param>
internal sealed class WaitGate(string name, IResource target, TargetReadiness? readiness) : Resource(name)
{
    /// <summary>Leaves room for a suffix within Aspire's limit of 64 characters.</summary>
    private const int LongestStem = 50;

    public IResource Target => target;

    public TargetReadiness? Readiness => readiness;

    private bool NeedsHealth => readiness is not null;

    /// <summary>Moves the waits for the cluster, its topics and its groups to gates, and adds the gates to the model.</summary>
    public static List<WaitGate> Insert(BeforeStartEvent e, RocketMQClusterResource cluster, Action changed)
    {
        List<WaitGate> gates = [];
        foreach (var waiter in e.Model.Resources.ToList())
        {
            foreach (var wait in waiter.Annotations.OfType<WaitAnnotation>().ToList())
            {
                var isOurs = wait.Resource == cluster || cluster.Declared.Contains(wait.Resource);
                if (!isOurs) continue;
                var needsHealth = wait.WaitType == WaitType.WaitUntilHealthy;
                var gate = GateOf(wait.Resource, needsHealth);
                var type = needsHealth ? WaitType.WaitUntilStarted : wait.WaitType;
                waiter.Annotations.Remove(wait);
                waiter.Annotations.Add(new WaitAnnotation(gate, type, wait.ExitCode) { WaitBehavior = wait.WaitBehavior });
            }
        }

        return gates;

        WaitGate GateOf(IResource target, bool needsHealth)
        {
            var known = gates.Find(gate => gate.Target == target && gate.NeedsHealth == needsHealth);
            if (known is not null) return known;
            var readiness = needsHealth ? new TargetReadiness(cluster, target, e.Services, changed) : null;
            var gate = new WaitGate(FreeName(e.Model, target, needsHealth ? "available" : "running"), target, readiness);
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
    public (string State, int? ExitCode) StateFor(CustomResourceSnapshot shown, List<NodeState> nodes, bool wasReady)
    {
        if (shown.HasEnded)
        {
            readiness?.NoteEnd();
            return (shown.State!.Text, null);
        }

        if (shown.State?.Text == KnownResourceStates.Stopping) return (KnownResourceStates.Starting, null);

        var hasLostNode = nodes.Exists(static node => node.HasEnded);
        // A cluster gets ready for the first time only with all of its nodes, and its topics and groups run only after that.
        var needsAllNodes = !wasReady && (NeedsHealth || target is IResourceWithParent);
        if (hasLostNode && needsAllNodes) return (KnownResourceStates.FailedToStart, null);

        var hasLostAll = hasLostNode && nodes.TrueForAll(static node => node.HasEnded);
        if (hasLostAll) return EndOf(nodes);

        var hasRunningNode = nodes.Count == 0 || nodes.Exists(static node => node.IsRunning);
        if (!shown.IsRunning || !hasRunningNode) return (KnownResourceStates.Starting, null);

        var isOpen = readiness is null || readiness.EndsWaits(shown);
        return (isOpen ? KnownResourceStates.Running : KnownResourceStates.Starting, null);
    }

    private static (string State, int? ExitCode) EndOf(List<NodeState> nodes)
    {
        if (nodes.Exists(static node => node.Phase == NodePhase.FailedToStart)) return (KnownResourceStates.FailedToStart, null);
        var failed = nodes.Find(static node => node.ExitCode is not (null or 0));
        return (KnownResourceStates.Exited, failed?.ExitCode ?? 0);
    }

    private static string FreeName(DistributedApplicationModel model, IResource target, string suffix)
    {
        var stem = target.Name[..Math.Min(target.Name.Length, LongestStem)].TrimEnd('-');
        var name = $"{stem}-{suffix}";
        for (var number = 2; IsTaken(name); number++) name = $"{stem}-{suffix}-{number}";
        return name;

        bool IsTaken(string name) => model.Resources.Any(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
    }
}

using RocketAspire.Production.Deploying;
using RocketAspire.Production.Programs;

namespace RocketAspire.Production.Targets.Kubernetes;

/// <summary>An event or a condition, which kubectl has printed as one line.</summary>
/// <param name="Subject">The id or the name of its object.</param>
internal sealed record KubernetesRemark(string Subject, string Reason, string Message)
{
    public static IEnumerable<KubernetesRemark> Parse(string text) =>
        from line in ProgramAnswer.Lines(text)
        let words = line.Split(' ', 3)
        where words.Length == 3
        select new KubernetesRemark(words[0], words[1], words[2]);

    public bool Says(string words) => Message.Contains(words, StringComparison.Ordinal);
}

/// <param name="What">The object and its trouble. It stays the same while the trouble lasts.</param>
/// <param name="Reason">In Kubernetes' words.</param>
/// <param name="Timeout">How long it may last.</param>
internal sealed record KubernetesObstacle(string What, string Reason, string Advice, TimeSpan Timeout)
{
    /// <summary>The arguments of <c>kubectl logs</c> that tell more.</summary>
    public string[]? Log { get; init; }
}

/// <summary>Finds the obstacles in one look at a namespace, and tells those that Kubernetes is removing from the others.</summary>
/// <param name="objects">Those that the deployment needs.</param>
/// <param name="events">The oldest first; null when they can't be read.</param>
internal sealed class KubernetesObstacles(
    DeployedCluster cluster, OuterProgram kubectl, List<KubernetesObject> objects, List<KubernetesRemark>? events)
{
    /// <summary>In this time, an autoscaler or a provisioner announces itself, and a kubelet repeats a failed pull.</summary>
    public static readonly TimeSpan Short = TimeSpan.FromSeconds(45);

    /// <summary>Kubernetes takes a volume from a lost machine after six minutes.</summary>
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(8);

    /// <summary>Only events tell whether help is under way.</summary>
    private TimeSpan Usual => events is null ? Long : Short;

    public static bool LacksImage(KubernetesObject state) =>
        state["state", "waiting", "reason"].Text is "ErrImagePull" or "ImagePullBackOff" or "InvalidImageName" or "ErrImageNeverPull";

    /// <param name="scheduling">The scheduler's condition of each pod.</param>
    /// <param name="makesRoom">Whether a pod is leaving its machine.</param>
    public IEnumerable<KubernetesObstacle> Find(IEnumerable<KubernetesRemark> scheduling, bool makesRoom) => objects
        .SelectMany(OfObject)
        .Concat(scheduling.Where(static one => one.Reason == "Unschedulable").Select(one => OfScheduler(one, makesRoom)))
        .OfType<KubernetesObstacle>();

    private IEnumerable<KubernetesObstacle?> OfObject(KubernetesObject one) => one switch
    {
        { Kind: "Pod" } => one.States.Select(state => OfContainer(one, state)),
        { IsClaim: true } => [OfClaim(one)],
        _ => [OfSet(one)],
    };

    private KubernetesObstacle? OfScheduler(KubernetesRemark condition, bool makesRoom)
    {
        var pod = objects.Find(one => one.Kind == "Pod" && one.Name == condition.Subject) ?? new(null);
        // The claim tells whether its volume is coming.
        if (condition.Says("unbound immediate") && objects.Exists(one => pod.Claims.Contains(one.Name) && OfClaim(one) is not null))
            return null;

        var scaling = Last(pod, "TriggeredScaleUp", "Nominated", "NotTriggerScaleUp", "FailedScaleUp");
        var advice = SchedulingAdvice(condition, pod);
        return scaling?.Reason is "TriggeredScaleUp" or "Nominated" || pod["status", "nominatedNodeName"].Exists
            ? new($"{condition.Subject} waits for a machine", scaling?.Message ?? condition.Message, advice, DeploySite.WorkLimit)
            : new($"{condition.Subject} can't be scheduled", condition.Message, advice, makesRoom ? Long : TimeoutFor(pod));
    }

    /// <summary>A machine that has just joined isn't ready yet, and the autoscaler then declines to add another one.</summary>
    private TimeSpan TimeoutFor(KubernetesObject pod) =>
        Last(pod, "TriggeredScaleUp", "FailedScaleUp")?.Reason == "TriggeredScaleUp" ? Long : Usual;

    private string SchedulingAdvice(KubernetesRemark condition, KubernetesObject pod)
    {
        if (condition.Says("anti-affinity") && !cluster.Record.SharesMachines)
            return $"add a machine for each replica of a group, or let them share machines with {Setting("SharedMachines")}=true";

        // The scheduler also obeys the rules of the pods that run, and only a new pod gets another rule.
        var strict = objects.Find(one => one.IsNode && one.Component == pod.Component && one.Machine is not null
            && one["spec", "affinity", "podAntiAffinity", "requiredDuringSchedulingIgnoredDuringExecution"].Exists);
        if (condition.Says("anti-affinity") && strict is not null)
        {
            // The scheduler may not try the waiting pods again for minutes.
            return $"{strict.Name} still keeps its machine to itself; when its group may pause, run {kubectl} delete pod {strict.Name} "
                + $"and {kubectl} delete pods -l {KubernetesDriver.OfCluster} --field-selector status.phase=Pending";
        }

        if (condition.Says("Insufficient memory")) return $"add a machine, or ask for less with {Setting("Heap")}";
        // Without this setting, a broker asks for less than its smallest value.
        return condition.Says("Insufficient cpu") && cluster.Record.BrokerCpus > 1
            ? $"add a machine, or ask for less with {Setting("BrokerCpus")}"
            : "add a machine that can take the pod";
    }

    private KubernetesObstacle? OfClaim(KubernetesObject claim)
    {
        if (claim.Phase != "Pending" || !objects.Exists(pod => pod.Claims.Contains(claim.Name))) return null;
        // The volume controller repeats its events also while a provisioner works.
        var last = Last(claim, "Provisioning", "ProvisioningFailed", "ProvisioningSucceeded")
            ?? Last(claim, "FailedBinding", "ExternalProvisioning");
        if (last is null) return null;

        var timeout = last.Reason switch
        {
            "Provisioning" or "ProvisioningSucceeded" => DeploySite.WorkLimit,
            _ => last.Says("DeadlineExceeded") || last.Says("Aborted") ? Long : Short,
        };
        var name = claim["spec", "storageClassName"];
        var wanted = name.Exists ? "the storage class " + name.Text : "a default storage class";
        var advice = $"give Kubernetes {wanted} with a provisioner that works. A claim can't change its class, so for another "
            + $"{Setting("ClaimClass")}, start a new cluster with {Setting("KubernetesNamespace")} and another -o";
        return new($"the claim {claim.Name} has no volume", last.Message, advice, timeout);
    }

    /// <summary>For a StatefulSet, a Job or a Deployment.</summary>
    private KubernetesObstacle? OfSet(KubernetesObject set)
    {
        var lacksPods = set.Kind == "Job"
            ? set["status", "active"].Number == 0
            : set["status", "replicas"].Number < set["spec", "replicas"].Number;
        var reason = lacksPods ? Last(set, "FailedCreate")?.Message : null;
        if (set.Condition("ReplicaFailure") is { Exists: true } failure) reason = failure["message"].Text;
        if (reason is null) return null;
        return new($"{set.Name} can't create its pods", reason, "change that quota or policy of the namespace", Short);
    }

    private KubernetesObstacle? OfContainer(KubernetesObject pod, KubernetesObject state)
    {
        var (reason, message) = (state["state", "waiting", "reason"].Text, state["state", "waiting", "message"].Text);
        if (LacksImage(state))
        {
            // The state keeps the last error while the next attempt downloads the image.
            var isPulling = Last(pod, "Pulling", "Pulled", "Failed", "BackOff")?.Reason is "Pulling" or "Pulled";
            var cause = events?.FindLast(one => one.Subject == pod.Id && one.Says("Failed to pull"))?.Message ?? message;
            var advice = "name an image that the machines can pull with "
                + $"{Setting("ImageRegistry")}, {Setting("Image")} or {Setting("ImageTag")}";
            return new($"{pod.Name} can't pull its image", cause, advice, isPulling ? DeploySite.WorkLimit : Usual);
        }

        var describe = $"remove the cause, which {kubectl} describe pod {pod.Name} shows";
        if (reason is "CreateContainerConfigError" or "CreateContainerError")
            return new($"{pod.Name} can't start", message, describe, Short);
        var last = Last(pod, "FailedMount", "FailedAttachVolume", "FailedCreatePodSandBox", "SuccessfulAttachVolume", "Pulling", "Pulled");
        if (reason != "ContainerCreating" || last?.Reason.StartsWith("Failed", StringComparison.Ordinal) != true) return null;
        return new($"{pod.Name} can't start", last.Message, describe, last.Says("\" not found") ? Short : Long);
    }

    /// <summary>Events name their object by its id, so those of an earlier pod with the same name don't count.</summary>
    private KubernetesRemark? Last(KubernetesObject subject, params string[] reasons) =>
        events?.FindLast(one => one.Subject == subject.Id && reasons.Contains(one.Reason));

    private string Setting(string name) => $"RocketMQ:{cluster.Name}:{name}";
}

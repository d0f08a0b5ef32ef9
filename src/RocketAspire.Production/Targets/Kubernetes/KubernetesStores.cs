using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing.Kubernetes;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Targets.Kubernetes;

/// <summary>Asks each claim of a cluster whether it holds a message, also those of retired nodes.</summary>
/// <remarks>
/// It reads a claim on the machine of its pod. Without such a pod, a hostPath volume without node affinity counts as empty only in a
/// Kubernetes with one machine.
/// </remarks>
internal sealed class KubernetesStores(KubernetesDriver driver, ClusterRecord record)
{
    private const string Reader = "pod/" + ClaimReader.Name;

    private static readonly string UsualImage = new ContainerSettings().FullImage;

    /// <summary>The volume may have to move to another machine first.</summary>
    private static readonly TimeSpan ReaderLimit = TimeSpan.FromSeconds(90);

    private string _image = record.Image ?? UsualImage;

    /// <param name="stopped">The pods that the caller has removed, which tell the machine of each claim.</param>
    public async Task<bool> AreEmptyAsync(List<KubernetesObject> stopped)
    {
        try
        {
            var list = (await driver.GetAsync(KubernetesSite.NodeKinds).ConfigureAwait(false))["items"];
            if (!list.Exists || list.Items.Any(HasOtherStorage)) return false;
            var claims = list.Items.Where(one => one.IsClaim && (one.IsOfCluster || record.Nodes.Any(node => node.Volume == one.Name)));
            foreach (var claim in claims.Where(static one => !WasNeverBound(one)))
            {
                var pod = list.Items.FirstOrDefault(one => one.IsNode && one.Claims.Contains(claim.Name));
                var machine = (pod ?? stopped.Find(one => one.IsNode && one.Claims.Contains(claim.Name)))?.Machine;
                if (machine is null) await DemandOnePlaceAsync(claim).ConfigureAwait(false);
                if (!await IsEmptyAsync(claim.Name, pod ?? new(null), machine).ConfigureAwait(false)) return false;
            }

            return true;
        }
        catch (RocketMQSettingException doubt)
        {
            throw new RocketMQSettingException(
                $"the namespace {record.Project} can't confirm that it holds no message, so its nodes aren't replaced: {doubt.Message}");
        }
    }

    /// <summary>The user may have given a node another store, or let Kubernetes delete the claims of a set that stops.</summary>
    private static bool HasOtherStorage(KubernetesObject one) => one.IsNode
        ? !one.Claims.Contains($"{PodParts.Data}-{one.Name}")
        : one.IsNodeSet && one["spec", "persistentVolumeClaimRetentionPolicy"].Pairs.Any(static pair => pair.Value != "Retain");

    /// <summary>A claim that waits for a certain volume, or for the copy of one, may get messages with it.</summary>
    private static bool WasNeverBound(KubernetesObject claim) => claim.Phase == "Pending"
        && !claim["spec"].Pairs.Any(static pair => pair.Key is "volumeName" or "selector" or "dataSource" or "dataSourceRef");

    /// <summary>The scheduler may put the reader on each machine, where the path of such a volume is another folder.</summary>
    private async Task DemandOnePlaceAsync(KubernetesObject claim)
    {
        var volume = (await driver.GetAsync("persistentvolume/" + claim["spec", "volumeName"].Text).ConfigureAwait(false))["spec"];
        if (!volume["hostPath"].Exists || volume["nodeAffinity"].Exists) return;
        if (await driver.ListAsync("nodes").ConfigureAwait(false) is not [_])
            throw new RocketMQSettingException($"the volume of {claim.Name} is a folder on an unknown machine");
    }

    private async Task<bool> IsEmptyAsync(string claim, KubernetesObject pod, string? machine)
    {
        var container = pod.Container["name"].Text;
        var folder = pod.Container["volumeMounts"].Named(PodParts.Data)["mountPath"];
        if (folder.Exists && pod["status", "containerStatuses"].Named(container)["state", "running"].Exists)
        {
            var answer = await driver.Kubectl.AskAsync(["exec", pod.Name, "-c", container, "--", .. EmptyStore.Command(folder.Text)])
                .ConfigureAwait(false);
            if (EmptyStore.IsConfirmedBy(answer)) await DemandReaderAsync(claim, machine).ConfigureAwait(false);
            // A container that keeps restarting may have ended under the command.
            if (answer.IsGood || (pod.IsReady && !KubernetesDriver.IsBarred(answer))) return EmptyStore.IsConfirmedBy(answer);
        }

        return await ReadsEmptyAsync(claim, machine).ConfigureAwait(false);
    }

    /// <summary>Only a reader can look again when the nodes have stopped, so they must not stop if Kubernetes refuses it.</summary>
    private async Task DemandReaderAsync(string claim, string? machine)
    {
        try
        {
            await CreateReaderAsync(claim, machine, "--dry-run=server").ConfigureAwait(false);
        }
        catch (RocketMQSettingException refusal) when (refusal.Message.Contains("exceeded quota", StringComparison.Ordinal))
        {
            // The stopped nodes make room.
        }
    }

    private async Task CreateReaderAsync(string claim, string? machine, params string[] options)
    {
        await driver.Delete(Reader).DemandAsync().ConfigureAwait(false);
        await driver.CreateAsync(ClaimReader.Manifest(claim, _image, EmptyStore.Command(ClaimReader.Folder), machine), options)
            .ConfigureAwait(false);
    }

    private async Task<bool> ReadsEmptyAsync(string claim, string? machine)
    {
        try
        {
            await CreateReaderAsync(claim, machine).ConfigureAwait(false);
            var reader = await AwaitReaderAsync().ConfigureAwait(false);
            if (!LacksImage(reader) || _image == UsualImage)
            {
                var log = await driver.Kubectl.AskAsync("logs", Reader, "-c", ClaimReader.Name).ConfigureAwait(false);
                return log.IsGood ? EmptyStore.IsConfirmedBy(log) : throw new RocketMQSettingException(log.Reason);
            }
        }
        finally
        {
            await driver.Cleanup.AskAsync("delete", Reader, "--ignore-not-found", "--wait=false").ConfigureAwait(false);
        }

        // A wrong image may be the reason why the cluster never ran.
        _image = UsualImage;
        return await ReadsEmptyAsync(claim, machine).ConfigureAwait(false);
    }

    private async Task<KubernetesObject> AwaitReaderAsync()
    {
        var since = driver.Time.GetTimestamp();
        while (true)
        {
            var wait = await driver.Kubectl.AskAsync("wait", KubernetesDriver.OneWait, "--for=jsonpath={.status.phase}=Succeeded", Reader)
                .ConfigureAwait(false);
            var reader = await driver.GetAsync(Reader).ConfigureAwait(false);
            var hasEnded = !KubernetesDriver.HasTimedOut(wait) || reader.States.Any(static state => state["state", "terminated"].Exists);
            if (hasEnded || LacksImage(reader) || driver.Time.GetElapsedTime(since) > ReaderLimit) return reader;
        }
    }

    private static bool LacksImage(KubernetesObject pod) => pod.States.Any(KubernetesObstacles.LacksImage);
}

using RocketAspire.Hosting;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing.Kubernetes;

namespace RocketAspire.Production.Targets.Kubernetes;

/// <param name="onLine">Gets each line of its log once.</param>
internal sealed class KubernetesSetup(KubernetesDriver driver, string cluster, Func<string, Task> onLine)
{
    private const string Job = "job/" + SetupJob.NameInDeployment;

    /// <summary>With these words, <c>setup.sh</c> gives up its wait for the brokers.</summary>
    private const string NoMaster = "don't list all nodes and a master";

    private readonly HashSet<string> _passed = [];
    private int _attemptsWithoutMaster;
    private string? _failure;

    /// <summary>The Job of an earlier publish may still apply its own declarations. This returns when its pods are gone.</summary>
    public static Task RemoveJobsAsync(KubernetesDriver driver) => driver.Patient.DemandAsync(
        "delete", "jobs", "-l", $"{KubernetesDriver.OfCluster},{PodParts.ComponentLabel}={SetupJob.Name}", "--cascade=foreground");

    /// <returns>The answer to the last request for its log.</returns>
    public async Task<ProgramAnswer> RunAsync(string manifest, KubernetesWatch watch)
    {
        await RemoveJobsAsync(driver).ConfigureAwait(false);
        try
        {
            await driver.CreateAsync(manifest).ConfigureAwait(false);
            await watch.UntilAsync(["wait", "--for=condition=complete", Job], HasEndedAsync).ConfigureAwait(false);
            if (_failure is null) return await PassLogAsync(driver.Kubectl).ConfigureAwait(false);
            throw RocketMQSettingException.OfMachine($"the set-up of {cluster} failed: {_failure}");
        }
        catch
        {
            await PassLogAsync(driver.Cleanup).ConfigureAwait(false);
            // It would change secrets and rights after the deployment has ended.
            await driver.Cleanup.AskAsync("delete", Job, "--ignore-not-found", "--wait=false").ConfigureAwait(false);
            throw;
        }
    }

    private async Task<bool> HasEndedAsync()
    {
        var job = await driver.GetAsync(Job).ConfigureAwait(false);
        if (job.Condition("Complete").Exists) return true;
        var log = (await PassLogAsync(driver.Kubectl).ConfigureAwait(false)).Output;
        if (job.Condition("Failed") is { Exists: true } failure)
            _failure = ProgramAnswer.EndOfLog(log) is { Length: > 0 } lines ? lines : failure["message"].Text;
        else _failure = await MissingMasterAsync(log).ConfigureAwait(false);
        return _failure is not null;
    }

    /// <summary>Another attempt helps only while a broker still waits for its machine or image, or recovers its store.</summary>
    private async Task<string?> MissingMasterAsync(string log)
    {
        var attempts = Array.FindAll(ProgramAnswer.Lines(log), static line => line.Contains(NoMaster, StringComparison.Ordinal));
        if (attempts.Length <= _attemptsWithoutMaster) return null;
        var pods = await driver.ListAsync("pods", "-l", KubernetesDriver.OfCluster).ConfigureAwait(false);
        _attemptsWithoutMaster = attempts.Length;
        return pods.Exists(static pod => pod.IsNode && !pod.IsOfNameServers && !pod.IsReady) ? null : attempts[^1];
    }

    /// <summary>Reads all pods of the Job, because an attempt that failed may have replaced a secret.</summary>
    private async Task<ProgramAnswer> PassLogAsync(OuterProgram kubectl)
    {
        var log = await kubectl.AskAsync("logs", "-l", "job-name=" + SetupJob.NameInDeployment, "-c", SetupJob.Name, "--tail=-1")
            .ConfigureAwait(false);
        foreach (var line in ProgramAnswer.Lines(log.Output).Except(_passed).ToList())
        {
            _passed.Add(line);
            await onLine(line).ConfigureAwait(false);
        }

        return log;
    }
}

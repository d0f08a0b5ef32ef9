using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing;

namespace RocketAspire.Production.Targets.Compose;

/// <summary>Ends a Compose command whose containers keep restarting or are refused, and adds the engine's reason to a failure.</summary>
/// <param name="services">Those that the commands need.</param>
internal sealed class ComposeWatch(ComposeSite site, DeployedCluster cluster, IReadOnlyList<string> services)
{
    private const int MostRestarts = 3;
    private const int MostFailedLooks = 3;

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromSeconds(3);

    private int _failedLooks;

    public async Task RunAsync(OuterProgram command)
    {
        var before = (await site.ContainersAsync(cluster.Project).ConfigureAwait(false))
            .ToDictionary(static one => one.Id, static one => one.Restarts);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(command.Token);
        Task work = (command with { Token = end.Token }).DemandAsync();
        ComposeContainer? restarting = null;
        try
        {
            while (restarting is null && !await EndsSoonAsync(work).ConfigureAwait(false))
            {
                var containers = await ContainersAsync().ConfigureAwait(false);
                DemandNotRefused(containers);
                restarting = containers.Find(one => !one.IsHealthy && one.Restarts - before.GetValueOrDefault(one.Id) >= MostRestarts);
            }
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (restarting is not null) throw await FailureAsync(restarting, "").ConfigureAwait(false);
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (RocketMQSettingException e)
        {
            var containers = await ContainersAsync().ConfigureAwait(false);
            DemandNotRefused(containers);
            var troubled = containers.Find(static one => one.Trouble is not null);
            if (troubled is null) throw;
            throw await FailureAsync(troubled, e.Message + "; ").ConfigureAwait(false);
        }
    }

    private static async Task<bool> EndsSoonAsync(Task work)
    {
        await work.WaitAsync(BetweenLooks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return work.IsCompleted;
    }

    private void DemandNotRefused(List<ComposeContainer> containers)
    {
        var refusal = containers.Select(one => StartGuard.RefusalIn(one.HealthOutput, cluster.Folder)).OfType<string>().FirstOrDefault();
        if (refusal is not null) throw RocketMQSettingException.OfMachine(refusal + ", and deploy again");
    }

    private async Task<List<ComposeContainer>> ContainersAsync()
    {
        try
        {
            var all = await site.ContainersAsync(cluster.Project).ConfigureAwait(false);
            _failedLooks = 0;
            return all.FindAll(one => services.Contains(one.Service));
        }
        catch (RocketMQSettingException) when (_failedLooks < MostFailedLooks)
        {
            // A lost connection to a remote engine must not end a set-up half way.
            _failedLooks++;
            return [];
        }
    }

    private async Task<RocketMQSettingException> FailureAsync(ComposeContainer container, string before)
    {
        var engine = await site.EngineAsync().ConfigureAwait(false);
        if (container.IsPaused)
        {
            var advice = $"run {engine} compose -p {cluster.Project} unpause {container.Service}, and deploy again";
            return RocketMQSettingException.OfMachine($"{container.Service} {container.Trouble}; {advice}");
        }

        var log = await engine.AskAsync("logs", "--tail", "60", container.Id).ConfigureAwait(false);
        var lines = ProgramAnswer.EndOfLog(log.Output, log.Error);
        return RocketMQSettingException.OfMachine(
            $"{before}{container.Service} {container.Trouble}{(lines.Length == 0 ? "" : ", and its log ends with: " + lines)}");
    }
}

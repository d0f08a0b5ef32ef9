using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Hosting;
using static RocketAspire.AppHost.Long.Tests.Survival.SurvivalTable;

namespace RocketAspire.AppHost.Long.Tests.Survival;

/// <summary>Takes a running cluster through one failure, and compares what its clients see with the table.</summary>
internal sealed class SurvivalRun(
    Failure failure, RocketMQClusterHandle cluster, RocketMQAdmin admin, Workload work, CancellationToken ct)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(250);

    // Shorter than the two minutes after which name servers forget a silent broker: clients must not depend on that.
    private static readonly TimeSpan LongestFailure = TimeSpan.FromSeconds(100);

    // What "waits" must stay away for so long. By then the delayed messages and several checks of the transactions were due.
    private static readonly TimeSpan ShortestWait = 2 * Workload.Delay;

    private readonly Dictionary<string, string> _table = OutcomesOf(failure.Name);
    private readonly Stopwatch _sinceStart = Stopwatch.StartNew();

    public async Task RunAsync()
    {
        await PrepareAsync();
        var end = await failure.BeginAsync(cluster, ct);
        Report("the failure");
        await Task.WhenAll(work.ContinueAsync(), WatchAsync());

        await end();
        await AcknowledgedSendAsync();
        await UntilAsync("all messages", () => !work.Missing.Any() && work.Cells.Values.All(static cell => cell.IsComplete));
        Assert.All(work.Cells, static cell =>
        {
            var keepsOrder = cell.Key.EndsWith("ordered", StringComparison.Ordinal);
            // A killed master returns with the offsets that it last saved, so message 0 can be a repeat now.
            var numbers = cell.Value.Numbers.Except([0]);
            Assert.Equal(cell.Value.Expected, keepsOrder ? numbers : numbers.Order());
        });
    }

    private async Task PrepareAsync()
    {
        await cluster.WaitUntilHealthyAsync(ct);
        Report("a healthy cluster");
        await work.StartProducerAsync();
        await AcknowledgedSendAsync();
        await work.SendBacklogAsync();
        var leader = await cluster.GetLeaderAsync(Failure.Group, ct);
        foreach (var group in Workload.BacklogGroups)
            await admin.Groups.SetOffsetAsync(leader.Address, Workload.BacklogTopic, 0, group, 1, ct);
        await UntilAsync("the groups' offsets on each replica", HaveReplicasOffsetsAsync, Limit);
        await UntilAsync("replicas in sync", AreReplicasInSyncAsync, Limit);
        await work.StartRunningConsumersAsync();
        await UntilAsync("busy handlers", () => work.AreHandlersBusy && !work.Missing.Any());
        await failure.PrepareAsync(cluster, ct);
        await work.OpenTransactionsAsync();
        await work.SendDelayedAsync();
        // The replicas then have all earlier messages too.
        await AcknowledgedSendAsync();
    }

    /// <summary>Holds the failure until all that survives it has arrived.</summary>
    private async Task WatchAsync()
    {
        var waiting = work.Cells.Where(cell => _table[cell.Key] == Waits).ToList();
        var arrivals = work.Cells.Except(waiting)
            .Select(cell => UntilAsync($"{cell.Key} during the failure", () => Task.FromResult(cell.Value.IsComplete), LongestFailure));
        var watch = Task.WhenAll(arrivals.Append(waiting.Count > 0 ? Task.Delay(ShortestWait, ct) : Task.CompletedTask));
        await Task.WhenAll(watch, _table[Workload.Send] == Pauses ? AcknowledgedSendAsync() : SendUntilAsync(watch));
        Assert.All(work.Cells, static cell => Assert.DoesNotContain(0, cell.Value.Numbers));
        foreach (var (name, cell) in waiting)
        {
            var inHandlers = name.StartsWith("running", StringComparison.Ordinal) ? Workload.Concurrency : 0;
            Assert.True(cell.Numbers.Count <= inHandlers, $"the table says that {name} waits, but {cell} arrived");
        }
    }

    private async Task SendUntilAsync(Task end)
    {
        do
        {
            var outcome = await work.SendAsync();
            Assert.True(outcome == _table[Workload.Send], $"send: {outcome}, not {_table[Workload.Send]}. {work.LastSendError}");
            await Task.Delay(BetweenLooks, ct);
        }
        while (!end.IsCompleted);
    }

    private Task AcknowledgedSendAsync() => UntilAsync("an acknowledged send", async () => await work.SendAsync() == Continues, Limit);

    /// <summary>Apache's slaves copy topics, groups and offsets once a minute.</summary>
    private async Task<bool> HaveReplicasOffsetsAsync()
    {
        foreach (var broker in cluster.Nodes.Where(static node => !node.Resource.IsNameServer))
        {
            foreach (var group in Workload.BacklogGroups)
                if (await admin.Groups.GetOffsetAsync(broker.Address, Workload.BacklogTopic, 0, group, ct) != 1) return false;
        }

        return true;
    }

    /// <summary>Controllers appoint only a replica that they know to be in sync.</summary>
    private async Task<bool> AreReplicasInSyncAsync()
    {
        if (await admin.Controllers.FindAsync(ct) is not [var controller, ..]) return true;
        if ((await admin.Controllers.GetStatusAsync(controller, ct)).LeaderAddress is not { Length: > 0 } leader) return false;
        var groups = await admin.Controllers.GetReplicasAsync(leader, [Failure.Group], ct);
        return groups.GetValueOrDefault(Failure.Group)?.InSync.Count == 3;
    }

    private Task UntilAsync(string what, Func<bool> isMet) => UntilAsync(what, () => Task.FromResult(isMet()), Limit);

    private async Task UntilAsync(string what, Func<Task<bool>> isMet, TimeSpan limit)
    {
        for (var waited = Stopwatch.StartNew(); !await isMet(); await Task.Delay(BetweenLooks, ct))
        {
            if (waited.Elapsed < limit) continue;
            Assert.Fail($"waited {limit.TotalSeconds} s for {what}. Arrived: {string.Join(' ', work.Cells)}. "
                + $"Missing sends: {string.Join(", ", work.Missing)}. Last failed send: {work.LastSendError}");
        }

        Report(what);
    }

    private void Report(string what) =>
        TestContext.Current.TestOutputHelper!.WriteLine($"{_sinceStart.Elapsed.TotalSeconds:0.0} s: {what}");
}

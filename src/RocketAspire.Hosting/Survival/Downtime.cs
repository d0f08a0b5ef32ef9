using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Waits;

namespace RocketAspire.Hosting.Survival;

/// <summary>Keeps a crashed service down until the others have met that with new orders and with the backlog of their groups.</summary>
internal sealed class Downtime(SurvivalStage stage, IResource dead)
{
    private readonly List<string> _met = [];

    public bool HasRun { get; private set; }

    /// <summary>The new orders. Those that the dead service takes itself may end only after its start.</summary>
    public Task Requests { get; private set; } = Task.CompletedTask;

    /// <summary>Empty, or a blank and a sentence.</summary>
    public string Story => _met.Count == 0 ? "" : $" It stayed down for {string.Join(" and for ", _met)}.";

    /// <param name="marks">The held groups of the other services, with the ends of their queues before the backlog.</param>
    public async Task RunAsync(IEnumerable<KeyValuePair<ActiveGroup, TopicEnds>> marks, CancellationToken token)
    {
        HasRun = true;
        var ends = await stage.Traffic.ReadEndsAsync(stage.Traffic.Topics, token).ConfigureAwait(false);
        List<BacklogWatch> watches = [.. marks.Select(mark => new BacklogWatch(stage.Scope, mark.Key, mark.Value, ends, stage.Scope.Cluster.Groups))];
        // The first reading has the failures before the crash.
        await ReadAsync(watches, token).ConfigureAwait(false);
        await stage.Hold.ReleaseOnMastersAsync(watches.ConvertAll(static watch => watch.Group), token).ConfigureAwait(false);
        if (MayGetRequests()) Requests = stage.Ledger.PlaceBatchAsync(OrderMoment.AroundCrash, token, size: 3);

        await FollowHandlersAsync(watches, token).ConfigureAwait(false);
        await Requests.ConfigureAwait(false);
        if (MayGetRequests()) _met.Add("new orders");
    }

    /// <summary>An order for the dead service itself would test only the test's client, unless another program passes it on.</summary>
    private bool MayGetRequests()
    {
        var takesOrders = stage.Traffic.Topics is [var first, ..] && stage.Roles.SendersOf(first).SequenceEqual([dead]);
        return !takesOrders || stage.Services.IsReferenced(dead);
    }

    private async Task FollowHandlersAsync(List<BacklogWatch> watches, CancellationToken token)
    {
        var (toMeet, toFail) = (stage.Scope.Begin(stage.Scope.TimeToTopic), stage.Scope.Begin(stage.Scope.Options.CallTimeout));
        var open = watches.ToList();
        List<string> met = [];
        while (open.Count > 0)
        {
            await SurvivalScope.PauseAsync(token);
            await ReadAsync(open, token).ConfigureAwait(false);
            foreach (var watch in open.ToList())
            {
                var isOver = await IsOverAsync(watch, toFail, token).ConfigureAwait(false);
                var isAbsent = watch.Group.ReportsOffsets && !watch.IsMet && toMeet.HasPassed();
                if (isOver) met.Add(watch.Group.Name);
                else if (isAbsent) stage.Scope.Note($"Group {watch.Group.Name} fetched no message while {dead.Name} was down.");
                if (isOver || isAbsent) open.Remove(watch);
            }
        }

        if (met.Count > 0) _met.Add($"the handlers of group {Names.List(met)}");
    }

    /// <summary>A pop moves the offset before its handler runs. So only the brokers show its end, and only the members its failure.</summary>
    private async Task<bool> IsOverAsync(BacklogWatch watch, WaitLimit toFail, CancellationToken token)
    {
        if (watch.Group.ReportsOffsets) return watch.IsOver;
        if (watch.Failures > 0 || toFail.HasPassed()) return true;
        return await stage.Brokers.WhyUnfinishedAsync(watch.Group, token).ConfigureAwait(false) is null;
    }

    private Task ReadAsync(List<BacklogWatch> watches, CancellationToken token) =>
        stage.Brokers.UntilAsync("the groups' progress", async reading =>
        {
            foreach (var master in TestedBrokers.MastersOf(reading))
            {
                foreach (var watch in watches) await watch.ReadAsync(master).ConfigureAwait(false);
            }

            return null;
        }, token);
}

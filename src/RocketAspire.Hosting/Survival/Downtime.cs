using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Survival;

/// <summary>Keeps a crashed service down until the others have met that with new orders and with the backlog of their groups.</summary>
internal sealed class Downtime(SurvivalStage stage, IResource dead)
{
    private readonly List<string> _groups = [];
    private bool _hasOrders;

    /// <summary>Empty, or a blank and a sentence.</summary>
    public string Story => (_groups.Count > 0, _hasOrders) switch
    {
        (true, true) => $" It stayed down while new orders arrived and the handlers of {Names.List(_groups)} ran.",
        (true, false) => $" It stayed down while the handlers of {Names.List(_groups)} ran.",
        (false, true) => " It stayed down while new orders arrived.",
        _ => "",
    };

    /// <param name="marks">The held groups of the other services, with the ends of their queues before the backlog.</param>
    public async Task RunAsync(IEnumerable<KeyValuePair<ActiveGroup, TopicEnds>> marks, CancellationToken token)
    {
        var parked = new ParkedCalls(dead);
        await using (parked.ConfigureAwait(false)) await MeetAsync(marks, token).ConfigureAwait(false);
    }

    private async Task MeetAsync(IEnumerable<KeyValuePair<ActiveGroup, TopicEnds>> marks, CancellationToken token)
    {
        var ends = await stage.Traffic.ReadEndsAsync(stage.Traffic.Topics, token).ConfigureAwait(false);
        var brokers = stage.Scope.Cluster.Groups;
        List<BacklogWatch> watches = [.. marks.Select(mark => new BacklogWatch(stage.Scope, mark.Key, mark.Value, ends, brokers))];
        // The first reading has the failures before the crash.
        await ReadAsync(watches, token).ConfigureAwait(false);
        // A group without members has turned out to be the dead service's.
        watches.RemoveAll(static watch => watch.Group.Kind != ConsumerKind.Hidden && !watch.HasMembers);
        await stage.Hold.ReleaseOnMastersAsync(watches.ConvertAll(static watch => watch.Group), token).ConfigureAwait(false);
        await Task.WhenAll(FollowHandlersAsync(watches, token), PlaceAsync(token)).ConfigureAwait(false);
    }

    private async Task PlaceAsync(CancellationToken token)
    {
        // An order for the dead service itself would test only the test's client, unless another program passes it on.
        var takesOrders = stage.Traffic.Topics is [var first, ..] && stage.Roles.SendersOf(first).SequenceEqual([dead]);
        if (takesOrders && !stage.Services.IsReferenced(dead)) return;
        // The last order of the flow may still be open, and the test expects four calls at most.
        await stage.Ledger.PlaceBatchAsync(OrderMoment.AroundCrash, token, size: 3).ConfigureAwait(false);
        _hasOrders = true;
    }

    private async Task FollowHandlersAsync(List<BacklogWatch> watches, CancellationToken token)
    {
        var limit = stage.Scope.Options.CallTimeout;
        var open = watches.ToList();
        await stage.Scope.TryUntilAsync(limit, WhyOpenAsync, token).ConfigureAwait(false);
        _groups.AddRange(watches.Except(open).Select(static watch => $"group {watch.Group.Name}"));
        foreach (var watch in open)
        {
            stage.Scope.Note(
                $"Group {watch.Group.Name} neither finished nor failed its messages in the {SurvivalScope.Seconds(limit)} for which "
                + $"{dead.Name} was down. If its handler waits longer for a call, raise CallTimeout to test that call's failure.");
        }

        async Task<string?> WhyOpenAsync()
        {
            await ReadAsync(open, token).ConfigureAwait(false);
            foreach (var watch in open.ToList())
            {
                if (await IsOverAsync(watch, token).ConfigureAwait(false)) open.Remove(watch);
            }

            return open.FirstOrDefault()?.Group.Name;
        }
    }

    /// <summary>A pop moves the offset before its handler runs. The brokers show its end, and the members its failure.</summary>
    private async Task<bool> IsOverAsync(BacklogWatch watch, CancellationToken token)
    {
        if (watch.Group.ReportsOffsets) return watch.IsDone;
        return watch.Failures > 0 || await stage.Brokers.WhyUnfinishedAsync(watch.Group, token).ConfigureAwait(false) is null;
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

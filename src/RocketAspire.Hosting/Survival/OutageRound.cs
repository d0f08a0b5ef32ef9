using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Messages;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Lets handlers work on a backlog and the services take orders while no broker accepts a message, and then crashes the services. Each step
/// waits for the effect of the one before, so a slow engine or a quick handler changes nothing.
/// </summary>
internal sealed class OutageRound(SurvivalStage stage)
{
    private const string Story = "Handlers met a backlog and new orders arrived while no broker accepted messages.";

    /// <summary>Longer than the client's default <c>SendTimeout</c>, so that a send in the background fails too.</summary>
    private static readonly TimeSpan ShortestOutage = TimeSpan.FromSeconds(12);

    /// <summary>Apache's clients may need a heartbeat and a new route for that, with 30 s between two of each.</summary>
    private static readonly TimeSpan TimeToReachReplica = TimeSpan.FromSeconds(90);

    private readonly SurvivalScope _scope = stage.Scope;

    /// <summary>The replica that serves each broker group's reads during the outage.</summary>
    private List<RocketMQNodeHandle> _readers = [];

    public async Task<RoundFacts?> RunAsync(CancellationToken token)
    {
        await stage.Traffic.DiscoverAsync(token).ConfigureAwait(false);
        await stage.Traffic.UntilReplicatedAsync(token).ConfigureAwait(false);
        var marks = await stage.Backlog.BuildAsync(OrderMoment.BeforeOutage, token).ConfigureAwait(false);
        if (stage.Backlog.HasEarlyEffects) return RoundFacts.OfEarlyEffects(FailoverRounds.Outage);
        if (marks.Count == 0) _scope.Note("No handler ran during the outage, because no group consumes the orders.");

        // A replica delivers only after its master has ended the hold. The freeze keeps the consumers from using that moment.
        await stage.Services.PauseAsync().ConfigureAwait(false);
        await stage.Hold.ReleaseAsync(token).ConfigureAwait(false);
        var ends = await stage.Traffic.ReadEndsAsync(stage.Traffic.Topics, token).ConfigureAwait(false);
        await stage.Traffic.UntilReplicatedAsync(token).ConfigureAwait(false);
        await KillBrokersAsync(token).ConfigureAwait(false);
        await stage.Services.ResumeAsync().ConfigureAwait(false);

        var serving = _readers.ConvertAll(static reader => reader.Resource.Broker!.BrokerName);
        List<BacklogWatch> watches = [.. marks.Select(mark => new BacklogWatch(_scope, mark.Key, mark.Value, ends, serving))];
        var orders = stage.Ledger.PlaceBatchAsync(OrderMoment.DuringOutage, token);
        await Task.WhenAll(orders, FollowHandlersAsync(watches, orders, token)).ConfigureAwait(false);
        NoteMissingAnswers();

        var victims = stage.Services.Aim(service => !stage.Services.IsSpared(service));
        await stage.Services.KillAsync(victims).ConfigureAwait(false);
        // A killed process sends nothing, also before Aspire has seen its end.
        await Task.WhenAll(stage.Services.UntilEndedAsync(victims), stage.Brokers.StartAllAsync()).ConfigureAwait(false);
        var crashed = stage.Services.All.FindAll(service => victims.Exists(victim => victim.Service == service));
        var errors = await FaultNoise.ErrorsBeforeCrashAsync(_scope, crashed).ConfigureAwait(false);
        foreach (var watch in watches) await watch.Progress.CommitAsync(stage.Brokers, token).ConfigureAwait(false);
        var names = Names.List(crashed.ConvertAll(static service => service.Name));
        var story = crashed.Count == 0 ? Story : $"{Story} Then {names} crashed, and all started again.";
        return new(FailoverRounds.Outage, story) { EarlierErrors = errors, Crashed = crashed };
    }

    /// <summary>Whether one node of the group can run without making the group accept messages.</summary>
    private static bool CanKeepReplica(GroupNodes group)
    {
        var broker = group.All[0].Broker!;
        var mayAcknowledgeAlone = group.NeededToAcknowledge == 1 || broker.Conf.Get(BrokerConf.MinInSyncReplicas.Name) == "1";
        return group.All.Count > 1 && !(broker.IsControlled && mayAcknowledgeAlone);
    }

    /// <summary>A client that gives up before the service's send does can't see a service that then answers with success.</summary>
    private void NoteMissingAnswers()
    {
        if (stage.Ledger.Orders.Exists(static order => order is { Moment: OrderMoment.DuringOutage, IsAnswered: true })) return;
        var thrown = stage.Ledger.PlaceFailure?.GetType().Name;
        _scope.Note($"During the outage, each place threw ({thrown}). If it gave up before the service answered, that answer is untested.");
    }

    /// <summary>Followers die too, so that a group elects no leader. A paused one would keep the clients waiting for its answers.</summary>
    private async Task KillBrokersAsync(CancellationToken token)
    {
        List<RocketMQNodeHandle> staying = [];
        foreach (var name in _scope.Cluster.Groups)
        {
            var group = new GroupNodes(_scope.Cluster.Resource, name);
            var leader = await _scope.Cluster.GetLeaderAsync(name, token).ConfigureAwait(false);
            if (CanKeepReplica(group)) staying.Add(stage.Brokers.Nodes.First(node => node != leader && group.All.Contains(node.Resource)));
        }

        _readers = staying.FindAll(static node => node.Resource.Broker!.Settings.Get(BrokerConf.SlaveReadEnable));
        var victims = stage.Brokers.Nodes.Except(staying).ToList();
        _scope.Say($"killing {Names.List(victims)}");
        await stage.Brokers.KillAsync(victims).ConfigureAwait(false);
        foreach (var node in staying)
        {
            if (await stage.Brokers.AcknowledgesAsync(node, token).ConfigureAwait(false))
                throw new InvalidOperationException($"{node} accepts messages without the other nodes of its group");
        }
    }

    private async Task FollowHandlersAsync(List<BacklogWatch> watches, Task orders, CancellationToken token)
    {
        var spared = stage.Services.Running.Where(stage.Services.IsSpared).Select(static service => service.Name).ToList();
        if (spared.Count > 0) _scope.Note($"{Names.List(spared)} didn't crash, so orders that wait only in its memory aren't found.");
        // Without a crash, only time makes a send in the background fail.
        var shortest = _scope.Begin(spared.Count > 0 ? _scope.Options.CallTimeout : ShortestOutage);
        var toMeet = _scope.Begin(_scope.AtLeast(TimeToReachReplica));
        while (true)
        {
            // Asked before the last reading, so that the reading has all that the handlers finished meanwhile.
            var mayEnd = orders.IsCompleted && shortest.HasPassed();
            var failure = await stage.Brokers.AskAsync(reading => ReadAsync(reading, watches), token).ConfigureAwait(false);
            var late = watches.Find(watch => !watch.IsMet && WhyUnmet(watch) is null);
            if (late is null && mayEnd && watches.TrueForAll(static watch => watch.IsOver || !watch.IsMet)) break;
            if (late is not null && toMeet.HasPassed())
                throw new TimeoutException($"group {late.Group.Name} didn't read from a replica: {failure ?? "it reports no message"}");
            await SurvivalScope.PauseAsync(token);
        }

        foreach (var watch in watches.Where(static watch => !watch.IsMet))
            _scope.Note($"The handlers of group {watch.Group.Name} didn't run during the outage, because {WhyUnmet(watch)}.");
    }

    /// <summary>Why the group can't be expected to meet its backlog; null when it can.</summary>
    private string? WhyUnmet(BacklogWatch watch)
    {
        if (watch.IsEmpty) return "no replica serves its messages while the masters are down";
        var hasEnded = !watch.HasMembers && stage.Services.HasEnded;
        return watch.Group.WhyNeedsMaster ?? (hasEnded ? "its service has ended" : null);
    }

    private async Task<string?> ReadAsync(ClusterReading reading, List<BacklogWatch> watches)
    {
        foreach (var replica in reading.Brokers.Where(broker => _readers.Exists(reader => reader.Name == broker.Name)))
        {
            foreach (var watch in watches) await watch.ReadAsync(replica).ConfigureAwait(false);
        }

        return null;
    }
}

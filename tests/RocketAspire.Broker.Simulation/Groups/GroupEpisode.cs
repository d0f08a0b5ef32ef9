using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Simulation.Groups;

internal sealed class GroupEpisode : IAsyncDisposable
{
    /// <summary>During an outage a member may be unable to join, and the plan goes on without that.</summary>
    private static readonly TimeSpan JoinTimeInOutage = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// For handlers that still run, and for a member that goes back after it has received a queue's last message. A member that has
    /// given the queue away may ask its master only at the next regular rebalance, after 20 s.
    /// </summary>
    private static readonly TimeSpan LateDeliveryTime = TimeSpan.FromSeconds(20 + 15);

    private static readonly TimeSpan MarkerInterval = TimeSpan.FromMilliseconds(500);

    private readonly GroupPlan _plan;
    private readonly Journal _journal;
    private readonly GroupCluster _cluster;
    private readonly Ledger _ledger;
    private readonly Dictionary<string, Sender> _senders;
    private readonly List<Member> _members = [];
    private readonly UnknownPositions _unknown = new();
    private readonly List<TimeSpan> _outagesAt = [];
    private Outage? _outage;
    private ILookup<MessageQueue, Member>? _readersBeforeOutage;
    private bool _hasShorterQueue;

    private GroupEpisode(GroupPlan plan, Journal journal, GroupCluster cluster, RocketMQProducer producer)
    {
        (_plan, _journal, _cluster) = (plan, journal, cluster);
        _ledger = new Ledger(journal);
        _senders = plan.Brokers.ToDictionary(static broker => broker, broker => new Sender(producer, _ledger, plan, broker));
    }

    private List<Member> Running => _members.FindAll(static member => member.IsRunning);

    private IEnumerable<MessageQueue> Queues => _plan.Brokers.SelectMany(GroupCluster.QueuesOf);

    public static async Task<GroupOutcome> RunAsync(GroupPlan plan)
    {
        var journal = new Journal();
        try
        {
            await using var server = await GroupCluster.StartServerAsync(plan, journal);
            await using var cluster = new GroupCluster(server);
            await cluster.DeclareAsync();
            await using var producer = await Sender.StartProducerAsync(server.ConnectionString);
            await using var episode = new GroupEpisode(plan, journal, cluster, producer);
            await episode.PrepareAsync(producer);
            foreach (var step in plan.Steps) await episode.TakeAsync(step);
            return await episode.JudgeAsync();
        }
        catch (Exception e)
        {
            // A sample goes on, and reports the seed with its history.
            var problem = e is TimeoutException ? e.Message : e.ToString();
            return new GroupOutcome(plan, [problem], journal.Lines(), journal.Now);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var sender in _senders.Values) await sender.DisposeAsync();
        foreach (var member in _members) await member.DisposeAsync();
    }

    private async Task PrepareAsync(RocketMQProducer producer)
    {
        if (_plan.IsAged)
        {
            await SendToAsync(Queues);
            await _cluster.AgeAsync(producer, _plan.Brokers);
        }

        await SendToAsync(Queues);
        foreach (var sender in _senders.Values) sender.Start(burst: 0);
    }

    /// <summary>Sends one message that the group subscribes to, to each of the queues, until the master has acknowledged it.</summary>
    private Task SendToAsync(IEnumerable<MessageQueue> queues) => Task.WhenAll(queues.Select(queue => Patiently.WaitAsync(
        $"{queue} takes a message",
        async () => await _senders[queue.BrokerName].SendAsync(queue, isSelected: true) is { Result.IsAcknowledged: true })));

    private Task TakeAsync(GroupStep step)
    {
        _journal.Add($"{step}");
        return step switch
        {
            GroupStep.Wait wait => TestClock.DelayAsync(TimeSpan.FromMilliseconds(wait.DurationMs)),
            GroupStep.StartMember => StartMemberAsync(),
            GroupStep.StopMember stop => StopMemberAsync(Running[stop.Index]),
            GroupStep.BeginOutage begin => BeginOutageAsync(begin),
            GroupStep.EndOutage end => EndOutageAsync(end),
            _ => throw new ArgumentOutOfRangeException(nameof(step), step, "is no known step"),
        };
    }

    private async Task StartMemberAsync()
    {
        var hasOffsets = await _cluster.HasOffsetsAsync();
        var member = new Member($"member {_members.Count + 1}", _journal, _ledger)
        {
            UnseenBrokers = [.. _plan.Brokers.Where(broker => !_plan.HasSlaves && !_cluster.Find(broker)!.IsRunning)],
        };
        _members.Add(member);
        if (!hasOffsets) NoteNoOffsets(_plan.Brokers.Where(broker => _cluster.Find(broker)!.IsRunning));
        await member.StartAsync(_cluster.Server, _plan);
        if (_outage is not null) await Task.WhenAny(member.Joining, TestClock.DelayAsync(JoinTimeInOutage));
        else await Patiently.WaitAsync($"{member.Name} joins", () => member.Joining.IsCompleted);
    }

    private async Task StopMemberAsync(Member member)
    {
        await member.DisposeAsync();
        _journal.Add($"  {member.Name} has stopped");
    }

    private async Task BeginOutageAsync(GroupStep.BeginOutage step)
    {
        _outage = new Outage(_cluster, step.Broker, step.Kind);
        await _outage.BeginAsync();
        var readers = Running.SelectMany(static member => member.Reading, static (member, queue) => (Member: member, Queue: queue));
        _readersBeforeOutage = readers.ToLookup(static one => one.Queue, static one => one.Member);
        _outagesAt.Add(_journal.Now);
        _journal.Add($"  {step.Broker} is away; its queues ended at {string.Join(' ', _outage.EndsBefore)}");
        await _senders[step.Broker].StopAsync();
    }

    private async Task EndOutageAsync(GroupStep.EndOutage step)
    {
        var stored = await _outage!.PrepareAsync();
        var hasOffsets = stored.Count > 0 || await _cluster.HasOffsetsAsync();
        if (!hasOffsets) NoteNoOffsets([step.Broker]);
        var openedAt = _journal.Now;
        var ends = await _outage.EndAsync();
        var offsets = new List<long>();
        foreach (var queue in GroupCluster.QueuesOf(step.Broker))
        {
            var (end, offset) = (ends[queue.QueueId], stored.GetValueOrDefault(queue.QueueId, -1));
            offsets.Add(offset);
            _hasShorterQueue |= end < _outage.EndsBefore[queue.QueueId];
            var keepsOffsetBeyondEnd = _plan.BehaveLike is not null && offset > end;
            if (!keepsOffsetBeyondEnd) continue;
            // A member with a filter passes offsets without receiving their messages.
            var readers = _readersBeforeOutage![queue].Where(member => _plan.HasFilter || member.HasReached(queue, end));
            _unknown.Add(new UnknownPositions.OffsetBeyondEnd(queue, openedAt, end, offset, [.. readers]));
        }

        _journal.Add($"  {step.Broker} is open; its queues end at {string.Join(' ', ends)}; stored offsets {string.Join(' ', offsets)}");
        _outage = null;
        _senders[step.Broker].Start(step.Burst);
    }

    private void NoteNoOffsets(IEnumerable<string> brokers)
    {
        _journal.Add("  no serving node has an offset of the group");
        foreach (var broker in brokers) _unknown.Add(new UnknownPositions.NoOffsets(broker, _journal.Now, Running));
    }

    private async Task<GroupOutcome> JudgeAsync()
    {
        foreach (var sender in _senders.Values) await sender.StopAsync();
        _journal.Add("The steps are over");
        await ReadToEndsAsync();
        var stored = await _cluster.Server.GetMessagesAsync(GroupCluster.Topic);
        var verdict = new GroupVerdict(_plan, _members, [.. stored.Select(_ledger.Find)], _unknown);
        var deadline = _journal.Now + LateDeliveryTime;
        while (verdict.Skips().Count > 0 && _journal.Now < deadline) await TestClock.DelayAsync(MarkerInterval);

        var hasLostTail = _hasShorterQueue || verdict.Count().ReceivedAndLost > 0;
        List<string> problems = [.. verdict.Skips(), .. hasLostTail ? [] : verdict.Surplus(_ledger, _outagesAt)];
        return new GroupOutcome(_plan, problems, _journal.Lines(), _journal.Now)
        {
            HasLostTail = hasLostTail,
            Counts = verdict.Count(),
        };
    }

    /// <summary>Sends to each queue until the group receives such a message. What it lacks then lies behind its position.</summary>
    private async Task ReadToEndsAsync()
    {
        var since = _journal.Now;
        while (Queues.Where(queue => !IsRead(queue)).ToList() is [_, ..] unread)
        {
            if (_journal.Now - since > Patiently.Limit)
                throw new TimeoutException($"the group doesn't receive new messages of {string.Join(", ", unread)}");
            await SendToAsync(unread);
            await TestClock.DelayAsync(MarkerInterval);
        }

        bool IsRead(MessageQueue queue) => _plan.Mode == GroupMode.Broadcast
            ? Running.TrueForAll(member => member.HasReceived(queue, since))
            : Running.Exists(member => member.HasReceived(queue, since));
    }
}

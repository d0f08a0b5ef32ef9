using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Messages;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Hosting.Survival;

/// <summary>Follows one group's handlers through their backlog during an outage. It asks them through the replicas.</summary>
/// <param name="backlog">The new messages, by broker group.</param>
internal sealed class BacklogWatch(SurvivalScope scope, ActiveGroup group, List<(string Broker, QueueRange Part)> backlog)
{
    private readonly Dictionary<(string Broker, QueueRange Part), long> _progress = [];

    /// <summary>How often the members have failed a message of each topic: at the first reading, and at the last.</summary>
    private readonly Dictionary<string, (long First, long Last)> _failures = [];

    private WaitLimit? _sinceMet;

    public ActiveGroup Group => group;

    /// <summary>Whether no replica serves a message of the backlog.</summary>
    public bool IsEmpty => backlog.Count == 0;

    /// <summary>Whether the replica of the last reading listed a member.</summary>
    public bool HasMembers { get; private set; }

    /// <summary>Whether a member has fetched a message of the backlog.</summary>
    public bool IsMet => _sinceMet is not null;

    /// <summary>Whether the handlers have finished or failed each message, or have had the time for a failing send.</summary>
    public bool IsOver => _sinceMet is not null && (Failures >= Unfinished || _sinceMet.HasPassed());

    private long Unfinished => backlog.Sum(queue => queue.Part.From(_progress.GetValueOrDefault(queue)).Count);

    private long Failures => _failures.Values.Sum(static topic => Math.Max(0, topic.Last - topic.First));

    public async Task ReadAsync(BrokerReading replica)
    {
        foreach (var ofTopic in backlog.Where(queue => queue.Broker == replica.Group).GroupBy(static queue => queue.Part.Topic))
        {
            var position = await new GroupPosition(replica, ofTopic.Key, group.Name).ReadAsync().ConfigureAwait(false);
            HasMembers = position.Members is not null;
            var members = await group.AskMembersAsync(replica, position.Members).ConfigureAwait(false);
            if (members.Count > 0) CountFailures(ofTopic.Key, members);
            var buffers = members.SelectMany(static member => member.Queues)
                .Where(buffer => buffer.Key.BrokerName == replica.Group && buffer.Key.Topic == ofTopic.Key).ToList();
            foreach (var queue in ofTopic)
            {
                var (part, offset) = (queue.Part, position.OffsetOf(queue.Part.Id));
                _progress[queue] = Math.Max(offset, _progress.GetValueOrDefault(queue));
                var isBuffered = buffers.Exists(buffer =>
                    buffer.Key.QueueId == part.Id && buffer.Value.CachedMsgCount > 0 && buffer.Value.CachedMsgMaxOffset >= part.First);
                if (isBuffered || offset > part.First) _sinceMet ??= scope.Begin(scope.Options.CallTimeout);
            }
        }
    }

    /// <summary>
    /// Commits what the crashed members had reported as finished. They would get these messages again otherwise, which would hide that a
    /// handler has dropped them. In production, their commit usually reaches the broker first.
    /// </summary>
    public async Task CommitAsync(BrokerReading master)
    {
        if (group.Kind == ConsumerKind.Broadcast) return;
        var stored = await master.Offsets.ConfigureAwait(false);
        foreach (var ((broker, part), offset) in _progress)
        {
            var isNews = offset > part.First && offset > (stored.Of(part.Topic, group.Name, part.Id) ?? 0);
            if (broker != master.Group || !isNews) continue;
            await master.Call.Admin.Groups.SetOffsetAsync(master.Address, part.Topic, part.Id, group.Name, offset, master.Call.Token)
                .ConfigureAwait(false);
        }
    }

    private void CountFailures(string topic, List<ConsumerRunningInfo> members)
    {
        var now = members.Sum(member => member.Status.GetValueOrDefault(topic)?.ConsumeFailedMsgs ?? 0);
        _failures[topic] = (_failures.TryGetValue(topic, out var known) ? known.First : now, now);
    }
}

using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Messages;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Hosting.Survival;

/// <summary>Follows one group's handlers through their backlog during a fault. It asks them through the brokers that run.</summary>
/// <param name="mark">The ends of the group's queues before the backlog.</param>
/// <param name="ends">Those behind it.</param>
/// <param name="brokers">The broker groups that serve reads.</param>
internal sealed class BacklogWatch(SurvivalScope scope, ActiveGroup group, TopicEnds mark, TopicEnds ends, IEnumerable<string> brokers)
{
    private readonly List<(string Broker, QueueRange Part)> _backlog =
        [.. from broker in brokers from topic in @group.Topics from part in ends.Since(mark, broker, topic) select (broker, part)];

    /// <summary>How often the members have failed a message of each topic: at the first reading, and at the last.</summary>
    private readonly Dictionary<string, (long First, long Last)> _failures = [];

    private WaitLimit? _sinceMet;

    public ActiveGroup Group => group;

    public ReportedProgress Progress { get; } = new(group, mark);

    /// <summary>Whether no broker serves a message of the backlog.</summary>
    public bool IsEmpty => _backlog.Count == 0;

    /// <summary>Whether the broker of the last reading listed a member.</summary>
    public bool HasMembers { get; private set; }

    /// <summary>Whether a member has fetched a message of the backlog.</summary>
    public bool IsMet => _sinceMet is not null;

    /// <summary>Whether the handlers have finished or failed each message.</summary>
    public bool IsDone => IsMet && Failures >= Unfinished;

    /// <summary>Whether they are done, or have had the time for a failing send.</summary>
    public bool IsOver => IsDone || _sinceMet?.HasPassed() == true;

    public long Failures => _failures.Values.Sum(static topic => Math.Max(0, topic.Last - topic.First));

    private long Unfinished =>
        _backlog.Sum(queue => queue.Part.From(Progress.OffsetOf(queue.Broker, queue.Part.Topic, queue.Part.Id)).Count);

    public async Task ReadAsync(BrokerReading reader)
    {
        foreach (var ofTopic in _backlog.Where(queue => queue.Broker == reader.Group).GroupBy(static queue => queue.Part.Topic))
        {
            var position = await new GroupPosition(reader, ofTopic.Key, group.Name).ReadAsync().ConfigureAwait(false);
            HasMembers = position.Members is not null;
            var members = await group.AskMembersAsync(reader, position.Members).ConfigureAwait(false);
            if (members.Count > 0) CountFailures(ofTopic.Key, members);
            var buffers = members.SelectMany(static member => member.Queues)
                .Where(buffer => buffer.Key.BrokerName == reader.Group && buffer.Key.Topic == ofTopic.Key).ToList();
            foreach (var queue in ofTopic)
            {
                var part = queue.Part;
                Progress.Advance(queue.Broker, part.Topic, part.Id, position.OffsetOf(part.Id));
                var isBuffered = buffers.Exists(buffer =>
                    buffer.Key.QueueId == part.Id && buffer.Value.CachedMsgCount > 0 && buffer.Value.CachedMsgMaxOffset >= part.First);
                if (isBuffered || position.ReachedOffsetOf(part.Id) > part.First) _sinceMet ??= scope.Begin(scope.Options.CallTimeout);
            }
        }
    }

    private void CountFailures(string topic, List<ConsumerRunningInfo> members)
    {
        var now = members.Sum(member => member.Status.GetValueOrDefault(topic)?.ConsumeFailedMsgs ?? 0);
        _failures[topic] = (_failures.TryGetValue(topic, out var known) ? known.First : now, now);
    }
}

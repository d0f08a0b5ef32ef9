using RocketAspire.Hosting.Messages;

namespace RocketAspire.Hosting.Survival;

/// <summary>How far a group's members have reported to be behind a mark.</summary>
/// <param name="mark">The ends of the group's queues before its backlog.</param>
internal sealed class ReportedProgress(ActiveGroup group, TopicEnds mark)
{
    private readonly Dictionary<(string Broker, string Topic, int Id), long> _offsets = [];

    public ActiveGroup Group => group;

    /// <returns>Whether the members have finished a further message.</returns>
    public bool Advance(string broker, string topic, int queueId, long offset)
    {
        if (offset <= OffsetOf(broker, topic, queueId)) return false;
        _offsets[(broker, topic, queueId)] = offset;
        return true;
    }

    public long OffsetOf(string broker, string topic, int queueId) =>
        _offsets.GetValueOrDefault((broker, topic, queueId), mark.EndOf(broker, topic, queueId));

    /// <summary>
    /// Commits what the crashed members had reported as finished. They would get these messages again otherwise, which would hide that a
    /// handler has dropped them. In production, their commit usually reaches the broker first.
    /// </summary>
    public Task CommitAsync(TestedBrokers brokers, CancellationToken token) =>
        brokers.UntilAsync($"the masters to store the progress of group {group.Name}", async reading =>
        {
            foreach (var master in TestedBrokers.MastersOf(reading)) await CommitAsync(master).ConfigureAwait(false);
            return null;
        }, token);

    private async Task CommitAsync(BrokerReading master)
    {
        if (group.Kind == ConsumerKind.Broadcast) return;
        var stored = await master.Offsets.ConfigureAwait(false);
        foreach (var ((broker, topic, id), offset) in _offsets)
        {
            var isNews = offset > (stored.Of(topic, group.Name, id) ?? 0);
            if (broker != master.Group || !isNews) continue;
            await master.Call.Admin.Groups.SetOffsetAsync(master.Address, topic, id, group.Name, offset, master.Call.Token)
                .ConfigureAwait(false);
        }
    }
}

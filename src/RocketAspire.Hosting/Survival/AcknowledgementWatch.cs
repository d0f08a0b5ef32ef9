using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Messages;
using RocketAspire.Operations.Reading;

namespace RocketAspire.Hosting.Survival;

/// <summary>Notices within milliseconds that one service has acknowledged a further message of a group.</summary>
/// <remarks>
/// A consumer with queues commits only every few seconds, when work that it has put off is long done. So the watch asks the members, and
/// <see cref="Progress"/> commits for them. A pop is acknowledged at once, and the brokers show when none is left.
/// </remarks>
/// <param name="mark">The ends of the group's queues before its backlog.</param>
internal sealed class AcknowledgementWatch(SurvivalStage stage, IResource service, ActiveGroup group, TopicEnds mark)
{
    private long _lastBegan = Stopwatch.GetTimestamp();
    private long _finished;

    public ReportedProgress Progress { get; } = new(group, mark);

    /// <returns>A timestamp before the new acknowledgement; null without one.</returns>
    public async Task<long?> ReadAsync(CancellationToken token)
    {
        var began = Stopwatch.GetTimestamp();
        bool? isNew = null;
        await stage.Brokers.AskAsync(async reading =>
        {
            var masters = TestedBrokers.MastersOf(reading);
            if (group.ReportsOffsets) isNew = await AskMembersAsync(masters).ConfigureAwait(false);
            else isNew = await AskBrokersAsync(token).ConfigureAwait(false);
            return null;
        }, token).ConfigureAwait(false);
        if (isNew is null) return null;
        var before = Interlocked.Exchange(ref _lastBegan, began);
        return isNew.Value ? before : null;
    }

    /// <returns>Null when no member answers, which says nothing about the time of its next news.</returns>
    private async Task<bool?> AskMembersAsync(List<BrokerReading> masters)
    {
        var questions =
            from master in masters
            from topic in @group.Topics
            select GroupPosition.TryAskStatusAsync(master, topic, @group.Name);
        var answers = await Task.WhenAll(questions).ConfigureAwait(false);
        var clients = answers.SelectMany(static answer => answer?.Clients.AsEnumerable() ?? []);
        var own = clients.Where(client => (stage.Origins.OfClient(client.Key) ?? service) == service).ToList();
        if (own.Count == 0) return null;
        var isNew = false;
        foreach (var (queue, offset) in own.SelectMany(static client => client.Value))
        {
            var before = Progress.OffsetOf(queue.BrokerName, queue.Topic, queue.QueueId);
            if (!Progress.Advance(queue.BrokerName, queue.Topic, queue.QueueId, offset) || isNew) continue;
            var master = masters.Single(one => one.Group == queue.BrokerName);
            isNew = await HasHandledAsync(master, new(queue.Topic, queue.QueueId, before, offset)).ConfigureAwait(false);
        }

        return isNew;
    }

    private async Task<bool> HasHandledAsync(BrokerReading master, QueueRange finished)
    {
        if (!group.Tags.ContainsKey(finished.Topic)) return true;
        var handled = await master.PullAsync(finished, record => group.Handles(finished.Topic, new(record))).ConfigureAwait(false);
        return handled.Contains(true);
    }

    private async Task<bool> AskBrokersAsync(CancellationToken token)
    {
        var stored = await stage.Traffic.CountForAsync(group, mark, token).ConfigureAwait(false);
        if (stored <= _finished) return false;
        if (await stage.Brokers.WhyUnfinishedAsync(group, token).ConfigureAwait(false) is not null) return false;
        _finished = stored;
        return true;
    }
}

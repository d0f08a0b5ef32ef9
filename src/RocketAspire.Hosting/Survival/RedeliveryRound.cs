using RocketAspire.Hosting.Messages;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Moves each group back to the check's first message. Earlier processes handled most of these messages, so a memory of handled ids doesn't
/// pass.
/// </summary>
internal sealed class RedeliveryRound(SurvivalStage stage, TopicEnds start)
{
    private const string Story = "The brokers delivered all handled messages a second time, as they can after each failover or crash.";

    /// <summary>Enough to reach the 8 queues of a usual topic three times.</summary>
    private const int MostBatches = 6;

    private static readonly TimeSpan BatchInterval = TimeSpan.FromMilliseconds(300);

    /// <returns>Null when the round doesn't apply.</returns>
    public async Task<RoundFacts?> RunAsync(CancellationToken token)
    {
        var groups = stage.Traffic.Groups;
        foreach (var group in groups.Where(HasOwnOffsets))
            stage.Scope.Note($"Group {group.Name} got no redelivery, because it broadcasts or reads Lite topics.");
        groups.RemoveAll(HasOwnOffsets);
        if (groups.Count == 0)
        {
            stage.Scope.Note("The redelivery doesn't apply, because no group with offsets in the brokers consumes the orders.");
            return null;
        }

        var handled = await stage.Traffic.ReadEndsAsync(stage.Traffic.Topics, token).ConfigureAwait(false);
        // The brokers' offsets prove the redelivery: they are at the end, then back, and then at the end again.
        await WakeQueuesAsync(WhyUnfinishedAsync, token).ConfigureAwait(false);
        await UntilEachAsync("to commit its offsets", groups, WhyNotAtEndAsync, token).ConfigureAwait(false);
        await stage.Hold.HoldAsync(groups, token).ConfigureAwait(false);
        await UntilEachAsync("to take its reset", groups, ResetAsync, token).ConfigureAwait(false);
        await UntilEachAsync("to go back", groups, WhyNotBackAsync, token).ConfigureAwait(false);
        await stage.Hold.ReleaseAsync(token).ConfigureAwait(false);
        await WakeQueuesAsync(WhyUnfinishedAsync, token).ConfigureAwait(false);
        return new(FailoverRounds.Redelivery, Story) { WhyUnfinished = WhyUnfinishedAsync };

        Task<string?> WhyUnfinishedAsync(CancellationToken ask) =>
            stage.Brokers.AskAsync(reading => FirstReasonAsync(reading, groups, WhyNotAtEndAsync), ask);

        async Task<string?> WhyNotAtEndAsync(List<BrokerReading> masters, string group, string topic)
        {
            var (_, left) = await CountAsync(masters, group, topic, handled).ConfigureAwait(false);
            return left == 0 ? null : $"group {group} hasn't committed {left} messages of topic {topic}";
        }

        async Task<string?> WhyNotBackAsync(List<BrokerReading> masters, string group, string topic)
        {
            var (all, left) = await CountAsync(masters, group, topic, handled).ConfigureAwait(false);
            return left == all ? null : $"group {group} is still past {all - left} messages of topic {topic}";
        }
    }

    private static bool HasOwnOffsets(ActiveGroup group) => group.Kind is ConsumerKind.Broadcast or ConsumerKind.Lite;

    private static async Task<string?> FirstReasonAsync(ClusterReading reading, List<ActiveGroup> groups, TopicCheck check)
    {
        var masters = TestedBrokers.MastersOf(reading);
        foreach (var group in groups)
        {
            foreach (var topic in group.Topics)
            {
                if (await check(masters, group.Name, topic).ConfigureAwait(false) is { } reason) return reason;
            }
        }

        return null;
    }

    /// <summary>
    /// A consumer's next pull carries its progress, and RocketMQ 5 tells it of a reset only when a waiting pull ends. New orders end those
    /// pulls at once, where the timers would need 20 s.
    /// </summary>
    private async Task WakeQueuesAsync(Func<CancellationToken, Task<string?>> whyUnfinished, CancellationToken token)
    {
        for (var batches = 0; batches < MostBatches; batches++)
        {
            if (await whyUnfinished(token).ConfigureAwait(false) is null) return;
            await stage.Ledger.PlaceBatchAsync(OrderMoment.Healthy, token).ConfigureAwait(false);
            await Task.Delay(BatchInterval, token).ConfigureAwait(false);
        }
    }

    private Task UntilEachAsync(string what, List<ActiveGroup> groups, TopicCheck check, CancellationToken token) =>
        stage.Brokers.UntilAsync("each group " + what, reading => FirstReasonAsync(reading, groups, check), token);

    private async Task<string?> ResetAsync(List<BrokerReading> masters, string group, string topic)
    {
        var time = stage.Traffic.StartOf(topic).AddMilliseconds(-1);
        await OffsetOps.ResetAsync(masters[0].Call, topic, group, time).ApplyAsync().ConfigureAwait(false);
        return null;
    }

    /// <summary>Counts the handled messages of the check, and those of them that lie beyond the group's stored offsets.</summary>
    private async Task<(long All, long Left)> CountAsync(List<BrokerReading> masters, string group, string topic, TopicEnds handled)
    {
        long all = 0, left = 0;
        foreach (var master in masters)
        {
            var offsets = await master.Offsets.ConfigureAwait(false);
            var parts = handled.Since(start, master.Group!, topic);
            all += parts.Sum(static part => part.Count);
            left += parts.Sum(part => offsets.Backlog(group, part).Count);
        }

        return (all, left);
    }

    private delegate Task<string?> TopicCheck(List<BrokerReading> masters, string group, string topic);
}

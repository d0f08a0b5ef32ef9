using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Operations;

/// <param name="After">Its attributes are only those that change, each with the sign that a request needs.</param>
internal sealed record GroupWrite(BrokerEndpoint Master, SubscriptionGroupConfig After) : ITableWrite<SubscriptionGroupConfig>
{
    /// <exception cref="OperationException">The broker would refuse or ignore a setting.</exception>
    public static GroupWrite Of(BrokerRelease release, SubscriptionGroupConfig? before, SubscriptionGroupConfig wanted)
    {
        var changed = (wanted.Attributes ?? []).Except(before?.Attributes ?? [])
            .ToDictionary(static one => "+" + one.Key.TrimStart('+'), static one => one.Value, StringComparer.Ordinal);
        if (TopicAttributes.TryChangeGroup(before?.Attributes, changed, isNew: before is null, out _) is { } problem)
            throw new OperationException(Refusals.WrongValue, string.Join(", ", changed.Keys.Select(static key => key[1..])), problem);
        foreach (var (name, value) in changed) release.Demand(FirstReleaseWith(name[1..]), $"{name[1..]}={value}");
        if (wanted.ConsumeMessageOrderly) release.Demand(ApacheRelease.FirstWithPop, "consumeMessageOrderly");
        return new(release.Broker, wanted with { Attributes = changed.Count == 0 ? null : new(changed, StringComparer.Ordinal) });
    }

    public static ApacheRelease FirstReleaseWith(string attribute) =>
        attribute.StartsWith("lite.", StringComparison.Ordinal) ? ApacheRelease.FirstWithLiteTopics : ApacheRelease.FirstWithPriorities;

    public Task SendAsync(OperationContext call) => MasterTables.WriteAsync(call, Master.Address, After);

    public void WriteListItem(FastJsonWriter json) => json.Value(After);

    public OperationException? Missing(IReadOnlyDictionary<string, SubscriptionGroupConfig> table) =>
        table.GetValueOrDefault(After.GroupName) is not { } shown ? new(Refusals.NotThere, Master.BrokerName, After.GroupName)
        : ReadBack.FirstDifference(Master.BrokerName, [
            ("consumeEnable", After.ConsumeEnable, shown.ConsumeEnable),
            ("consumeBroadcastEnable", After.ConsumeBroadcastEnable, shown.ConsumeBroadcastEnable),
            ("consumeMessageOrderly", After.ConsumeMessageOrderly, shown.ConsumeMessageOrderly),
            ("retryMaxTimes", After.RetryMaxTimes, shown.RetryMaxTimes),
            ("retryQueueNums", After.RetryQueueNums, shown.RetryQueueNums),
            .. (After.Attributes ?? [])
                .Select(one => (one.Key[1..], (object?)one.Value, (object?)shown.Attributes?.GetValueOrDefault(one.Key[1..]))),
        ]);
}

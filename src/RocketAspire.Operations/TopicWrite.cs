using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Operations;

/// <param name="Before">Null: the master lacks the topic.</param>
/// <param name="After">Its attributes are only those that change, because brokers refuse a repeated unchangeable one.</param>
internal sealed record TopicWrite(BrokerEndpoint Master, TopicConfig? Before, TopicConfig After) : ITableWrite<TopicConfig>
{
    /// <exception cref="OperationException">The broker would refuse or ignore a setting.</exception>
    public static TopicWrite Of(OperationContext call, BrokerRelease release, TopicConfig? before, TopicConfig wanted)
    {
        var changed = (wanted.Attributes ?? []).Except(before?.Attributes ?? []).ToDictionary(static one => one.Key.TrimStart('+'),
            static one => one.Value, StringComparer.Ordinal);
        var signed = changed.ToDictionary(static one => "+" + one.Key, static one => one.Value);
        if (TopicAttributes.TryChange(before?.Attributes, signed, isNew: before is null, out _) is { } problem)
            throw new OperationException(Refusals.WrongValue, string.Join(", ", changed.Keys), problem);
        foreach (var (name, value) in changed.ToList())
        {
            release.Demand(FirstReleaseWith(name, value), $"{name}={value}");
            if (release.Is50 || !changed.Remove(name) || value == "NORMAL") continue;
            call.NoteThat(Notes.StoresNoKind, release.Broker.BrokerName);
        }

        return new(release.Broker, before, wanted with { Attributes = changed.Count == 0 ? null : new(changed, StringComparer.Ordinal) });
    }

    /// <summary>The first release with an attribute. The older kinds work on each, because its topics then take all.</summary>
    public static ApacheRelease FirstReleaseWith(string attribute, string value) => (attribute, value) switch
    {
        (TopicAttributes.LiteExpiration, _) or (TopicAttributes.MessageType, TopicAttributes.LiteType) => ApacheRelease.FirstWithLiteTopics,
        (TopicAttributes.MessageType, TopicAttributes.PriorityType) => ApacheRelease.FirstWithPriorities,
        (TopicAttributes.MessageType, _) => ApacheRelease.Oldest,
        _ => ApacheRelease.FirstWithPop,
    };

    /// <summary>A change must not open a topic of a drained group.</summary>
    public TopicWrite ClosedIf(bool isDrained) => isDrained ? this with { After = DrainMark.Close(After) } : this;

    public Task SendAsync(OperationContext call) => call.Admin.Topics.CreateOrUpdateAsync(Master.Address, After, call.Token);

    public void WriteListItem(FastJsonWriter json)
    {
        var signed = (After.Attributes ?? []).ToDictionary(static one => "+" + one.Key, static one => one.Value);
        json.Value(After with { Attributes = new(signed, StringComparer.Ordinal) });
    }

    public OperationException? Missing(IReadOnlyDictionary<string, TopicConfig> table) =>
        table.GetValueOrDefault(After.TopicName) is not { } shown ? new(Refusals.NotThere, Master.BrokerName, After.TopicName)
        : ReadBack.FirstDifference(Master.BrokerName, [
            ("readQueueNums", After.ReadQueueNums, shown.ReadQueueNums),
            ("writeQueueNums", After.WriteQueueNums, shown.WriteQueueNums),
            ("perm", After.Perm, shown.Perm),
            ("topicSysFlag", After.TopicSysFlag & DrainMark.BothFlags, shown.TopicSysFlag & DrainMark.BothFlags),
            .. (After.Attributes ?? []).Select(one => (one.Key, (object?)one.Value, (object?)shown.Attributes?.GetValueOrDefault(one.Key))),
        ]);
}

using System.Diagnostics;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Tables;

namespace RocketAspire.Broker.Groups;

/// <summary>Checks and applies changes and deletions of consumer groups, and makes them durable before the answer.</summary>
internal sealed class GroupChanges(
    SubscriptionGroupTable groups, ConsumerOffsetTable offsets, TableCommits commits, LiveOptions liveOptions, EventMetrics events)
{
    /// <summary>Creates or changes all of them or none. Null when that is done, else why not.</summary>
    public async ValueTask<Refusal?> PutAsync(IReadOnlyList<SubscriptionGroupConfig> configs)
    {
        var began = Stopwatch.GetTimestamp();
        var refusal = await TryPutAsync(configs).ConfigureAwait(false);
        events.GroupsPut(refusal is null, Stopwatch.GetElapsedTime(began));
        return refusal;
    }

    /// <summary>Null when that is done, else why not.</summary>
    public async ValueTask<Refusal?> DeleteAsync(IReadOnlyList<string> names, bool withProgress)
    {
        var isSlave = liveOptions.IsSlave;
        if (isSlave && liveOptions.Current.Rules.SlaveAcceptsDeletions) return Refusal.DeletionLeftToMaster;
        if (isSlave) return new(ResponseCode.SystemError, Refusal.SlaveRemark);
        if (commits.Groups.Begin(out var ticket) is { } notHere) return notHere;
        if (commits.ConsumerOffsets.Begin(out var offsetsTicket) is { } offsetsNotHere) return offsetsNotHere;
        if (withProgress && !offsets.PrepareReset()) return new(ResponseCode.SystemBusy, "the broker still reads its log, try again");
        foreach (var group in names) groups.Remove(group);
        if (await commits.Groups.CommitAsync(ticket).ConfigureAwait(false) is { } failed) return failed;
        if (!withProgress) return null;
        foreach (var group in names) offsets.RemoveGroup(group);
        return await commits.ConsumerOffsets.CommitAsync(offsetsTicket).ConfigureAwait(false);
    }

    private async ValueTask<Refusal?> TryPutAsync(IReadOnlyList<SubscriptionGroupConfig> configs)
    {
        if (liveOptions.IsSlave) return new(ResponseCode.SystemError, Refusal.SlaveRemark);
        var rules = liveOptions.Current.Rules;
        if (!rules.ReadsFieldsOf5) configs = [.. configs.Select(WithoutFieldsOf5)];
        foreach (var config in configs)
        {
            if (rules.WhyInvalidGroup(config.GroupName) is { } invalid) return new(rules.InvalidGroupCode, invalid);
            // Each attribute of a group belongs to one of these two features.
            if (!rules.HasPrioritiesAndLiteTopics && config.Attributes?.Keys.FirstOrDefault() is { } key)
                return new(ResponseCode.SystemError, "unsupported key: " + key.TrimStart('+', '-'));
            if (groups.WhyNot(config) is { } wrong) return new(ResponseCode.SystemError, wrong);
        }

        if (commits.Groups.Begin(out var ticket) is { } notHere) return notHere;
        if (groups.PutWithinLimit(configs) is { } full) return new(ResponseCode.SystemError, full);
        return await commits.Groups.CommitAsync(ticket).ConfigureAwait(false);
    }

    private static SubscriptionGroupConfig WithoutFieldsOf5(SubscriptionGroupConfig config) => new()
    {
        GroupName = config.GroupName,
        ConsumeEnable = config.ConsumeEnable,
        ConsumeFromMinEnable = config.ConsumeFromMinEnable,
        ConsumeBroadcastEnable = config.ConsumeBroadcastEnable,
        RetryQueueNums = config.RetryQueueNums,
        RetryMaxTimes = config.RetryMaxTimes,
        BrokerId = config.BrokerId,
        WhichBrokerWhenConsumeSlowly = config.WhichBrokerWhenConsumeSlowly,
        NotifyConsumerIdsChangedEnable = config.NotifyConsumerIdsChangedEnable,
    };
}

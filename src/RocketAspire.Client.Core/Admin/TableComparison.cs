using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Admin;

/// <summary>Compares the topics, groups and offsets of one broker with what a change would leave.</summary>
/// <remarks>It reads whole tables, because the request for a single group would create it.</remarks>
internal sealed class TableComparison(AdminCalls calls, string address, CancellationToken cancellationToken)
{
    private static readonly SubscriptionGroupConfig Defaults = new();

    public Task<TopicConfigAndVersion> TopicsAsync() =>
        calls.ReadAsync(address, RequestCode.GetAllTopicConfig, null, TopicConfigAndVersion.Decode, cancellationToken);

    public Task<SubscriptionGroupAndVersion> GroupsAsync() =>
        calls.ReadAsync(address, RequestCode.GetAllSubscriptiongroupConfig, null, SubscriptionGroupAndVersion.Decode, cancellationToken);

    public async Task<bool> HasAsync(TopicConfig wanted)
    {
        var topics = await TopicsAsync().ConfigureAwait(false);
        if (!topics.TopicConfigTable.TryGetValue(wanted.TopicName, out var found)) return false;
        if (found != wanted with { Attributes = found.Attributes, Order = found.Order }) return false;
        if (await RouteDiffersAsync(wanted).ConfigureAwait(false)) return false;
        var hasAll = found.Order == wanted.Order && HasAttributes(found.Attributes, wanted.Attributes);
        return hasAll || await IsRelease4Async().ConfigureAwait(false);
    }

    public async Task<bool> HasAsync(SubscriptionGroupConfig wanted)
    {
        var table = await GroupsAsync().ConfigureAwait(false);
        if (!table.Groups.TryGetValue(wanted.GroupName, out var found)) return false;
        // Brokers keep the subscriptions in no order.
        var hasSubscriptions = wanted.SubscriptionDataSet?.ToHashSet().SetEquals(found.SubscriptionDataSet ?? []) ?? true;
        var hasSettings = found == wanted with { Attributes = found.Attributes, SubscriptionDataSet = found.SubscriptionDataSet };
        if (hasSettings && hasSubscriptions && HasAttributes(found.Attributes, wanted.Attributes)) return true;
        return AsInRelease4(found) == AsInRelease4(wanted) && await IsRelease4Async().ConfigureAwait(false);
    }

    public async Task<bool> LacksTopicAsync(string topic) =>
        await HasRoutesAsync().ConfigureAwait(false)
        && !await IsRoutedAsync(topic).ConfigureAwait(false)
        && !await HasTopicAsync(topic).ConfigureAwait(false);

    public async Task<bool> LacksGroupAsync(string group, bool withOffsets)
    {
        var table = await GroupsAsync().ConfigureAwait(false);
        if (table.Groups.ContainsKey(group)) return false;
        if (!withOffsets) return !await MayHaveMissedAsync(group).ConfigureAwait(false);
        if (!await LacksTopicAsync(TopicNames.Retry(group)).ConfigureAwait(false)) return false;
        var offsets = await OffsetsAsync().ConfigureAwait(false);
        return offsets.Keys.All(key => key.Group != group);
    }

    /// <summary>Returns the topics in which a group has offsets, and whether another group has the same ones.</summary>
    public async Task<List<(string Topic, bool IsCopied)>> CompareOffsetsAsync(string from, string to)
    {
        var offsets = await OffsetsAsync().ConfigureAwait(false);
        return [.. offsets.Keys.Where(key => key.Group == from).Select(key => (key.Topic, IsCopied(key.Topic)))];

        bool IsCopied(string topic) => offsets.TryGetValue((topic, to), out var copies) && !offsets[(topic, from)].Except(copies).Any();
    }

    /// <summary>A change sets <c>+name</c>, removes <c>-name</c>, and keeps the other attributes.</summary>
    private static bool HasAttributes(SortedDictionary<string, string>? found, SortedDictionary<string, string>? changes) =>
        (changes ?? []).All(one => found?.GetValueOrDefault(one.Key.TrimStart('+', '-')) == (one.Key.StartsWith('-') ? null : one.Value));

    private static SubscriptionGroupConfig AsInRelease4(SubscriptionGroupConfig group) => group with
    {
        ConsumeMessageOrderly = Defaults.ConsumeMessageOrderly,
        ConsumeTimeoutMinute = Defaults.ConsumeTimeoutMinute,
        GroupRetryPolicy = Defaults.GroupRetryPolicy,
        GroupSysFlag = Defaults.GroupSysFlag,
        SubscriptionDataSet = null,
        Attributes = null,
    };

    /// <summary>The route of a retry topic shows that a group has consumed at the master, also before the slave has copied it.</summary>
    private async Task<bool> MayHaveMissedAsync(string group)
    {
        if (!await HasRoutesAsync().ConfigureAwait(false)) return true;
        var retries = TopicNames.Retry(group);
        return await IsRoutedAsync(retries).ConfigureAwait(false) && !await HasTopicAsync(retries).ConfigureAwait(false);
    }

    /// <summary>A master registers a change at once, while its slave may copy it a minute later.</summary>
    private async Task<bool> RouteDiffersAsync(TopicConfig wanted)
    {
        var queues = await RoutedQueuesAsync(wanted.TopicName).ConfigureAwait(false);
        if (queues is null) return await HasRoutesAsync().ConfigureAwait(false);
        return (queues.ReadQueueNums, queues.WriteQueueNums) != (wanted.ReadQueueNums, wanted.WriteQueueNums);
    }

    /// <summary>Name servers that started after the master's end know none of its topics, so a missing route proves nothing.</summary>
    private Task<bool> HasRoutesAsync() => IsRoutedAsync(TopicNames.SelfTest);

    private async Task<bool> IsRoutedAsync(string topic) => await RoutedQueuesAsync(topic).ConfigureAwait(false) is not null;

    private async Task<QueueData?> RoutedQueuesAsync(string topic)
    {
        var route = await calls.Views.RouteAsync(topic, cancellationToken).ConfigureAwait(false);
        var group = route?.BrokerDatas.FirstOrDefault(one => one.BrokerAddrs.ContainsValue(address));
        return route?.QueueDatas.FirstOrDefault(one => one.BrokerName == group?.BrokerName);
    }

    private async Task<bool> HasTopicAsync(string topic) => (await TopicsAsync().ConfigureAwait(false)).TopicConfigTable.ContainsKey(topic);

    private Task<Dictionary<(string Topic, string Group), Dictionary<int, long>>> OffsetsAsync() =>
        calls.ReadAsync(address, RequestCode.GetAllConsumerOffset, null, ConsumerOffsets.Decode, cancellationToken);

    /// <summary>RocketMQ 4 accepts attributes, a topic's order flag and the settings of RocketMQ 5, and drops them.</summary>
    private async Task<bool> IsRelease4Async() =>
        await calls.Connection.Releases.ReleaseAsync(address, cancellationToken).ConfigureAwait(false) is (4, _, _);
}

using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Declarations;

/// <summary>
/// Names the settings that a cluster has and that <c>apply</c> would not give to an empty one, because the file lacks them.
/// </summary>
internal static class Omissions
{
    private static readonly (string Name, Func<TopicConfig, object?> Of)[] OfTopics =
    [
        ("the number of read queues", static one => one.ReadQueueNums),
        ("the order flag", static one => one.Order && TopicSummary.KindOf(one with { Order = false }) != TopicKind.Fifo),
        ("further permission bits", static one => one.Perm & ~PermName.ReadWrite),
        ("topicFilterType", static one => one.TopicFilterType),
        ("topicSysFlag", static one => one.TopicSysFlag),
        ("attributes that not all brokers have", static one =>
            one.Attributes?.Keys.Count(static key => key != TopicAttributes.MessageType) ?? 0),
    ];

    private static readonly (string Name, Func<SubscriptionGroupConfig, object?> Of)[] OfGroups =
    [
        ("retryMaxTimes", static one => one.RetryMaxTimes),
        ("consumeBroadcastEnable", static one => one.ConsumeBroadcastEnable),
        ("consumeFromMinEnable", static one => one.ConsumeFromMinEnable),
        ("retryQueueNums", static one => one.RetryQueueNums),
        ("groupRetryPolicy", static one =>
            Convert.ToBase64String(new SubscriptionGroupConfig { GroupRetryPolicy = one.GroupRetryPolicy }.Encode())),
        ("brokerId", static one => one.BrokerId),
        ("whichBrokerWhenConsumeSlowly", static one => one.WhichBrokerWhenConsumeSlowly),
        ("notifyConsumerIdsChangedEnable", static one => one.NotifyConsumerIdsChangedEnable),
        ("consumeTimeoutMinute", static one => one.ConsumeTimeoutMinute),
        ("groupSysFlag", static one => one.GroupSysFlag),
        ("attributes that not all brokers have", static one => one.Attributes?.Count ?? 0),
    ];

    public static async Task NoteAsync(OperationContext call, LiveTables live, LiveAccounts? accounts, DeclarationSet file)
    {
        var omitted = (accounts?.Omitted ?? []).Where(one => live.Owns(one.Account))
            .Select(static one => (Subject: "accounts", one.Setting, Name: one.Account)).ToList();
        foreach (var master in live.Masters)
        {
            foreach (var topic in file.Topics!)
                Add("topics", topic.Name, OfTopics, master.Tables.Topics.GetValueOrDefault(topic.Name), topic.On(null, master.Abilities));
            foreach (var group in file.Groups!)
                Add("groups", group.Name, OfGroups, master.Tables.Groups.GetValueOrDefault(group.Name), group.On(null, master.Abilities));
            // Brokers before 5.0 have no modes.
            var modes = await MasterTables.ModesAsync(call, master.Broker.Address).UnlessRefusedAsync() ?? [];
            omitted.AddRange(modes
                .Where(one => one.Mode == "POP" && live.Owns(one.ConsumerGroup))
                .Select(static one => ("groups", "the request mode pop", one.ConsumerGroup)));
        }

        // Brokers that disagree on the queues have a note of their own.
        omitted.RemoveAll(one => one.Setting == OfTopics[0].Name && file.Topics!.First(topic => topic.Name == one.Name).Queues is null
            && live.Masters.Select(master => master.Tables.Topics.GetValueOrDefault(one.Name))
                .All(static topic => topic?.ReadQueueNums == topic?.WriteQueueNums));
        foreach (var same in omitted.GroupBy(static one => (one.Subject, one.Setting), static one => one.Name))
            call.Note($"the file leaves out {same.Key.Setting} of these {same.Key.Subject}: {NameList.Few([.. same.Distinct()])}");

        void Add<T>(string subject, string name, (string Name, Func<T, object?> Of)[] settings, T? now, T applied) where T : class =>
            omitted.AddRange(settings.Where(one => now is not null && !Equals(one.Of(now), one.Of(applied)))
                .Select(one => (subject, one.Name, name)));
    }
}

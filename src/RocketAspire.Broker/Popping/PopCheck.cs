using RocketAspire.Broker.Filtering;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>The checks before popping, in Apache's order and with its codes.</summary>
internal sealed class PopCheck(
    TopicConfigTable topics,
    SubscriptionGroupTable groups,
    PopReadiness readiness,
    FilterFactory filters,
    LiveOptions liveOptions
)
{
    /// <summary>Makes a deletion wait for a pop. Call it before <see cref="CheckRead"/>.</summary>
    public TopicUses.Use BeginUse() => topics.Uses.Begin();

    /// <summary>Compiles the expression that a pop or a notification carries.</summary>
    public Refusal? CheckFilter(string group, string topic, string? expression, string? type, out IQueueFilter? filter) =>
        filters.Make(group, topic, expression, type, out filter);

    /// <param name="what">What it does, for the refusal: <c>pop message</c>, <c>peeking message</c>.</param>
    /// <param name="queueId">Negative: any.</param>
    /// <param name="topic">The topic, when there is no refusal.</param>
    public Refusal? CheckRead(
        RemotingConnection connection,
        string what,
        string group,
        string topicName,
        int queueId,
        out TopicConfig topic
    )
    {
        topic = null!;
        var options = liveOptions.Current;
        if ((options.BrokerPermission & PermName.Read) == 0)
            return new(ResponseCode.NoPermission, $"the broker[{options.BrokerIP1}] {what} is forbidden");
        if (topics.Find(topicName) is not { } found) return Refusal.NoTopic(topicName);
        if ((found.Perm & PermName.Read) == 0)
            return new(ResponseCode.NoPermission, $"the topic[{topicName}] peeking message is forbidden");
        if (queueId >= found.ReadQueueNums) return Refusal.IllegalQueue(options.Rules.InvalidReadCode, connection, found, queueId);
        if (groups.FindWithinLimit(group, out var full) is not { } config)
            return full ?? new(ResponseCode.SubscriptionGroupNotExist, $"subscription group [{group}] does not exist, {FaqHint.Text}");
        if (!config.ConsumeEnable) return new(ResponseCode.NoPermission, $"subscription group no permission, {group}");
        topic = found;
        return readiness.WhyNotReady();
    }

    /// <summary>Checks that the queue of a popped message exists, for an acknowledgement or a change of its invisible time.</summary>
    public Refusal? CheckReturn(RemotingConnection connection, string topicName, int queueId)
    {
        if (topics.Find(topicName) is not { } found) return Refusal.NoTopic(topicName);
        if (queueId < 0 || queueId >= found.ReadQueueNums)
            return Refusal.IllegalQueue(ResponseCode.MessageIllegal, connection, found, queueId);
        return readiness.WhyNotReady();
    }
}

using RocketAspire.Broker.Filtering;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Pulling;

/// <summary>The checks that a pull passes before a queue is read, in Apache's order and with its codes.</summary>
internal sealed class PullCheck(
    TopicConfigTable topics, SubscriptionGroupTable groups, SubscriptionResolver subscriptions, FilterFactory filters,
    LiveOptions liveOptions)
{
    public Refusal? Check(
        RemotingConnection connection, PullMessageRequestHeader header, out SubscriptionGroupConfig group, out IQueueFilter? filter)
    {
        group = null!;
        filter = null;
        var options = liveOptions.Current;
        if ((options.BrokerPermission & PermName.Read) == 0)
            return new(ResponseCode.NoPermission, $"the broker[{options.BrokerIP1}] pulling message is forbidden");

        if (groups.FindWithinLimit(header.ConsumerGroup, out var full) is not { } found)
        {
            return full ?? new(
                ResponseCode.SubscriptionGroupNotExist,
                $"subscription group [{header.ConsumerGroup}] does not exist, {FaqHint.Text}"
            );
        }

        group = found;
        if (!group.ConsumeEnable) return new(ResponseCode.NoPermission, $"subscription group no permission, {header.ConsumerGroup}");
        if (topics.Find(header.Topic) is not { } topic) return PopCheck.NoTopic(header.Topic);

        if ((topic.Perm & PermName.Read) == 0)
            return new(ResponseCode.NoPermission, $"the topic[{header.Topic}] pulling message is forbidden");
        if (header.QueueId < 0 || header.QueueId >= topic.ReadQueueNums)
            return new(options.Rules.InvalidReadCode, PopCheck.IllegalQueue(connection, topic, header.QueueId));

        var refusal = subscriptions.Resolve(connection, header, group, options.Rules.RefusesBrokenFilterOfPull, out var subscription);
        if (refusal is null) filter = filters.For(header.ConsumerGroup, subscription);
        return refusal;
    }
}

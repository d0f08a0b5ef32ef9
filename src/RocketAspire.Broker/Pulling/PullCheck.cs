using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Filtering;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Pulling;

/// <summary>The checks that a pull passes before a queue is read, in Apache's order and with its codes.</summary>
internal sealed class PullCheck(
    TopicConfigTable topics, SubscriptionGroupTable groups, ConsumerGroupTable consumers,
    SubscriptionInquiry inquiry, FilterFactory filters,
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
        if (topics.Find(header.Topic) is not { } topic) return Refusal.NoTopic(header.Topic);

        if ((topic.Perm & PermName.Read) == 0)
            return new(ResponseCode.NoPermission, $"the topic[{header.Topic}] pulling message is forbidden");
        if (header.QueueId < 0 || header.QueueId >= topic.ReadQueueNums)
            return Refusal.IllegalQueue(options.Rules.InvalidReadCode, connection, topic, header.QueueId);

        var refusal = FindSubscription(connection, header, group, options.Rules.RefusesBrokenFilterOfPull, out var subscription);
        if (refusal is null) filter = filters.For(header.ConsumerGroup, subscription);
        return refusal;
    }

    /// <summary>Looks in the request, in its group's heartbeats, or in the client's answer to an inquiry.</summary>
    private Refusal? FindSubscription(
        RemotingConnection connection,
        PullMessageRequestHeader header,
        SubscriptionGroupConfig group,
        bool refusesBrokenFilter,
        out SubscriptionData subscription
    )
    {
        var refusal = header.Has(PullSysFlag.Subscription)
            ? FromRequest(header, out subscription)
            : FromHeartbeat(connection, header, group, out subscription);
        if (refusal is not null || subscription.IsTagType) return refusal;
        if (filters.Check(subscription) is not { } wrong) return null;
        if (wrong.Code != ResponseCode.SubscriptionParseFailed) return wrong;
        if (header.Has(PullSysFlag.Subscription)) return refusesBrokenFilter ? wrong : null;

        // The client has already got this error as the answer to its heartbeat.
        return new(
            ResponseCode.FilterDataNotExist,
            "The broker's consumer filter data is not exist!Your expression may be wrong! " + wrong.Remark);
    }

    private static Refusal? FromRequest(PullMessageRequestHeader header, out SubscriptionData subscription) =>
        SubscriptionData.TryBuild(header.Topic, header.Subscription, header.ExpressionType, out subscription)
            ? null
            : new(ResponseCode.SubscriptionParseFailed, "parse the consumer's subscription failed");

    private Refusal? FromHeartbeat(
        RemotingConnection connection,
        PullMessageRequestHeader header,
        SubscriptionGroupConfig group,
        out SubscriptionData subscription
    )
    {
        var found = consumers.FindSubscription(header.ConsumerGroup, header.Topic, out var messageModel);
        if (messageModel is null)
        {
            found = inquiry.Find(connection, header, out messageModel);
        }
        else if (
            found?.SubVersion < header.SubVersion
            && inquiry.Find(connection, header, out _) is { } told
            && told.SubVersion > found.SubVersion
        )
        {
            found = told;
        }
        subscription = found ?? new SubscriptionData { Topic = header.Topic };
        if (messageModel is null) return new(ResponseCode.SubscriptionNotExist, "the consumer's group info not exist" + FaqHint.Text);
        if (!group.ConsumeBroadcastEnable && messageModel == "BROADCASTING")
            return new(ResponseCode.NoPermission, $"the consumer group[{header.ConsumerGroup}] can not consume by broadcast way");

        if (found is null) return new(ResponseCode.SubscriptionNotExist, "the consumer's subscription not exist" + FaqHint.Text);
        return found.SubVersion < header.SubVersion
            ? new(ResponseCode.SubscriptionNotLatest, "the consumer's subscription not latest")
            : null;
    }
}

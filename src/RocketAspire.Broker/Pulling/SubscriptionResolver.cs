using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Filtering;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Pulling;

/// <summary>Finds a pull's subscription: in the request, in its group's heartbeats, or in the client's answer to an inquiry.</summary>
internal sealed class SubscriptionResolver(ConsumerGroupTable consumers, SubscriptionInquiry inquiry, FilterFactory filters)
{
    public Refusal? Resolve(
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

using RocketAspire.Client;

namespace RocketAspire.Console.Changes;

/// <summary>What a user has changed in the form of a group. Each broker keeps its own value where a member is null.</summary>
public sealed record GroupEdit(
    int? Retries = null, int? RetryQueues = null, bool? MayConsume = null, bool? MayBroadcast = null, bool? IsOrdered = null)
{
    public SubscriptionGroupConfig ApplyTo(SubscriptionGroupConfig group) => group with
    {
        RetryMaxTimes = Retries ?? group.RetryMaxTimes,
        RetryQueueNums = RetryQueues ?? group.RetryQueueNums,
        ConsumeEnable = MayConsume ?? group.ConsumeEnable,
        ConsumeBroadcastEnable = MayBroadcast ?? group.ConsumeBroadcastEnable,
        ConsumeMessageOrderly = IsOrdered ?? group.ConsumeMessageOrderly,
    };
}

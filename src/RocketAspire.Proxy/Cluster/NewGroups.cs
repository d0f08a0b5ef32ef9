using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Cluster;

/// <summary>
/// Creates a missing consumer group as an ordered one when it subscribes only to ordered topics. Brokers would create it unordered, and the
/// messages of one message group would overtake each other. A group for lite topics is created with its binding to the topic.
/// </summary>
internal sealed class NewGroups(ClusterKnowledge cluster)
{
    public async Task EnsureAsync(Subscription subscription, bool isLite, CancellationToken cancellationToken)
    {
        try
        {
            if (
                subscription.Subscriptions.Count == 0
                || !await cluster.MakesGroupsAsync(subscription.Group.Name, cancellationToken).ConfigureAwait(false)
            )
            {
                return;
            }

            var group = new SubscriptionGroupConfig { GroupName = subscription.Group.Name, ConsumeMessageOrderly = true };
            if (isLite)
            {
                var topic = subscription.Subscriptions[0].Topic.Name;
                await cluster.EnsureTopicAsync(topic, MessageType.Lite, cancellationToken).ConfigureAwait(false);
                group = group with { Attributes = new(StringComparer.Ordinal) { ["+" + GroupAttributes.LiteBindTopic] = topic } };
            }
            else
            {
                foreach (var entry in subscription.Subscriptions)
                {
                    if (!(await cluster.KindsAsync(entry.Topic.Name, cancellationToken).ConfigureAwait(false)).IsOrdered) return;
                }
            }

            await cluster.CreateAsync(group).ConfigureAwait(false);
        }
        catch (Exception e) when (ClusterFailure.Matches(e))
        {
            // The brokers then create the group with their defaults.
        }
    }
}

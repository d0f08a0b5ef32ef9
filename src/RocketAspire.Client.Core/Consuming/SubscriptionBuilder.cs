using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Consuming;

internal static class SubscriptionBuilder
{
    /// <summary>Builds the subscriptions, including the group's retry topic when there is one.</summary>
    public static List<SubscriptionData> Build(IReadOnlyList<TopicSubscription> wanted, string? ns, string? retryGroup, TimeProvider time)
    {
        if (wanted.Count == 0) throw new ArgumentException("a consumer needs at least one subscription");
        var result = new List<SubscriptionData>();
        foreach (var subscription in wanted)
        {
            var built = Build(subscription, ns, time);
            if (result.Exists(other => other.Topic == built.Topic))
            {
                throw new ArgumentException(
                    $"topic {subscription.Topic} is subscribed to twice: join its tags with TopicSubscription.Tags"
                );
            }
            result.Add(built);
        }

        if (retryGroup is not null)
        {
            result.Add(
                new SubscriptionData { Topic = TopicNames.Retry(retryGroup), SubVersion = time.GetUtcNow().ToUnixTimeMilliseconds() }
            );
        }
        return result;
    }

    /// <summary>Builds subscriptions to the topics in which brokers keep the retries of a popping group, under both names.</summary>
    public static IEnumerable<SubscriptionData> PopRetries(IEnumerable<SubscriptionData> subscriptions, string groupName) =>
        from subscription in subscriptions
        where !PopTopics.IsRetry(subscription.Topic)
        from isV2 in (bool[])[false, true]
        let retries = PopTopics.StoredRetry(subscription.Topic, groupName, isV2)
        select new SubscriptionData { Topic = retries, SubVersion = subscription.SubVersion };

    public static SubscriptionData Build(TopicSubscription subscription, string? ns, TimeProvider time)
    {
        var topic = Namespaces.Wrap(ns, subscription.Topic);
        SubscriptionData.TryBuild(topic, subscription.Expression, subscription.ExpressionType, out var built);
        return built with { SubVersion = time.GetUtcNow().ToUnixTimeMilliseconds() };
    }
}

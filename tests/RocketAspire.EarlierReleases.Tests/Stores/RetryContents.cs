using System.Text;
using RocketAspire.Client;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>The retries that the release's popping client left in each broker group, from commit b95f2ab5 on.</summary>
internal static class RetryContents
{
    public const string Parcels = "Parcels";
    public const string Tag = "packed";

    // Three groups with the same history. Each is named after the kind of consumer that takes it over.
    public const string PopGroup = "next-pop";
    public const string ReceiverGroup = "next-receiver";
    public const string QueueGroup = "next-queues";

    public const string DoneAtRetry = "done at its retry";
    public const string DeadLetter = "dead letter";

    // A handler failed these, so they come through %RETRY%GROUP.
    public const string Delayed = "waits for its delay level";
    public const string DelayedTwice = "waits for its second delay level";
    public const string Copied = "waits as a copy with a timer";
    public const string InHand = "popped in order from the retry topic";
    public const string Unread = "unread in the retry topic";

    // A receiver had these, so they come through the retry topic of group and topic.
    public const string Invisible = "waits for its changed invisible time";
    public const string Unsettled = "received and not settled";
    public const string Revived = "unread in the retry topic of pop";

    public static IReadOnlyList<string> Groups { get; } = [PopGroup, ReceiverGroup, QueueGroup];

    /// <summary>The messages that must come again, each with the number of its failed deliveries.</summary>
    public static IReadOnlyDictionary<string, int> Waiting { get; } = new Dictionary<string, int>(StringComparer.Ordinal)
    {
        [Delayed] = 1,
        [DelayedTwice] = 2,
        [Copied] = 2,
        [InHand] = 1,
        [Unread] = 1,
        [Invisible] = 1,
        [Unsettled] = 1,
        [Revived] = 1,
    };

    public static string TextOf(RocketMQReceivedMessage message) => Encoding.UTF8.GetString(message.Body.Span);

    public static RocketMQConsumerOptions Consumer(ClusterNodes cluster, string group) =>
        new() { NameServers = cluster.Topology.NameServerList, Group = group, Subscriptions = [TopicSubscription.Tags(Parcels, Tag)] };

    public static RocketMQReceiverOptions Receiver(ClusterNodes cluster, string group) =>
        new() { NameServers = cluster.Topology.NameServerList, Group = group, Subscriptions = [TopicSubscription.Tags(Parcels, Tag)] };
}

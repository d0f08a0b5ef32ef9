using RocketAspire.Client.DependencyInjection;
using RocketAspire.Client.Messages;

namespace RocketAspire.Client.Handlers;

/// <summary>The messages of one topic that go to one handler.</summary>
internal sealed class Route(TopicSubscription subscription, string? ns)
{
    public string Topic { get; } = Namespaces.Unwrap(ns, subscription.Topic);

    /// <summary>Empty: all messages.</summary>
    public string[] Tags { get; } = Filters.TagsOf(subscription);

    /// <summary>The retry of a dead letter, for example, names the topic that its producer sent it to, and not <c>%DLQ%group</c>.</summary>
    public bool HasMessagesOfOtherTopics => Topic.StartsWith('%');

    public bool HasTag(string? tag) => Tags is [] || Array.IndexOf(Tags, tag) >= 0;

    public bool HasTopic(string topic) => Topic == topic || HasMessagesOfOtherTopics;

    public bool Matches(RocketMQReceivedMessage message) => HasTopic(message.Topic) && HasTag(message.Tag);

    public bool Overlaps(Route other) =>
        (Topic == other.Topic || HasMessagesOfOtherTopics || other.HasMessagesOfOtherTopics) && (Tags is [] || Tags.Any(other.HasTag));

    public override string ToString() => $"{Topic}:{(Tags is [] ? "*" : string.Join(" || ", Tags))}";
}

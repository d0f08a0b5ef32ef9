using RocketAspire.Client;

namespace RocketAspire.Clusters.Waits;

/// <param name="Messages">In the order in which they were stored.</param>
/// <param name="Gap">Why the topic may have further messages, or is unknown; null when these are all.</param>
internal sealed record TopicContents(IReadOnlyList<RocketMQReceivedMessage> Messages, string? Gap);

/// <param name="Count">The messages of one topic that a group hasn't finished, including retries.</param>
/// <param name="Gap">Why the count can't be trusted; null when it can.</param>
internal sealed record MessagesLeft(long Count, string? Gap);

/// <summary>A cluster as <see cref="MessageWaits"/> reads it. A test server reads its stores, and an AppHost sends requests.</summary>
internal interface IMessageSource
{
    /// <summary>Why a read would miss messages that appear by themselves in a moment; null when it wouldn't.</summary>
    Task<string?> WhyLateAsync(CancellationToken cancellationToken);

    /// <summary>The number of messages that <see cref="ReadAsync"/> would return, at a lower cost.</summary>
    Task<long> CountAsync(string topic, CancellationToken cancellationToken);

    Task<TopicContents> ReadAsync(string topic, CancellationToken cancellationToken);

    Task<MessagesLeft> BacklogAsync(string topic, string group, CancellationToken cancellationToken);

    /// <summary>Sentences that say why the topic, or a group's progress in it, isn't as the test expects.</summary>
    Task<IEnumerable<string>> ExplainAsync(string topic, string? group);

    /// <summary>Creates the exception that the public API documents for a topic that can't be read.</summary>
    Exception Failure(string message);
}

using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Operations.Lag;

/// <summary>A client of a consumer group.</summary>
/// <param name="Info">The client's own report; null when it didn't answer.</param>
/// <param name="Problem">Why there is no report.</param>
internal sealed record GroupClient(string ClientId, ConsumerRunningInfo? Info, string? Problem = null)
{
    /// <summary>The threads that are inside a handler, of a client that makes no progress. Only Java clients report stacks.</summary>
    public IReadOnlyList<ThreadStack> Handlers { get; init; } = [];

    /// <summary>
    /// An application that pulls decides on the order itself. A report without a thread pool comes from a proxy, which applies the
    /// group's order for its gRPC clients.
    /// </summary>
    internal bool IgnoresOrder => Info?.Properties is { } report
        && report.GetValueOrDefault("PROP_CONSUMEORDERLY") == "false"
        && report.GetValueOrDefault("PROP_CONSUME_TYPE") != "CONSUME_ACTIVELY"
        && report.ContainsKey("PROP_THREADPOOL_CORE_SIZE");

    /// <summary>Whether the client reads a queue of the topic only with the broker's lock. Pops and proxies take no such lock.</summary>
    internal bool NeedsLocks(string topic) => Info?.Properties is { } report
        && report.GetValueOrDefault("PROP_CONSUMEORDERLY") == "true"
        && report.GetValueOrDefault("PROP_CONSUME_TYPE") == "CONSUME_PASSIVELY"
        && report.ContainsKey("PROP_THREADPOOL_CORE_SIZE")
        && Info.Subscriptions.Any(one => one.Topic == topic);

    /// <summary>Whether failures explain an offset of the topic that stands still. In an ordered queue, one is enough.</summary>
    internal bool IsHeldUpByFailures(string topic) => Info?.Status.GetValueOrDefault(topic) is { } status
        && status.ConsumeFailedTPS > (NeedsLocks(topic) ? 0 : status.ConsumeOKTPS);
}

/// <summary>Different subscriptions to a topic within a group.</summary>
/// <param name="ByClient">The expression of each client; null for clients without a subscription to the topic.</param>
public sealed record SubscriptionDifference(string Topic, IReadOnlyList<KeyValuePair<string, string?>> ByClient);

/// <summary>The dead letters of a group that its brokers still keep.</summary>
/// <param name="Last">When the newest one was stored.</param>
public sealed record DeadLetterStock(long Count, DateTimeOffset Last)
{
    public static DeadLetterStock Of(IReadOnlyList<KeyValuePair<MessageQueue, TopicOffset>> queues) => new(
        queues.Sum(static queue => queue.Value.MaxOffset - queue.Value.MinOffset),
        DateTimeOffset.FromUnixTimeMilliseconds(queues.Select(static queue => queue.Value.LastUpdateTimestamp).Append(0).Max()));
}

/// <summary>The backlog of a group in the lite topics of a topic.</summary>
/// <param name="WaitsSince">When the oldest message that the group has not consumed was stored.</param>
/// <param name="Longest">The lite topics with the largest backlog.</param>
public sealed record LiteLag(long Backlog, DateTimeOffset? WaitsSince, IReadOnlyList<KeyValuePair<string, long>> Longest);

/// <summary>What the brokers and clients of a consumer group report about its backlog.</summary>
public sealed record GroupLag
{
    public required DateTimeOffset At { get; init; }

    /// <summary>The group's settings at each broker.</summary>
    public IReadOnlyList<SubscriptionGroupConfig> Settings { get; init; } = [];

    /// <summary>The broker groups whose part of the figures is missing.</summary>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>The connected clients; null until the brokers have told them.</summary>
    public ConsumerConnections? Clients { get; init; }

    /// <summary>The clients that were asked for their reports.</summary>
    internal IReadOnlyList<GroupClient> Members { get; init; } = [];

    /// <summary>Whether the clients hold messages and have reported only once.</summary>
    public bool HasOneReport { get; init; }

    public IReadOnlyList<QueueLag> Queues { get; init; } = [];

    /// <summary>Whether brokers have an offset of the group. Without one, its queues are those of the topics that it names.</summary>
    public bool HasOffsets { get; init; } = true;

    /// <summary>Null for a group that reads no lite topics.</summary>
    public LiteLag? Lite { get; init; }

    public DeadLetterStock? DeadLetters { get; init; }

    /// <summary>The failed messages that brokers hold back for a delay level; 0 when nobody has counted them.</summary>
    public long WaitingRetries { get; init; }

    /// <summary>Whether brokers hold back more messages than were counted for <see cref="WaitingRetries"/>, or didn't show them.</summary>
    internal bool MayHaveMoreRetries { get; init; }

    /// <summary>Whether a short count has found no retry before its limit. The state stays, and its advice says so.</summary>
    internal bool IsRetryCountCut { get; init; }

    /// <summary>
    /// Apache's brokers may hold popped messages of the group for a retry. Their offsets pass a message when it is popped.
    /// </summary>
    public bool MayHavePops { get; init; }

    /// <summary>Ids that several clients use.</summary>
    public IReadOnlyList<string> DuplicateIds { get; init; } = [];

    public IReadOnlyList<SubscriptionDifference> Differences { get; init; } = [];

    /// <summary>The ids of the clients that don't consume in order, although the group is declared as ordered.</summary>
    public IReadOnlyList<string> UnorderedClients { get; init; } = [];

    /// <summary>Messages per second that arrived in the group's topics; null until they were measured for some seconds.</summary>
    public double? ArrivalRate { get; init; }

    /// <summary>Messages per second that the group consumed; null like <see cref="ArrivalRate"/>.</summary>
    public double? ConsumeRate { get; init; }

    /// <summary>The topic whose lite topics the group reads; else null.</summary>
    public string? LiteParent => Settings.Select(GroupAttributes.LiteTopicOf).FirstOrDefault(static topic => topic is not null);

    public bool IsBroadcast => Clients?.MessageModel == "BROADCASTING";

    /// <summary>Null when brokers don't know how far the group is.</summary>
    public long? Backlog => IsBroadcast ? null : Queues.Count > 0 ? Queues.Sum(static queue => queue.Backlog) : Lite?.Backlog;

    /// <summary>How long the oldest message that the group has not consumed has been waiting; null when unknown.</summary>
    public TimeSpan? Delay =>
        Backlog is null ? null : Queues.Count > 0 ? DelayOf(Queues) : Backlog == 0 ? TimeSpan.Zero : At - Lite?.WaitsSince;

    /// <summary>The longest delay of some queues; null when that of one of them is unknown.</summary>
    public TimeSpan? DelayOf(IEnumerable<QueueLag> queues) =>
        queues.Select(queue => queue.Delay(At)).ToList() is var delays && delays.Contains(null) ? null : delays.Max();
}

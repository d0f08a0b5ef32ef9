namespace RocketAspire.Client;

/// <summary>
/// Assigns a topic's queues to the members of a group. Must be a pure function, because each member computes the assignment itself.
/// </summary>
public interface IAllocateStrategy
{
    /// <summary>The strategy's name, which Apache's tools display.</summary>
    string Name { get; }

    /// <summary>Returns the queues that one member of the group consumes.</summary>
    /// <param name="clientId">The member's client id. It is one of <paramref name="clientIds"/>.</param>
    /// <param name="queues">All queues of the topic, sorted.</param>
    /// <param name="clientIds">The client ids of all members, sorted.</param>
    IReadOnlyList<MessageQueue> Allocate(string clientId, IReadOnlyList<MessageQueue> queues, IReadOnlyList<string> clientIds);
}

/// <summary>The built-in strategies that assign queues to the members of a group. They match those of Apache's Java client.</summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/tree/rocketmq-all-4.9.8/client/src/main/java/org/apache/rocketmq/client/consumer/rebalance
/// </remarks>
public static class AllocateStrategies
{
    /// <summary>
    /// Assigns adjacent queues, as evenly as possible. The first members get one more queue when the division has a remainder.
    /// </summary>
    public static IAllocateStrategy Averagely { get; } = new AveragelyStrategy();

    /// <summary>Assigns the queues round-robin.</summary>
    public static IAllocateStrategy AveragelyByCircle { get; } = new CircleStrategy();

    private sealed class AveragelyStrategy : IAllocateStrategy
    {
        public string Name => "AVG";

        public IReadOnlyList<MessageQueue> Allocate(string clientId, IReadOnlyList<MessageQueue> queues, IReadOnlyList<string> clientIds)
        {
            var index = IndexOf(clientIds, clientId);
            var rest = queues.Count % clientIds.Count;
            var size = (queues.Count / clientIds.Count) + (index < rest ? 1 : 0);
            var start = index < rest ? index * size : (index * size) + rest;
            return [.. queues.Skip(start).Take(size)];
        }
    }

    private sealed class CircleStrategy : IAllocateStrategy
    {
        public string Name => "AVG_BY_CIRCLE";

        public IReadOnlyList<MessageQueue> Allocate(string clientId, IReadOnlyList<MessageQueue> queues, IReadOnlyList<string> clientIds)
        {
            var index = IndexOf(clientIds, clientId);
            return [.. queues.Where((_, i) => i % clientIds.Count == index)];
        }
    }

    private static int IndexOf(IReadOnlyList<string> clientIds, string clientId)
    {
        for (var i = 0; i < clientIds.Count; i++)
        {
            if (clientIds[i] == clientId) return i;
        }

        throw new ArgumentException($"{clientId} is not a member of the group", nameof(clientId));
    }
}

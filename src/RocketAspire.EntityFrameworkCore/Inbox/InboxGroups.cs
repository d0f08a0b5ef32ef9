using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.DependencyInjection;

namespace RocketAspire.EntityFrameworkCore.Inbox;

/// <summary>Keeps each group's name to one cluster and namespace. Keys contain neither, because a cluster has no lasting name.</summary>
internal sealed class InboxGroups(Type context)
{
    private readonly ConcurrentDictionary<string, RocketMQConsumerSettings> _first = new(StringComparer.Ordinal);

    /// <exception cref="InvalidOperationException">A consumer of another cluster or namespace has the same group.</exception>
    public void Claim(string group, RocketMQConsumerSettings consumer)
    {
        var first = _first.GetOrAdd(group, consumer);
        if (first == consumer || ClusterIdentity.AreSame(first, consumer)) return;
        throw new InvalidOperationException(
            $"the group {group} uses the inbox of {context.Name} for two clusters or namespaces, so one would skip messages whose keys the "
            + "other has handled: give each a Group of its own");
    }
}

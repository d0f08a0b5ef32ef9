using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Clients;

/// <param name="Consumer">Its last heartbeat.</param>
/// <param name="Client">Its connection to this broker; null behind a proxy.</param>
internal sealed record GroupMember(string ClientId, string Address, ConsumerData Consumer, ClientInfo? Client)
{
    public override string ToString() => $"{ClientId} ({Address})";
}

/// <summary>
/// Detects members of a group with different subscriptions. The members divide the queues among themselves, so the messages of some queues
/// are then filtered by one member's expression and lost to the others.
/// </summary>
internal static class GroupContradiction
{
    /// <summary>The first one that is found, with both members; null when all agree.</summary>
    public static string? Find(IEnumerable<GroupMember> members)
    {
        // Sorted, so that the same problem gives the same text whichever heartbeat came last.
        var ordered = members
            .OrderBy(static member => member.ClientId, StringComparer.Ordinal)
            .ThenBy(static member => member.Address, StringComparer.Ordinal);
        GroupMember? first = null;
        foreach (var member in ordered)
        {
            // A consumer that assigns its queues by hand has no subscriptions.
            if (!Topics(member).Any()) continue;
            first ??= member;
            if (Compare(first, member) is { } difference) return difference;
        }

        return null;
    }

    /// <summary>Members of one id are given the same queues.</summary>
    public static string OfOneId(GroupMember first, GroupMember second) =>
        $"two clients have the id {first.ClientId}, at {first.Address} and {second.Address}: each consumes the same messages";

    private static string? Compare(GroupMember first, GroupMember second)
    {
        var (mode, other) = (first.Consumer.MessageModel, second.Consumer.MessageModel);
        if (mode != other) return $"{first} consumes in the mode {mode} and {second} in {other}";
        foreach (var (wants, lacks) in new[] { (first, second), (second, first) })
        {
            foreach (var subscription in Topics(wants))
            {
                var subscribes = $"{wants} subscribes to {subscription.Topic}";
                if (Topics(lacks).FirstOrDefault(found => found.Topic == subscription.Topic) is not { } there)
                    return $"{subscribes} and {lacks} doesn't: messages of the queues that {lacks.ClientId} is given reach no consumer";
                if (!subscription.SelectsSame(there))
                {
                    return $"{subscribes} with '{subscription.SubString}' and {lacks} with '{there.SubString}': each loses messages to "
                        + $"the other";
                }
            }
        }

        return null;
    }

    private static IEnumerable<SubscriptionData> Topics(GroupMember member) =>
        member.Consumer.Subscriptions.Where(static subscription =>
            !subscription.Topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal)
        );
}

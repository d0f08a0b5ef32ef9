using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Console.Changes;

/// <summary>What a user has changed in the form of a topic. Each broker keeps its own value where a member is null.</summary>
/// <param name="Kind">The value of the attribute for the message type.</param>
public sealed record TopicEdit(int? ReadQueues = null, int? WriteQueues = null, int? Permission = null, string? Kind = null)
{
    public const string Normal = "NORMAL";
    public const string Fifo = "FIFO";

    public static string KindOf(TopicConfig topic) =>
        topic.Attributes?.GetValueOrDefault(TopicAttributes.MessageType) ?? (topic.Order ? Fifo : Normal);

    public TopicConfig ApplyTo(TopicConfig topic)
    {
        topic = topic with
        {
            ReadQueueNums = ReadQueues ?? topic.ReadQueueNums,
            WriteQueueNums = WriteQueues ?? topic.WriteQueueNums,
            Perm = Permission is { } permission ? (topic.Perm & ~PermName.ReadWrite) | permission : topic.Perm,
        };
        if (Kind is null || Kind == KindOf(topic)) return topic;
        var attributes = new SortedDictionary<string, string>(topic.Attributes ?? [], StringComparer.Ordinal)
        {
            [TopicAttributes.MessageType] = Kind,
        };
        return topic with { Order = Kind == Fifo && topic.Order, Attributes = attributes };
    }
}

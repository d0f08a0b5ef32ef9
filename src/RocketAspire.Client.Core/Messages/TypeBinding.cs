using System.Reflection;
using System.Runtime.CompilerServices;

namespace RocketAspire.Client.Messages;

/// <summary>The topic and tag of a message type, and the type that has the <see cref="RocketMQTopicAttribute"/>.</summary>
internal sealed record TypeBinding(Type Type, string Topic, string? Tag)
{
    private static readonly ConditionalWeakTable<Type, TypeBinding?> Known = [];

    /// <summary>Null: the type isn't bound.</summary>
    public static TypeBinding? Of(Type? type) => type is null ? null : Known.GetValue(type, Read);

    private static TypeBinding? Read(Type type)
    {
        if (type.GetCustomAttribute<RocketMQTopicAttribute>(inherit: false) is not { } bound) return Of(type.BaseType);
        var isOneTag = bound.Tag is not { } tag || (tag is not ("" or "*") && tag == tag.Trim() && !tag.Contains("||"));
        var problem = NameAdvice.WhyInvalidTopic(bound.Topic ?? "")
            ?? (isOneTag ? null : $"'{bound.Tag}' is not a single tag. Write one tag without spaces around it, or leave it out.");
        return problem is null
            ? new(type, bound.Topic!, bound.Tag)
            : throw new ArgumentException($"the attribute RocketMQTopic of {type.Name} is invalid: {problem}");
    }
}

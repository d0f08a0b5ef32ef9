using RocketAspire.Operations;

namespace RocketAspire.Tool.Output;

/// <summary>A sum that lacks the part of a node. JSON has the number, or null when the nodes that answered add up to zero.</summary>
internal sealed record AtLeast(long Value)
{
    /// <summary>A figure without any answer.</summary>
    public static AtLeast Unknown { get; } = new(0);

    public static object Of(long value, bool isComplete) => isComplete ? value : new AtLeast(value);

    public static object Of(Unread unread) => Of(unread.Count, !unread.MayBeMore);
}

/// <summary>A text of any size, such as a message's body. Only JSON has all of it.</summary>
internal sealed record LongText(string Text, int Bytes);

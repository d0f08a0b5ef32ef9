using RocketAspire.Client.Messages;

namespace RocketAspire.Client;

/// <summary>
/// A topic to consume, and the filter that selects its messages. Create it with <see cref="Tags"/> or <see cref="Sql"/>, or pass a topic
/// name to receive all messages.
/// </summary>
public sealed record TopicSubscription
{
    private TopicSubscription(string topic, string expression, string expressionType)
    {
        if (NameAdvice.WhyInvalidTopic(topic) is { } reason) throw new ArgumentException(reason, nameof(topic));
        Topic = topic;
        Expression = expression;
        ExpressionType = expressionType;
    }

    /// <summary>The topic without its namespace.</summary>
    public string Topic { get; }

    /// <summary>The filter: tags joined by <c>||</c>, <c>*</c> for all messages, or an SQL92 expression.</summary>
    public string Expression { get; }

    /// <summary>The language of <see cref="Expression"/>: <c>TAG</c> or <c>SQL92</c>.</summary>
    public string ExpressionType { get; }

    /// <summary>Creates a subscription to the messages that have one of these tags. Without tags, it selects all messages.</summary>
    /// <exception cref="ArgumentException">The topic's name is invalid, or a tag is empty or has a comma or a single |.</exception>
    public static TopicSubscription Tags(string topic, params ReadOnlySpan<string> tags)
    {
        foreach (var tag in tags)
        {
            ArgumentException.ThrowIfNullOrWhiteSpace(tag, nameof(tags));
            var looksLikeList = tag.Replace("||", "", StringComparison.Ordinal).AsSpan().ContainsAny(',', '\uFF0C', '|');
            if (!looksLikeList) continue;
            throw new ArgumentException(
                $"brokers would take '{tag}' for a single tag of {topic}, and skip all other messages: separate tags with ||. For a tag "
                + "with such a character, subscribe to *",
                nameof(tags));
        }

        return ExactTags(topic, tags);
    }

    /// <summary>
    /// Creates a subscription to the messages whose properties satisfy an SQL92 expression. The brokers need
    /// <c>enablePropertyFilter=true</c>.
    /// </summary>
    /// <exception cref="ArgumentException">The topic's name is invalid, or the expression is empty.</exception>
    public static TopicSubscription Sql(string topic, string expression)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(expression);
        return new(topic, expression, "SQL92");
    }

    /// <summary>Creates a subscription to all messages of the topic.</summary>
    /// <exception cref="ArgumentException">The topic's name is invalid.</exception>
    public static implicit operator TopicSubscription(string topic) => Tags(topic);

    /// <summary>For tags that are no typed list, such as the tag that a bound type is sent with.</summary>
    internal static TopicSubscription ExactTags(string topic, params ReadOnlySpan<string> tags) =>
        new(topic, tags.IsEmpty ? "*" : string.Join(" || ", tags.ToArray()), "TAG");
}

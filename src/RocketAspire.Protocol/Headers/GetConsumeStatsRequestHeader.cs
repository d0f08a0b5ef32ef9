namespace RocketAspire.Protocol.Headers;

/// <summary>Header of GET_CONSUME_STATS (208); without a topic, all of the group's.</summary>
[Header]
internal sealed partial record GetConsumeStatsRequestHeader(string ConsumerGroup, string? Topic)
{
    private const char Separator = ';';

    /// <summary>5.x: the topics to tell of, whether the group subscribes to them or not; empty: <see cref="Topic"/> decides.</summary>
    [NotOnWire]
    public IReadOnlyList<string> Topics { get; init; } = [];

    [Field]
    private string? TopicList
    {
        get => Topics.Count > 0 ? string.Join(Separator, Topics) : null;
        init => Topics = TopicsIn(value);
    }

    /// <summary>The topics that the field <c>topicList</c> names.</summary>
    public static IReadOnlyList<string> TopicsIn(string? topicList) =>
        topicList?.Split(Separator, StringSplitOptions.RemoveEmptyEntries) ?? [];
}

namespace RocketAspire.Client.DependencyInjection;

internal static class Filters
{
    public static bool IsSql(this TopicSubscription subscription) => subscription.ExpressionType != "TAG";

    /// <summary>The selected tags, sorted. Empty: a message with any tag or none can pass.</summary>
    public static string[] TagsOf(TopicSubscription subscription) => subscription.IsSql() || subscription.Expression == "*"
        ? []
        : [.. subscription.Expression.Split("||", StringSplitOptions.TrimEntries).Distinct().Order(StringComparer.Ordinal)];

    public static bool AreSame(IEnumerable<TopicSubscription> first, IEnumerable<TopicSubscription> second) =>
        first.Select(Normal).ToHashSet().SetEquals(second.Select(Normal));

    /// <summary>Returns one subscription for each topic. Those of one topic select by tags, or all have the same SQL expression.</summary>
    public static List<TopicSubscription> Union(IEnumerable<TopicSubscription> subscriptions) =>
    [
        .. subscriptions.Distinct().GroupBy(static one => one.Topic).Select(static topic => topic.Count() == 1 ? topic.First()
            : topic.FirstOrDefault(static one => TagsOf(one) is [])
                ?? Normal(TopicSubscription.ExactTags(topic.Key, [.. topic.SelectMany(TagsOf)]))),
    ];

    private static TopicSubscription Normal(TopicSubscription one) =>
        one.IsSql() ? one : TopicSubscription.ExactTags(one.Topic, TagsOf(one));
}

using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Clusters.Waits;

internal static class Names
{
    /// <summary>The group whose retries or dead letters a topic holds; null for other topics.</summary>
    public static string? GroupOf(string topic) =>
        topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal) ? topic[TopicNames.DlqPrefix.Length..]
        : PopTopics.IsRetry(topic) ? topic[TopicNames.RetryPrefix.Length..]
        : null;

    public static string NoSuch(string kind, string name, List<string> names)
    {
        var similar = names.FindAll(other => UnknownKeys.Nearest(Bare(name), [Bare(other)]) is not null);
        var others = similar.Count > 0 ? $"Similar names: {List(similar)}."
            : names.Count > 0 ? $"The {kind}s are {List(names)}."
            : $"No {kind} exists.";
        return $"There is no {kind} {name}. {others}";

        static string Bare(string full) => full[(full.LastIndexOf('%') + 1)..];
    }

    public static string List<T>(IReadOnlyCollection<T> names, int most = 12) =>
        string.Join(", ", names.Take(most)) + (names.Count > most ? $" and {names.Count - most} more" : "");
}

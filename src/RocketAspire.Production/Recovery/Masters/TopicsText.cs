using System.Text;
using System.Text.RegularExpressions;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Production.Recovery.Masters;

/// <summary>Adds topics to a broker's file of topics. A slave gets a new topic's messages at once, and its entry a minute later.</summary>
internal static partial class TopicsText
{
    /// <summary>The topics that have queues and no entry, with their numbers of queues.</summary>
    public static Dictionary<string, int> MissingIn(byte[] file, ILookup<string, int> queues)
    {
        var known = TopicConfigAndVersion.Decode(file).TopicConfigTable;
        return queues.Where(topic => !known.ContainsKey(topic.Key) && NeedsEntry(topic.Key))
            .ToDictionary(static topic => topic.Key, static topic => topic.Max() + 1);
    }

    public static byte[] Add(byte[] file, Dictionary<string, int> topics)
    {
        var entries = string.Join(',', topics.Select(static topic => $$"""
            "{{topic.Key}}":{"topicName":"{{topic.Key}}","readQueueNums":{{topic.Value}},"writeQueueNums":{{topic.Value}},"perm":6}
            """));
        var text = Table().Replace(Encoding.UTF8.GetString(file), start => start.Value + entries + ",", 1);
        // Slaves and name servers read the table only when its version has changed.
        return Encoding.UTF8.GetBytes(Counter().Replace(text, static digits => $"{long.Parse(digits.Value, null) + 1}", 1));
    }

    /// <summary>The pattern leaves out the escaped folders of our engine.</summary>
    private static bool NeedsEntry(string topic) => Name().IsMatch(topic) && !TopicNames.IsInternal(topic);

    [GeneratedRegex("^[%|+a-zA-Z0-9_-]+$")]
    private static partial Regex Name();

    [GeneratedRegex("""
        "topicConfigTable"\s*:\s*\{
        """)]
    private static partial Regex Table();

    [GeneratedRegex("""(?<="counter"\s*:\s*)\d+""")]
    private static partial Regex Counter();
}

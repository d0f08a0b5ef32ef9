using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Admin;

/// <summary>The backlog of a group in the Lite topics of one broker.</summary>
/// <param name="OldestAt">When the oldest waiting message that the broker names was stored, in Unix milliseconds; 0: it names none.</param>
/// <param name="Longest">The Lite topics with the largest backlog.</param>
internal sealed record LiteGroupInfo(long Backlog, long OldestAt, IReadOnlyList<KeyValuePair<string, long>> Longest)
{
    public const int MaxLiteTopics = 10;

    public static Task<LiteGroupInfo> ReadAsync(AdminCalls calls, string address, string group, CancellationToken cancellationToken) =>
        calls.ReadAsync(
            address, RequestCode.GetLiteGroupInfo, new GetLiteGroupInfoRequestHeader(group, null, MaxLiteTopics).ToExtFields(), Decode,
            cancellationToken);

    private static LiteGroupInfo Decode(ReadOnlySpan<byte> body)
    {
        const string Oldest = "earliestUnconsumedTimestamp";
        var json = FastJson.Parse(body);
        var longest = new List<KeyValuePair<string, long>>();
        // Without liteLagLatencyCollectEnable, Apache's broker has a time only for each listed Lite topic.
        List<long> times = [json[Oldest].AsInt64()];
        foreach (var one in json["lagCountTopK"].Items)
        {
            longest.Add(new(one["liteTopic"].AsString() ?? "", one["lagCount"].AsInt64()));
            times.Add(one[Oldest].AsInt64());
        }

        return new(json["totalLagCount"].AsInt64(), times.Where(static time => time > 0).DefaultIfEmpty().Min(), longest);
    }
}

/// <summary>
/// Corrects the statistics that one of Apache's brokers has of Lite groups. It reports the parent's queues, in which such a group never
/// advances, and omits the Lite topics while a receiver is connected. One row with the backlog of all Lite topics replaces both.
/// </summary>
internal sealed class LiteProgress(AdminCalls calls, string address, IReadOnlyDictionary<string, string> parents)
{
    /// <summary>The queue id of the row that stands for all Lite topics of a parent at one broker.</summary>
    public const int AllQueues = -1;

    /// <param name="statistics">The broker's answer to a request for statistics, which tells its release.</param>
    /// <returns>Null when the broker has no Lite topics, or counts them in the parent's queues as the embedded engine does.</returns>
    public static async Task<LiteProgress?> OfAsync(
        AdminCalls calls, string address, RemotingCommand statistics, CancellationToken cancellationToken)
    {
        if (ApacheRelease.OfHeader(statistics.Version)?.HasLiteTopics != true || statistics.ExtFields["liteParent"] is not null)
            return null;
        // A request about one group would create a missing group.
        var request = RemotingCommand.CreateRequest(RequestCode.GetBrokerLiteInfo);
        var answer = await calls.Connection.AskAsync(address, request, cancellationToken).ConfigureAwait(false);
        // An account that may not ask must still get the progress of the other groups.
        var parents = answer.Code == ResponseCode.Success ? ResponseBody.Read(address, request.Code, answer, DecodeParents) : [];
        return new(calls, address, parents);
    }

    /// <summary>The topic whose Lite topics the group reads; null when it reads none.</summary>
    public string? ParentOf(string group) => parents.GetValueOrDefault(group);

    /// <param name="topic">The topic that the statistics are limited to; null: none.</param>
    public async Task<ConsumeStats> CorrectAsync(string group, string? topic, ConsumeStats stats, CancellationToken cancellationToken)
    {
        if (ParentOf(group) is not { } parent) return WithoutParents(stats);
        if (topic is not null && topic != parent) return stats;
        var fields = new GetConsumeStatsRequestHeader(group, parent).ToExtFields();
        var ofParent = stats.Queues.Any(row => row.Key.Topic == parent)
            ? stats
            : await calls.ReadAsync(address, RequestCode.GetConsumeStats, fields, ConsumeStats.Decode, cancellationToken)
                .ConfigureAwait(false);
        var queues = ofParent.Queues.Where(row => row.Key.Topic == parent).ToList();
        if (queues.Count == 0) return stats;
        var lite = await LiteGroupInfo.ReadAsync(calls, address, group, cancellationToken).ConfigureAwait(false);
        // Messages may have arrived between the two requests.
        var end = Math.Max(lite.Backlog, queues.Sum(static row => row.Value.BrokerOffset));
        var sum = KeyValuePair.Create(
            new MessageQueue(parent, queues[0].Key.BrokerName, AllQueues), new ConsumeOffset(end, end - lite.Backlog, lite.OldestAt));
        var others = stats.Queues.Where(row => row.Key.Topic != parent && !LiteTopics.IsQueue(row.Key.Topic));
        return new([.. others, sum], Math.Max(stats.ConsumeTps, ofParent.ConsumeTps));
    }

    /// <summary>Progress in a Lite topic shows that the offsets in its parent mean nothing.</summary>
    private static ConsumeStats WithoutParents(ConsumeStats stats)
    {
        var read = stats.Queues.Select(static row => LiteTopics.TrySplit(row.Key.Topic, out var parent, out _) ? parent : null).ToHashSet();
        return stats with { Queues = [.. stats.Queues.Where(row => !read.Contains(row.Key.Topic))] };
    }

    private static Dictionary<string, string> DecodeParents(ReadOnlySpan<byte> body)
    {
        var parents = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, groups) in FastJson.Parse(body)["groupMeta"].Properties)
        {
            if (key.AsString() is not { Length: > 0 } parent) continue;
            foreach (var group in groups.AsStrings()) parents[group] = parent;
        }

        return parents;
    }
}

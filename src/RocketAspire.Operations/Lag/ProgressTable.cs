using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Operations.Lag;

/// <summary>The progress of all consumer groups at one broker.</summary>
/// <remarks>Apache's brokers list a topic's write queues here, and its read queues when they are asked about one group.</remarks>
/// <param name="Groups">Only the groups for which the broker has settings.</param>
/// <param name="Shortened">The groups that read queues which the table omits.</param>
internal sealed record ProgressTable(IReadOnlyDictionary<string, ConsumeStats> Groups, IReadOnlySet<string> Shortened)
{
    /// <summary>A table makes a broker read all its groups, so up to this number of groups it is cheaper to ask for each.</summary>
    public const int FewGroups = 16;

    /// <param name="uneven">The read queues of the broker's topics that have another number of write queues.</param>
    public static async Task<ProgressTable> ReadAsync(OperationContext call, string address, IReadOnlyDictionary<string, int> uneven)
    {
        var all = await call.Admin.Groups.GetAllProgressAsync(address, call.Token).ConfigureAwait(false);
        var groups = new Dictionary<string, ConsumeStats>(StringComparer.Ordinal);
        foreach (var (group, topics) in all.Groups)
        {
            var readable = topics.SelectMany(static topic => topic.Queues)
                .Where(queue => queue.Key.QueueId < uneven.GetValueOrDefault(queue.Key.Topic, int.MaxValue));
            groups[group] = new([.. readable], topics.Sum(static topic => topic.ConsumeTps));
        }

        if (uneven.Count == 0) return new(groups, new HashSet<string>());

        // A topic without write queues has no row, so only the stored offsets tell which groups read it.
        var offsets = await new BrokerReader(call, address).Offsets.UnlessRefusedAsync().ConfigureAwait(false);
        if (offsets is null) return new(groups, groups.Keys.ToHashSet());

        var shortened = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (topic, group) in offsets.Rows.Keys)
        {
            var rows = groups.GetValueOrDefault(group)?.Queues.Count(queue => queue.Key.Topic == topic);
            if (rows < uneven.GetValueOrDefault(topic)) shortened.Add(group);
        }

        return new(groups, shortened);
    }

    /// <summary>Null when the broker must be asked about this group.</summary>
    public ConsumeStats? Of(string group) => Shortened.Contains(group) ? null : Groups.GetValueOrDefault(group);
}

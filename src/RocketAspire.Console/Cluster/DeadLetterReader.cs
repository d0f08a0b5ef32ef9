using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Cluster;

/// <summary>Counts the dead letters of consumer groups. Only the reader calls it, and never twice at the same time.</summary>
internal sealed class DeadLetterReader
{
    /// <summary>Each reading takes one request per group and broker, so a cluster with many groups is read in turns.</summary>
    private const int GroupsPerTurn = 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, DeadLetterStock> _kept = new(StringComparer.Ordinal);
    private DateTimeOffset _readAt;
    private int _turn;
    private bool _hasAll;

    /// <summary>What the brokers still keep, of the groups that were read so far.</summary>
    public IReadOnlyDictionary<string, DeadLetterStock> Kept => new Dictionary<string, DeadLetterStock>(_kept, StringComparer.Ordinal);

    /// <returns>
    /// The number of dead letters that each group has ever had, also those that the brokers have deleted since. Null during the first
    /// round.
    /// </returns>
    public async Task<IReadOnlyDictionary<string, long>?> ReadAsync(
        OperationContext call,
        ClusterSnapshot now,
        CancellationToken cancellationToken
    )
    {
        // Each cluster has topics of its own, so an empty list has not been read yet.
        if (now.Topics.Count == 0 || now.At - _readAt < Interval) return now.DeadLetters;
        _readAt = now.At;
        var groups = now.Topics.Where(static topic => topic.Kind == TopicKind.DeadLetter).ToList();
        foreach (var gone in _counts.Keys.Except(groups.Select(GroupOf)).ToList())
        {
            _counts.Remove(gone);
            _kept.Remove(gone);
        }

        var nodes = now.Nodes.Where(static node => node.Answers)
            .Select(static node => new BrokerEndpoint(node.Cluster, node.Group, node.Id, node.Address));
        var reader = new FigureReader(call with { Token = cancellationToken }, nodes) { Uneven = now.Uneven };
        var isWhole = true;
        foreach (var topic in Enumerable.Range(_turn, Math.Min(GroupsPerTurn, groups.Count)).Select(i => groups[i % groups.Count]))
        {
            var queues = await reader.QueuesAsync(topic.Name, topic.Configs.ContainsKey).ConfigureAwait(false);
            if (!queues.IsWhole || topic.Configs.Keys.Except(nodes.Select(static node => node.BrokerName)).Any())
            {
                // The last count stays: a part of the queues would look like fewer dead letters.
                isWhole = false;
                continue;
            }

            // The list of topics doesn't tell that a missing broker has queues of this one.
            var least = now.Unread.Count > 0 ? _counts.GetValueOrDefault(GroupOf(topic)) : 0;
            _counts[GroupOf(topic)] = Math.Max(least, queues.Value.Sum(static queue => queue.Value.MaxOffset));
            _kept[GroupOf(topic)] = DeadLetterStock.Of(queues.Value);
        }

        if (!isWhole && !_hasAll) return null;
        _hasAll |= _turn + GroupsPerTurn >= groups.Count;
        _turn = groups.Count == 0 ? 0 : (_turn + GroupsPerTurn) % groups.Count;
        return _hasAll ? new Dictionary<string, long>(_counts, StringComparer.Ordinal) : null;
    }

    private static string GroupOf(TopicSummary topic) => topic.Name[TopicNames.DlqPrefix.Length..];
}

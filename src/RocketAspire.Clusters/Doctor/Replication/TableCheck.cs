using RocketAspire.Client;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>Checks that the replicas of one group reach the offsets, topics and groups that their leader has now.</summary>
internal sealed class TableCheck(ReplicaGroup group, RocketMQConnection connection, Action<string> say, CancellationToken token)
{
    private const string Tables = "the offsets, topics and groups";

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(125);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BetweenLines = TimeSpan.FromSeconds(15);

    private readonly BrokerQueries _queries = new(connection, token);
    private readonly TimeProvider _time = connection.Options.Time;
    private readonly ReplicaNode _leader = group.Leader;
    private List<TableGap> _gaps = [];
    private string? _whyNoLeader;

    /// <summary>Whether each replica has received an offset during the check.</summary>
    public bool SawOffsetsCopied => _gaps.Count > 0 && _gaps.TrueForAll(static gap => gap.HasCopiedOffsets);

    /// <summary>The leader's topics; empty when it didn't tell them.</summary>
    public IReadOnlyList<TopicConfig> Topics { get; private set; } = [];

    /// <summary>The known defect that explains why a replica lacks a part of its leader's tables.</summary>
    public static ReleaseDefect? CauseOf(ReplicaNode copy, ReplicaNode leader, bool lacksOffsets, bool lacksTopics)
    {
        (ReleaseDefect Defect, bool Fits)[] known =
        [
            (ReleaseDefects.UnsignedCopies, leader.AsksForAccount),
            (ReleaseDefects.OffsetsNotCopied, lacksOffsets && !leader.IsRepaired),
            (ReleaseDefects.TopicsNotCopied, lacksTopics),
        ];
        return known.Where(one => one.Fits && copy.Has(one.Defect)).Select(static one => one.Defect).FirstOrDefault();
    }

    public async Task<List<ReplicationFault>> RunAsync()
    {
        var first = await NodeAnswer.OfAsync(_queries.TablesAsync(_leader.Address)).ConfigureAwait(false);
        Topics = [.. first.Value?.Topics.Values ?? []];
        if (group.Copies.Count == 0) return [];
        if (first.Value is not { } tables)
            return [ReplicationFault.Unknown($"whether the copies of {group.Name} have {Tables} of {_leader.Name}", first.WhyNot!)];
        _gaps = [.. group.Copies.Select(copy => new TableGap(copy, _leader, tables))];
        var limit = group.Copies.Max(copy => CopyInterval.Of(copy, _leader));
        await WaitAsync(limit).ConfigureAwait(false);
        return [.. _gaps.Where(static gap => !gap.IsClosed).Select(gap => Judge(gap, limit))];
    }

    private async Task WaitAsync(TimeSpan limit)
    {
        var (start, pause, nextLine) = (_time.GetTimestamp(), FirstPause, TimeSpan.FromSeconds(1));
        while (true)
        {
            // The last look begins after the limit, however long a look takes.
            var waited = _time.GetElapsedTime(start);
            await LookAsync().ConfigureAwait(false);
            if (_gaps.Find(static gap => !gap.IsClosed) is not { } open || waited >= limit) return;
            if (waited >= nextLine)
            {
                say($"waiting up to {(limit - waited).TotalSeconds:0} s for {open.Copy.Name} to copy {open}");
                nextLine = waited + BetweenLines;
            }

            await Task.Delay(pause, _time, token).ConfigureAwait(false);
            pause = pause < LongestPause ? pause * 2 : LongestPause;
        }
    }

    private async Task LookAsync()
    {
        await Task.WhenAll(_gaps.Where(static gap => !gap.IsClosed).Select(async gap =>
            gap.TakeFromReplica(await NodeAnswer.OfAsync(_queries.TablesAsync(gap.Copy.Address)).ConfigureAwait(false))))
            .ConfigureAwait(false);
        if (_gaps.TrueForAll(static gap => gap.IsClosed)) return;
        var current = await NodeAnswer.OfAsync(_queries.TablesAsync(_leader.Address)).ConfigureAwait(false);
        _whyNoLeader = current.WhyNot;
        if (current.Value is not { } tables) return;
        foreach (var gap in _gaps) gap.TakeFromLeader(tables);
    }

    private ReplicationFault Judge(TableGap gap, TimeSpan limit)
    {
        var name = gap.Copy.Name;
        if ((gap.WhyUnknown ?? _whyNoLeader) is { } why)
            return ReplicationFault.Unknown($"whether {name} has {Tables} of {_leader.Name}", why);
        var message = $"{name} hasn't copied {gap} from {_leader.Name} within {limit.TotalSeconds:0} s";
        return CauseOf(gap.Copy, _leader, gap.Offsets.Keys.Count > 0, gap.Topics.Names.Count > 0) is { } cause
            ? ReplicationFault.Broken($"{message}; a defect of RocketMQ {gap.Copy.Release}: {cause.Symptom}", cause.WayOut)
            : ReplicationFault.Broken(message, $"look at what {name} logs of its requests to {_leader.Registered}");
    }
}

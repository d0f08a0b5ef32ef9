using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>
/// Finds a broker of Apache whose queues begin later than its own log. No consumer gets the earlier messages, and a rebuilt master inherits
/// such queues from its slave.
/// </summary>
/// <remarks>
/// While a log has its first file, each queue must begin at 0. Otherwise only a record of the log proves the fault, so the check reads the
/// first record of the oldest files, and those that only another node lists. A topic that was created again has the same traces as one
/// whose queues are all missing, so that case is only a remark, and only where the release could have caused it.
/// </remarks>
internal sealed class HiddenMessageCheck(NodeQueues own, RocketMQConnection connection, CancellationToken token)
{
    /// <summary>From this release on, a starting broker builds its queues from a limited number of log files.</summary>
    public static readonly ApacheRelease FirstWithLimit = new(5, 4, 0);

    /// <summary>Apache's default for that limit.</summary>
    public const int DefaultFiles = 10;

    private const int SampledFiles = 64;

    private readonly BrokerQueries _queries = new(connection, token);
    private readonly RocketMQAdmin _admin = new(connection);
    private readonly ReplicaNode _node = own.Node;
    private readonly long _fileBytes = own.Node.Node.Settings.Get(BrokerConf.MappedFileSizeCommitLog);

    /// <summary>A broker lists its records in the order of the log, so it has passed each one that is older than this.</summary>
    private readonly long _lastListedMs = own.All.Select(static queue => queue.LastStoredMs).DefaultIfEmpty().Max();

    public static ReplicationFault Unknown(ReplicaNode node, string why) =>
        ReplicationFault.Unknown($"whether the queues of {node.Name} list its log", why, node.Name) with { Cause = FaultCause.OwnQueues };

    /// <param name="leads">Whether the node leads them. Only a leader drops the queues of a deleted topic.</param>
    /// <returns>Null when the queues list the log.</returns>
    public async Task<ReplicationFault?> RunAsync(IEnumerable<NodeQueues> others, bool leads)
    {
        if (_node.Runtime.DeclaresCapabilities) return null;
        try
        {
            var late = await LateInWholeLogAsync().ConfigureAwait(false);
            if (late.Count > 0) return Broken(late);

            var ofOthers = await FewAtATime.SelectAsync(others.SelectMany(EntriesOnlyOf), PositionAsync, token).ConfigureAwait(false);
            var listed = ofOthers.OfType<long>().Where(position => position >= _node.LogStart).ToHashSet();
            var positions = FileStarts().Union(listed.Order().Take(SampledFiles));
            var verdicts = await FewAtATime.SelectAsync(positions, one => JudgeAsync(one, !leads && listed.Contains(one)), token)
                .ConfigureAwait(false);
            return Judge([.. verdicts.OfType<Hidden>()]);
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e))
        {
            return Unknown(_node, e.Message);
        }
    }

    private static string Describe(IEnumerable<string> topics)
    {
        var names = topics.Distinct().ToList();
        return DoctorChecks.Count(names.Count, "topic") + DoctorChecks.Examples(names);
    }

    private ReplicationFault Broken(IEnumerable<string> topics)
    {
        var message = $"the queues of {_node.Name} begin later than its log, and hide messages of at least {Describe(topics)}";
        var fault = ReplicationFault.Broken(message, "repair them with " + _node.Advice.Recover, _node.Name);
        return fault with { Cause = FaultCause.OwnQueues };
    }

    private ReplicationFault? Judge(List<Hidden> found)
    {
        if (found.FindAll(static one => !one.MayBeDeleted) is [_, ..] certain) return Broken(certain.Select(static one => one.Topic));
        var beyondLimit = found.FindAll(one => one.Position + ((DefaultFiles - 1) * _fileBytes) < _node.LogEnd);
        if (beyondLimit.Count == 0 || _node.Release < FirstWithLimit || _node.Node.HasElectedMaster) return null;
        var topics = Describe(beyondLimit.Select(static one => one.Topic));
        var remark = ReplicationFault.Remark($"the log of {_node.Name} has old messages of {topics} that no queue lists",
            $"that is right if you have deleted each of them since; otherwise run {_node.Advice.RebuildQueues}");
        return remark with { Cause = FaultCause.OwnQueues, Suspects = [_node.Name] };
    }

    /// <returns>The topics with a queue that doesn't begin at 0 although no file of the log has expired.</returns>
    private async Task<List<string>> LateInWholeLogAsync()
    {
        if (_node.LogStart != 0) return [];
        var queues = own.All.ToList();
        var verdicts = await FewAtATime.SelectAsync(queues, one => _queries.BeginsLateAsync(_node.Address, one), token)
            .ConfigureAwait(false);
        if (!verdicts.Contains(true)) return [];
        var latest = await _queries.RuntimeAsync(_node.Address).ConfigureAwait(false);
        return latest.LogStart == 0 ? [.. queues.Where((_, index) => verdicts[index]).Select(static queue => queue.Topic)] : [];
    }

    private IEnumerable<long> FileStarts() =>
        from file in Enumerable.Range(0, SampledFiles)
        let position = _node.FirstRecordOfFile((_node.LogStart ?? 0) + (file * _fileBytes))
        where position < _node.LogEnd
        select position;

    /// <summary>For each queue that begins earlier at the other node, the last entry that this node lacks.</summary>
    private IEnumerable<(ReplicaNode Node, QueueRange Queue)> EntriesOnlyOf(NodeQueues other) =>
        from queue in other.All
        let ownQueue = own.Find(queue.Topic, queue.Id)
        where ownQueue is not null
        let lacking = ownQueue.End == 0 ? queue : queue.Before(ownQueue.First)
        where lacking.Count > 0
        select (other.Node, lacking.From(lacking.End - 1));

    private Task<long?> PositionAsync((ReplicaNode Node, QueueRange Queue) at) => _queries.FirstPositionAsync(at.Node.Address, at.Queue);

    /// <param name="isAlive">Whether the record is known not to be of a deleted topic.</param>
    /// <returns>Null unless the record at that place of the log lies before its queue.</returns>
    private async Task<Hidden?> JudgeAsync(long position, bool isAlive)
    {
        var record = await _admin.Messages.GetAtAsync(_node.Address, position, token).ConfigureAwait(false);
        if (record is null || own.Find(record.Topic, record.QueueId) is null or { First: 0, End: > 0 }) return null;
        var queues = await _queries.QueuesAsync(_node.Address, record.Topic).ConfigureAwait(false);
        if (!queues.TryGetValue(record.QueueId, out var queue)) return null;

        var isMissing = queue.End == 0 && record.StoreTimestamp < _lastListedMs;
        var beginsLater = queue.First > 0 && await PositionAsync((_node, queue)).ConfigureAwait(false) > position;
        if (!isMissing && !beginsLater) return null;
        isAlive = isAlive || NodeQueues.HoldsOpenWork(record.Topic) || await OutlastsAsync(queues.Values, position).ConfigureAwait(false);

        var hasExpiredMeanwhile = await _admin.Messages.GetAtAsync(_node.Address, position, token).ConfigureAwait(false) is null;
        return hasExpiredMeanwhile ? null : new(record.Topic, position, MayBeDeleted: !isAlive);
    }

    /// <summary>Whether a topic wasn't deleted after a record of the log. Its queues would all begin at 0, behind that record.</summary>
    private async Task<bool> OutlastsAsync(IEnumerable<QueueRange> queues, long position)
    {
        foreach (var queue in queues)
        {
            if (queue.First > 0 || await PositionAsync((_node, queue)).ConfigureAwait(false) < position) return true;
        }

        return false;
    }

    private sealed record Hidden(string Topic, long Position, bool MayBeDeleted);
}

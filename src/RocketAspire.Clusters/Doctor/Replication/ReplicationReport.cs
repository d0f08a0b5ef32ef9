using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Checks;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>Whether the replicas of one group have what a failover needs. <c>doctor</c> and <c>verify</c> both report this.</summary>
internal sealed record ReplicationReport(ReplicaGroup Group, IReadOnlyList<ReplicationFault> Faults)
{
    public bool SawOffsetsCopied { get; init; }

    public IReadOnlyList<TopicConfig> Topics { get; init; } = [];

    public NodeAnswer<IReadOnlyList<OffsetKey>> OffsetsBeyondEnd { get; init; }

    /// <summary>For a gate: what is unknown or still catching up fails. Other checks report the nodes that don't answer.</summary>
    public IEnumerable<DoctorFinding> StrictFindings => Faults
        .Select(static fault => fault.IsRemark ? fault.Finding : fault.Finding with { Severity = DoctorSeverity.Fail })
        .OrOk(ReplicationFault.Check, Group.IsComplete ? Group.Copies.Count : 0,
            $"each copy of {Group.Name} has the log, offsets, topics and groups of {Group.Leader.Name}")
        .Concat(UnprovenCopies)
        .Concat(OffsetFindings);

    /// <summary>A leader that doesn't tell its offsets fails once, also when its replicas couldn't be compared for that reason.</summary>
    private IEnumerable<DoctorFinding> OffsetFindings => OffsetCheck.Judge(Group.Leader.Name, OffsetsBeyondEnd)
        .Where(finding => finding.Severity == DoctorSeverity.Fail || !HasFailed)
        .Select(static finding => finding with { Severity = DoctorSeverity.Fail });

    private bool HasFailed => Faults.Any(static fault => !fault.IsRemark);

    /// <summary>Equal offsets don't show that a release with this defect copies them, because <c>restart</c> writes them too.</summary>
    private IEnumerable<DoctorFinding> UnprovenCopies
    {
        get
        {
            var defect = ReleaseDefects.OffsetsNotCopied;
            if (HasFailed || SawOffsetsCopied || Group.IsRepaired) return [];
            if (Group.Copies.FirstOrDefault(copy => copy.Has(defect)) is not { } node) return [];
            var message = $"no offset reached the copies of {Group.Name} during the check; a defect of RocketMQ {node.Release}";
            return [DoctorFinding.Warn(ReplicationFault.Check, $"{message}: {defect.Symptom}", defect.WayOut)];
        }
    }

    /// <summary>Waits only while a replica lacks something: for its <see cref="CopyInterval"/>, and then for its queues.</summary>
    /// <param name="say">Receives the progress, on any thread.</param>
    public static async Task<ReplicationReport> OfAsync(
        ReplicaGroup group, RocketMQConnection connection, Action<string> say, CancellationToken token)
    {
        var report = await OfCopiesAsync(group, connection, say, token).ConfigureAwait(false);
        var ofAccounts = await new AccountCheck(connection, token).RunAsync(group).ConfigureAwait(false);
        var beyond = await NodeAnswer.OfAsync(OffsetCheck.BeyondEndAsync(connection, group.Leader.Address, token)).ConfigureAwait(false);
        return report with { Faults = [.. report.Faults, .. ofAccounts], OffsetsBeyondEnd = beyond };
    }

    private static async Task<ReplicationReport> OfCopiesAsync(
        ReplicaGroup group, RocketMQConnection connection, Action<string> say, CancellationToken token)
    {
        var ofLog = await new LogCheck(connection, token).RunAsync(group).ConfigureAwait(false);
        // A broken log is the cause of what else is missing, and its report must not wait.
        if (ofLog.Exists(static fault => fault.Finding.Severity == DoctorSeverity.Fail)) return new(group, ofLog);
        var tables = new TableCheck(group, connection, say, token);
        var ofTables = await tables.RunAsync().ConfigureAwait(false);
        // A replica tells its queues only when it has the topics, and they differ as long as it catches up.
        if (ofLog.Count == 0) ofLog = await new FullCopyCheck(connection, token).RunAsync(group).ConfigureAwait(false);
        return new(group, [.. ofLog, .. ofTables]) { SawOffsetsCopied = tables.SawOffsetsCopied, Topics = tables.Topics };
    }
}

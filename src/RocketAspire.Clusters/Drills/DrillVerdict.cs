using System.Globalization;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Drills;

/// <param name="Before">The group just before the stop.</param>
internal sealed record DrillVerdict(GroupLook Before, string StopVerb)
{
    public string Group => Before.Replicas.Name;

    public GroupPromise Promise => Before.Promise;

    public string Stopped => Before.Leader.Name;

    /// <summary>The node that acknowledged messages during the outage; null when none did.</summary>
    public string? Successor { get; init; }

    public int Acknowledged { get; init; }

    /// <summary>Acknowledged messages that the group doesn't deliver after the stopped node has returned.</summary>
    public int Lost { get; init; }

    /// <summary>Further copies of messages that the producer sent again, because it got no answer.</summary>
    public int Repeated { get; init; }

    /// <summary>Messages from before the stop that no node delivered during the outage.</summary>
    public int Unreadable { get; init; }

    /// <summary>The longest time between two acknowledgements around the stop.</summary>
    public TimeSpan Pause { get; init; }

    /// <summary>Where consumers would have got another offset than the stopped group's; null when each node had it.</summary>
    public string? LostOffset { get; init; }

    /// <summary>Whether another node has reported the group's offset during the outage.</summary>
    public bool HasAskedReplica { get; init; }

    /// <summary>Whether another node has delivered a message during the outage.</summary>
    public bool HasDelivered { get; init; }

    /// <summary>How the cluster is worse off than before, although the node is back; null when it isn't.</summary>
    public string? Damage { get; init; }

    public bool IsPassed => Failures.Count == 0;

    public string Conclusion => !IsPassed ? "failed: " + string.Join("; ", Failures)
        : "passed: no message and no offset was lost" + (Unreadable == 0 ? "" : $", but {Unreadable} messages were unreadable for a while");

    public string Headline => $"{StopVerb} {Stopped}, the {Promise.Role} of {Group}; "
        + (Successor is null ? "no other node took over" : $"{Successor} took over");

    public IEnumerable<string> Lines =>
    [
        Headline,
        Row("promise", Promise.Text),
        Row("acknowledged", $"{Acknowledged} messages"),
        Row("lost", $"{Lost}"),
        Row("repeated", $"{Repeated}"),
        Row("unreadable", $"{Unreadable} during the outage"),
        Row("writes paused", Pause.TotalSeconds.ToString("0.00", CultureInfo.InvariantCulture) + " s" + UntilReturn),
        Row("offset", OffsetText),
        .. ReleaseNote is { } note ? [Row("release", note)] : Array.Empty<string>(),
        .. NextStep is { } step ? [Row("next step", step)] : Array.Empty<string>(),
        Conclusion,
    ];

    /// <summary>The fields of the verdict in JSON.</summary>
    public IEnumerable<(string Name, object? Value)> Values =>
    [
        ("passed", IsPassed), ("group", Group), ("promise", Promise.Text), ("stopped", Stopped), ("successor", Successor),
        ("acknowledged", Acknowledged), ("lost", Lost), ("repeated", Repeated), ("unreadable", Unreadable),
        ("writesPausedMs", (long)Pause.TotalMilliseconds), ("offsetKept", LostOffset is null),
        ("offsetsRepair", Before.Leader.IsRepaired), ("releaseNote", ReleaseNote), ("nextStep", NextStep),
    ];

    /// <summary>The known defect of the release that explains the failure.</summary>
    private ReleaseDefect? Defect
    {
        get
        {
            var leader = Before.Leader;
            var lacksMessages = Lost > 0 || (HasDelivered && Unreadable > 0);
            var ofQueues = ReleaseDefects.QueuesLackMessages;
            if (lacksMessages && leader.Node.IsDLedger && leader.Has(ofQueues)) return ofQueues;
            var lacksOffset = LostOffset is not null && HasAskedReplica;
            // Without an election, no node was due to deliver.
            var lacksTopic = Promise.Delivers && !HasDelivered && (!Promise.Elects || Successor is not null);
            return lacksOffset || lacksTopic ? TableCheck.CauseOf(leader, leader, lacksOffset, lacksTopic) : null;
        }
    }

    private string? ReleaseNote => Defect?.Describe(Before.Leader.Release!.Value)
        ?? (Before.Leader.IsRepaired ? $"{Stopped} ran with the offsets repair for RocketMQ 5.5.0; {OffsetsRepairState.Advice}" : null);

    /// <summary>Null after a success, and when <see cref="ReleaseNote"/> has the remedy.</summary>
    private string? NextStep => IsPassed || Defect is not null ? null
        : Lost > 0 && Promise is { Elects: true, IsComplete: false } ? "change the setting that the promise names"
        : $"no known defect explains this; run rocketmq doctor, and read the logs of the nodes of {Group}";

    private string OffsetText => LostOffset is not null ? "lost: " + LostOffset
        : "the stopped consumer group kept it" + (HasAskedReplica ? "" : $" at {Stopped}; no other node answered during the outage");

    private string UntilReturn => Successor is null ? $", until {Stopped} was back" : "";

    private List<string> Failures
    {
        get
        {
            List<string> failures = [];
            if (Lost > 0) failures.Add($"{Group} lost {Lost} acknowledged messages");
            if (LostOffset is not null) failures.Add("a stopped consumer group lost its offset, so it would repeat or skip messages");
            if (Promise.Elects && Successor is null) failures.Add($"no other node of {Group} took over");
            else if (Promise.Delivers && !HasDelivered) failures.Add($"no node of {Group} delivered messages during the outage");
            else if (Promise.IsComplete && Unreadable > 0) failures.Add($"{Unreadable} acknowledged messages were unreadable");
            if (Damage is not null) failures.Add(Damage);
            return failures;
        }
    }

    private static string Row(string name, string value) => $"  {name,-13}  {value}";
}

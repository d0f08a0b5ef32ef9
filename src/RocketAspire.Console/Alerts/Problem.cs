using System.Text.Json.Serialization;

namespace RocketAspire.Console.Alerts;

[JsonConverter(typeof(JsonStringEnumConverter<ProblemKind>))]
public enum ProblemKind
{
    [JsonStringEnumMemberName("backlog")]
    Backlog,

    [JsonStringEnumMemberName("dead-letters")]
    DeadLetters,

    [JsonStringEnumMemberName("lost-node")]
    LostNode,

    [JsonStringEnumMemberName("disk")]
    Disk,
}

/// <param name="Name">The English name, which pages and notifications translate; empty when the value explains itself.</param>
/// <param name="Value">The value, which is the same in each language.</param>
public sealed record ProblemValue(string Name, string Value);

/// <summary>Something that is above a limit or doesn't answer.</summary>
/// <param name="Subject">The group, broker or name server. Together with kind and cluster, it identifies the problem.</param>
/// <param name="Text">What is wrong, in English, which pages and notifications translate.</param>
public sealed record Problem(ProblemKind Kind, string Subject, string Text, IReadOnlyList<ProblemValue> Values)
{
    /// <summary>The name and address that the Overview shows for the node with this problem; null for none.</summary>
    public IReadOnlyList<string>? Node { get; init; }

    /// <summary>The broker group of a lost broker, unless it is the subject.</summary>
    public string? Group { get; init; }

    /// <summary>For a problem of brokers. The subject of a lost broker without a name is its group with a number.</summary>
    internal string BrokerGroup => Group ?? Subject.Split(' ')[0];

    /// <summary>The name that mutes this problem, and as few others as possible.</summary>
    internal string MuteName => Kind == ProblemKind.Disk && Node is [var name, ..] ? name : Subject;

    /// <summary>Each name that mutes this problem.</summary>
    internal IEnumerable<string> Names => [Subject, BrokerGroup, .. Node ?? []];
}

public sealed class OpenProblem
{
    public required string Cluster { get; set; }

    public required Problem Problem { get; set; }

    public required DateTimeOffset Since { get; set; }

    /// <summary>Since when the problem is no longer seen; null while it is.</summary>
    public DateTimeOffset? GoneSince { get; set; }

    /// <summary>Whether its notification was handed over to the targets.</summary>
    public bool IsReported { get; set; }

    /// <summary>Whether a user has said that the node won't come back. Neither pages nor targets hear of the problem any more.</summary>
    public bool IsForgotten { get; set; }

    /// <summary>Whether the last poll told neither that the problem lasts nor that it is gone.</summary>
    internal bool IsUnknown { get; set; }

    /// <summary>Any other problem that is still seen needs a remedy or a mute.</summary>
    internal bool MayBeForgotten => Problem.Kind == ProblemKind.LostNode || IsUnknown;
}

/// <summary>The beginning or the end of a problem, as notifications tell it.</summary>
/// <param name="Until">When it ended; null for a beginning.</param>
public sealed record ProblemReport(string Cluster, Problem Problem, DateTimeOffset Since, DateTimeOffset? Until);

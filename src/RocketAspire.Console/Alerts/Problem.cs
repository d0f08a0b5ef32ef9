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

/// <summary>A measured value of a problem.</summary>
/// <param name="Name">The English name, which pages and notifications translate; empty when the value explains itself.</param>
/// <param name="Value">The value, which is the same in each language.</param>
public sealed record ProblemValue(string Name, string Value);

/// <summary>Something that is above a limit or doesn't answer.</summary>
/// <param name="Subject">The group, broker or name server. Together with kind and cluster, it identifies the problem.</param>
/// <param name="Text">What is wrong, in English, which pages and notifications translate.</param>
public sealed record Problem(ProblemKind Kind, string Subject, string Text, IReadOnlyList<ProblemValue> Values)
{
    /// <summary>The subject without the number that a lost slave has behind the name of its group.</summary>
    internal string Name => Subject.Split(' ')[0];
}

/// <summary>A problem that has been seen and has not ended. The state file contains it.</summary>
public sealed class OpenProblem
{
    public required string Cluster { get; set; }

    /// <summary>The problem as last seen.</summary>
    public required Problem Problem { get; set; }

    public required DateTimeOffset Since { get; set; }

    /// <summary>Since when the problem is no longer seen; null while it is.</summary>
    public DateTimeOffset? GoneSince { get; set; }

    /// <summary>Whether its notification was handed over to the targets.</summary>
    public bool IsReported { get; set; }
}

/// <summary>The beginning or the end of a problem, as notifications tell it.</summary>
/// <param name="Cluster">The name of the cluster in this console.</param>
/// <param name="Problem">The problem as last seen.</param>
/// <param name="Since">When it began.</param>
/// <param name="Until">When it ended; null for a beginning.</param>
public sealed record ProblemReport(string Cluster, Problem Problem, DateTimeOffset Since, DateTimeOffset? Until);

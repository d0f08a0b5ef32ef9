using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

/// <summary>What a change would do to the cluster as it was just read. It has passed all checks, and nothing is written yet.</summary>
public sealed record Proposal
{
    internal Proposal(Func<Task<string?>> apply) => ApplyAsync = apply;

    internal Proposal(PlannedChange change) => ApplyAsync = async () =>
    {
        await change.ApplyAsync().ConfigureAwait(false);
        return null;
    };

    /// <summary>The old value for the audit log.</summary>
    public string? Before { get; init; }

    /// <summary>The new value for the audit log.</summary>
    public string? After { get; init; }

    /// <summary>The effect, in sentences of the user's language.</summary>
    public IReadOnlyList<string> Lines { get; init; } = [];

    /// <summary>What the user must have seen before the change is made, including the notes of its operation.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The effect on each queue, for a change that has one.</summary>
    public IReadOnlyList<OffsetMove>? Moves { get; init; }

    /// <summary>The name that the user types to confirm; null when a click is enough.</summary>
    public string? NameToType { get; init; }

    /// <summary>The state on which the effect depends. A confirmation doesn't hold for another one.</summary>
    internal string Basis { get; init; } = "";

    /// <summary>The number of messages that consumers lose. A confirmation holds for this number and for smaller ones.</summary>
    internal long Stake { get; init; }

    /// <summary>The change runs as a job, which records itself in the audit log when it ends.</summary>
    internal bool StartsJob { get; init; }

    /// <summary>Writes, and reads back. Returns the new value for the audit log when only the result tells it.</summary>
    internal Func<Task<string?>> ApplyAsync { get; }

    /// <param name="shown">What the user has confirmed; null when the user has only filled in a form.</param>
    internal bool IsCoveredBy(Proposal? shown)
    {
        if (shown is null) return Warnings.Count == 0 && NameToType is null;
        var hasNewWarning = Warnings.Except(shown.Warnings).Any();
        return !hasNewWarning && Basis == shown.Basis && Stake <= shown.Stake;
    }
}

namespace RocketAspire.Hosting;

/// <summary>What a successful <see cref="RocketMQClusterHandle.AssertSurvivesFailoverAsync"/> has tested.</summary>
public sealed class RocketMQFailoverReport
{
    internal RocketMQFailoverReport()
    {
    }

    /// <summary>The rounds that ran.</summary>
    public FailoverRounds Rounds { get; internal init; }

    /// <summary>The number of orders that the services accepted. Each has exactly one effect.</summary>
    public int Accepted { get; internal init; }

    /// <summary>The number of orders that the services didn't accept. Each has at most one effect.</summary>
    public int NotAccepted { get; internal init; }

    /// <summary>The topics and groups that the orders passed with their services, followed by one line for each fault.</summary>
    public IReadOnlyList<string> Covered { get; internal init; } = [];

    /// <summary>One sentence for each round or check that didn't apply, and for each observation that didn't fail the test.</summary>
    public IReadOnlyList<string> Notes { get; internal init; } = [];

    /// <summary>Returns the numbers of orders, what the call has covered, its notes, and what only a chaos test finds.</summary>
    public override string ToString()
    {
        const string Rest =
            "Only a chaos test (RocketMQChaos) finds a crash between two statements, reordered messages, or racing instances.";
        var rounds = Rounds == FailoverRounds.All ? "all rounds" : Rounds.ToString();
        var result = $"The services passed {rounds}: {Accepted} orders accepted, {NotAccepted} not accepted.";
        return string.Join(Environment.NewLine, [result, .. Covered, .. Notes, Rest]);
    }
}

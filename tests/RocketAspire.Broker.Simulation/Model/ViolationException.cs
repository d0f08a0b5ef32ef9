namespace RocketAspire.Broker.Simulation.Model;

internal enum Rule
{
    /// <summary>An acknowledged message reaches each group.</summary>
    NothingLost,

    /// <summary>A message comes again only with a cause.</summary>
    NothingTwice,

    /// <summary>No message comes that was refused, rolled back, recalled, deleted, sent elsewhere, changed or not yet due.</summary>
    NothingWrong,

    /// <summary>A queue gives each offset out once.</summary>
    OffsetsRise,

    /// <summary>A healthy broker hands out a message that nothing blocks.</summary>
    NothingWithheld,

    /// <summary>A healthy broker accepts what is within its limits, and no broker accepts what is beyond them.</summary>
    LimitsHold,

    /// <summary>A restarted broker or a new leader has the state that the running broker had made durable.</summary>
    StateIsRebuilt,

    /// <summary>The log names a message that damage destroyed.</summary>
    DamageIsNamed,

    /// <summary>Nodes start, answer and stop, and serve again by themselves when the faults end.</summary>
    Recovers,
}

internal sealed class ViolationException(Rule rule, string message) : Exception(message)
{
    public Rule Rule => rule;
}

namespace RocketAspire.Operations.Lag;

/// <summary>The state of a consumer group. The most urgent one comes first.</summary>
public enum LagState
{
    /// <summary>A client doesn't finish a message.</summary>
    Stuck,

    /// <summary>Messages wait, and nothing consumes them.</summary>
    Stopped,

    /// <summary>Handlers fail, or messages have become dead letters.</summary>
    Failing,

    /// <summary>The group misses messages, because its clients disagree, its offset is wrong or brokers have deleted them.</summary>
    Losing,

    /// <summary>Messages arrive faster than the group consumes them.</summary>
    Slow,

    /// <summary>The group is declared as ordered, and a client doesn't consume in order.</summary>
    Unordered,

    /// <summary>A figure that would decide is missing.</summary>
    Unclear,

    CatchingUp,

    Healthy,

    /// <summary>No client is connected, and no message waits.</summary>
    Idle,
}

/// <summary>The state of a consumer group with its reason.</summary>
/// <param name="Text">The reason in English, which pages translate.</param>
/// <param name="Subject">The names and figures that follow the text.</param>
/// <param name="Advice">What the user can do, in English.</param>
public sealed record LagFinding(LagState State, string Text, string Subject = "", string? Advice = null)
{
    public bool IsTrouble => State < LagState.Unclear;
}

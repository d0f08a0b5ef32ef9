namespace RocketAspire.Hosting;

/// <summary>Where to look for the cause of a <see cref="RocketMQFailoverException"/>.</summary>
public enum FailoverCause
{
    /// <summary>A service loses, doubles or refuses orders, or doesn't finish its messages.</summary>
    Service,

    /// <summary>The test's callbacks don't work, or the application fails even without a fault.</summary>
    Callbacks,

    /// <summary>The missing orders are dead letters: their handler has used up its retries.</summary>
    DeadLetters,

    /// <summary>A master acknowledged messages that no slave had, so no service could have kept them.</summary>
    Topology,
}

/// <summary>
/// An application failed a round of <see cref="RocketMQClusterHandle.AssertSurvivesFailoverAsync"/>. The message describes the round, the
/// orders, the hop at which one of them vanished or doubled, the usual remedy and the services' last errors. The inner exception is the
/// last one of a callback that kept failing.
/// </summary>
public sealed class RocketMQFailoverException : Exception
{
    internal RocketMQFailoverException(string message, Exception? innerException) : base(message, innerException)
    {
    }

    /// <summary>The round that failed. Later rounds didn't run.</summary>
    public FailoverRounds Round { get; internal init; }

    /// <summary>Where to look for the cause.</summary>
    public FailoverCause Cause { get; internal init; }

    /// <summary>The ids of the accepted orders without an effect.</summary>
    public IReadOnlyList<object> LostOrders { get; internal init; } = [];

    /// <summary>The ids of the orders with more than one effect.</summary>
    public IReadOnlyList<object> DoubledOrders { get; internal init; } = [];

    /// <summary><see cref="LostOrders"/> as numbers. It is empty if the ids have another type.</summary>
    public IReadOnlyList<int> LostIds => [.. LostOrders.OfType<int>()];

    /// <summary><see cref="DoubledOrders"/> as numbers. It is empty if the ids have another type.</summary>
    public IReadOnlyList<int> DoubledIds => [.. DoubledOrders.OfType<int>()];
}

namespace RocketAspire.Protocol.Bodies;

/// <summary>
/// Keys with which a broker declares a behaviour in the answer to GET_BROKER_RUNTIME_INFO (28). Apache's brokers declare none. A request
/// can't test these behaviours without changing something.
/// </summary>
/// <remarks>
/// Operations ask for these instead of a release, because the engine can behave like a release that lacks them. A broker of 4.9 that is
/// asked to reset one queue moves all of them.
/// </remarks>
internal static class BrokerCapabilities
{
    /// <summary>A reset moves one queue to an offset, also without <c>useServerSideResetOffset</c>.</summary>
    public const string ResetsSingleQueues = "resetsSingleQueues";

    /// <summary><c>putMessageDistributeTime</c> counts since the broker's start. Apache's brokers count the last whole minute.</summary>
    public const string CountsPutTimesSinceStart = "countsPutTimesSinceStart";
}

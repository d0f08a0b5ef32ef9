namespace RocketAspire.Protocol.Bodies;

/// <summary>
/// What our brokers tell of their own troubles, in the answer to GET_BROKER_RUNTIME_INFO (28). A broker that is well has none of these
/// keys,
/// and Apache's never have.
/// </summary>
internal static class BrokerTroubles
{
    /// <summary>Why the broker's disk keeps it from storing messages.</summary>
    public const string Store = "storeProblem";

    /// <summary>Before a consumer group's name: how its members contradict each other.</summary>
    public const string GroupPrefix = "groupProblem_";

    /// <summary>Consumer groups whose members contradict each other, by name.</summary>
    public static IEnumerable<KeyValuePair<string, string>> GroupsOf(IReadOnlyDictionary<string, string> runtime) =>
        from pair in runtime
        where pair.Key.StartsWith(GroupPrefix, StringComparison.Ordinal)
        select KeyValuePair.Create(pair.Key[GroupPrefix.Length..], pair.Value);
}

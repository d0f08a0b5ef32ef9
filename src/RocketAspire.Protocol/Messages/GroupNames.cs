namespace RocketAspire.Protocol.Messages;

internal static class GroupNames
{
    /// <summary>
    /// The group of tools. Each broker has it from its start on; another one would stay behind, or be refused without auto-creation.
    /// </summary>
    public const string Tools = "TOOLS_CONSUMER";

    /// <summary>Whether RocketMQ itself uses the group: its brokers, its proxies or its tools.</summary>
    public static bool IsSystem(string group) =>
        group.StartsWith("CID_ONSAPI_", StringComparison.Ordinal)
        || group.StartsWith("CID_ONS-HTTP", StringComparison.Ordinal)
        || group.StartsWith("CID_RMQ_SYS_", StringComparison.Ordinal)
        || group is Tools or "FILTERSRV_CONSUMER" or "SELF_TEST_C_GROUP" or "CID_SYS_RMQ_TRANS" or "CID_" + TopicNames.OfProxies;
}

namespace RocketAspire.Protocol.Headers;

/// <summary>Header of UPDATE_AND_CREATE_ACL_CONFIG (50).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/header/CreateAccessConfigRequestHeader.java
/// </remarks>
[Header]
internal sealed partial record CreateAccessConfigRequestHeader
{
    public required string AccessKey { get; init; }

    public string? SecretKey { get; init; }

    public string? WhiteRemoteAddress { get; init; }

    public bool Admin { get; init; }

    public string? DefaultTopicPerm { get; init; }

    public string? DefaultGroupPerm { get; init; }

    /// <summary><c>topicA=DENY,topicB=PUB|SUB</c>.</summary>
    public string? TopicPerms { get; init; }

    public string? GroupPerms { get; init; }

    /// <summary>A request that gives the account exactly these rights.</summary>
    public static CreateAccessConfigRequestHeader Of(AclAccountInfo account, string? secretKey) => new()
    {
        AccessKey = account.AccessKey,
        SecretKey = secretKey,
        Admin = account.Admin,
        WhiteRemoteAddress = account.WhiteRemoteAddress ?? "",
        DefaultTopicPerm = account.DefaultTopicPerm ?? "DENY",
        DefaultGroupPerm = account.DefaultGroupPerm ?? "DENY",
        TopicPerms = ListOf(account.TopicPerms),
        GroupPerms = ListOf(account.GroupPerms),
    };

    /// <summary>Writes permissions. Apache's brokers refuse an empty text, and read a comma as no entry.</summary>
    public static string ListOf(IReadOnlyCollection<string> permissions) => permissions.Count == 0 ? "," : string.Join(',', permissions);
}

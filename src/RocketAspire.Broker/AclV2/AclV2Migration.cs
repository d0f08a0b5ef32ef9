using RocketAspire.Broker.AclV1;

namespace RocketAspire.Broker.AclV2;

/// <summary>Converts an account of ACL 1.0 into a user with policies. ACL 2.0 has no equivalent of white addresses.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/auth/src/main/java/org/apache/rocketmq/auth/migration/AuthMigrator.java
/// </remarks>
internal static class AclV2Migration
{
    /// <exception cref="AclV2Exception">It can't be one.</exception>
    public static AclV2Metadata Take(AclV2Metadata metadata, AclV1Account account)
    {
        var after = metadata.Create(
            AclV2User.From(new(account.AccessKey, account.SecretKey, account.Admin ? UserInfo.Super : UserInfo.Normal))
        );
        List<PolicyEntryInfo> custom =
        [
            .. account.Topics.Select(static pair => Entry($"Topic:{pair.Key}", pair.Value)),
            .. account.Groups.Select(static pair => Entry(AclV2Resource.Group(pair.Key).ToString(), pair.Value)),
        ];
        var policies = new List<PolicyInfo>
        {
            new(AclInfo.Default, [Entry("Topic:*", account.DefaultTopic), Entry("Group:*", account.DefaultGroup)]),
        };
        if (custom.Count > 0) policies.Insert(0, new(AclInfo.Custom, custom));
        return after.PutPolicies(account.AccessKey, policies);
    }

    private static PolicyEntryInfo Entry(string resource, AclV1Permission permission)
    {
        if (permission.HasFlag(AclV1Permission.Deny)) return new(resource, ["All"], [], AclInfo.Deny);
        var actions = new List<string>(2);
        if (permission.HasFlag(AclV1Permission.Pub)) actions.Add("Pub");
        if (permission.HasFlag(AclV1Permission.Sub)) actions.Add("Sub");
        return new(resource, actions, [], AclInfo.Allow);
    }
}

using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;

namespace RocketAspire.Console.Cluster;

/// <summary>Describes accounts, users and settings for the audit log, without their passwords.</summary>
internal static class AuditText
{
    public static string Describe(CreateAccessConfigRequestHeader account) =>
        Describe(
            account.Admin,
            account.DefaultTopicPerm,
            account.TopicPerms,
            account.DefaultGroupPerm,
            account.GroupPerms,
            account.WhiteRemoteAddress
        ) + (string.IsNullOrEmpty(account.SecretKey) ? "" : ", with a secret key");

    public static string Describe(AclAccountInfo account) =>
        Describe(
            account.Admin,
            account.DefaultTopicPerm,
            string.Join(',', account.TopicPerms),
            account.DefaultGroupPerm,
            string.Join(',', account.GroupPerms),
            account.WhiteRemoteAddress
        );

    public static string Describe(UserRow user) => Describe(user.IsSuper, user.IsDisabled, user.Custom, user.Default);

    public static string Describe(UserEdit edit) =>
        Describe(
            UserInfo.Super.Equals(edit.User.UserType, StringComparison.OrdinalIgnoreCase),
            UserInfo.Disable.Equals(edit.User.UserStatus, StringComparison.OrdinalIgnoreCase),
            edit.Custom,
            edit.Default
        ) + (string.IsNullOrEmpty(edit.User.Password) ? "" : ", with a new password");

    public static string Describe(IEnumerable<KeyValuePair<string, string>> settings) =>
        string.Join(", ", settings.Select(static pair => $"{pair.Key}={SecretSettings.Mask(pair.Key, pair.Value)}"));

    private static string Describe(
        bool isAdmin,
        string? topics,
        string? topicPerms,
        string? groups,
        string? groupPerms,
        string? addresses
    ) =>
        $"{(isAdmin ? "admin" : "user")}, topics {topics ?? "DENY"} {topicPerms}, groups {groups ?? "DENY"} {groupPerms}{(string.IsNullOrEmpty(addresses) ? "" : $", without a signature from {addresses}")}";

    private static string Describe(
        bool isSuper,
        bool isDisabled,
        IEnumerable<PolicyEntryInfo> custom,
        IEnumerable<PolicyEntryInfo> standard
    ) =>
        $"{(isSuper ? "super" : "normal")}{(isDisabled ? ", disabled" : "")}, policies {string.Join(' ', custom.Select(PolicyLine.Text))}, default {string.Join(' ', standard.Select(PolicyLine.Text))}";
}

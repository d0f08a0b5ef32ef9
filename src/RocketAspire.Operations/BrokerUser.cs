using RocketAspire.Client;

namespace RocketAspire.Operations;

/// <summary>A user of ACL 2.0 as one broker stores it.</summary>
/// <param name="Default">The policies that apply when no custom policy matches.</param>
internal sealed record BrokerUser(UserInfo Info, IReadOnlyList<PolicyEntryInfo> Custom, IReadOnlyList<PolicyEntryInfo> Default)
{
    public bool IsSuper => Is(Info.UserType, UserInfo.Super);

    public bool IsDisabled => Is(Info.UserStatus, UserInfo.Disable);

    /// <returns>Null when the broker hides it.</returns>
    public static string? SecretOf(UserInfo user) => string.IsNullOrEmpty(user.Password?.Trim('*')) ? null : user.Password;

    public static async Task<IReadOnlyList<BrokerUser>> ListAsync(OperationContext call, string broker)
    {
        var users = await call.Admin.Users.ListAsync(broker, cancellationToken: call.Token).ConfigureAwait(false);
        var acls = await call.Admin.Users.ListPoliciesAsync(broker, cancellationToken: call.Token).ConfigureAwait(false);
        return [.. users.Select(user => new BrokerUser(user, Entries(user, AclInfo.Custom), Entries(user, AclInfo.Default)))];

        List<PolicyEntryInfo> Entries(UserInfo user, string type) =>
            [.. acls.Where(acl => acl.Subject == AclInfo.UserPrefix + user.Username).SelectMany(static acl => acl.Policies)
                .Where(policy => Is(policy.PolicyType ?? AclInfo.Custom, type)).SelectMany(static policy => policy.Entries)];
    }

    private static bool Is(string? text, string value) => value.Equals(text, StringComparison.OrdinalIgnoreCase);
}

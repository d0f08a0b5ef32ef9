using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Clusters.Access;

/// <summary>Gives one broker the users and policies of the plan (ACL 2.0). Each broker stores its own, also a slave or follower.</summary>
internal sealed class UserSync(ClusterAccess access, RocketMQConnection connection, string address)
{
    private readonly UserAdmin _users = new RocketMQAdmin(connection).Users;

    public async Task ApplyAsync(CancellationToken cancellationToken)
    {
        var existing = await _users.ListAsync(address, cancellationToken: cancellationToken).ConfigureAwait(false);
        foreach (var account in access.Accounts)
        {
            var isNew = !existing.Any(user => user.Username == account.Name);
            await DemandAsync(
                isNew ? RequestCode.AuthCreateUser : RequestCode.AuthUpdateUser, new() { { "username", account.Name } },
                account.User.Encode(), cancellationToken).ConfigureAwait(false);
            if (!account.IsAdministrator) await ApplyPoliciesAsync(account, isNew, cancellationToken).ConfigureAwait(false);
        }

        foreach (var name in existing.Select(static user => user.Username!).Where(access.IsLeftOver))
            await DemandAsync(RequestCode.AuthDeleteUser, new() { { "username", name } }, null, cancellationToken).ConfigureAwait(false);
    }

    private async Task ApplyPoliciesAsync(DeclaredAccount account, bool isNew, CancellationToken cancellationToken)
    {
        var (subject, wanted) = (AclInfo.UserPrefix + account.Name, account.Policies);
        var before = isNew ? null : await _users.GetPoliciesAsync(address, account.Name, cancellationToken).ConfigureAwait(false);
        var body = new AclInfo(subject, [new(AclInfo.Custom, wanted)]).Encode();
        await DemandAsync(RequestCode.AuthUpdateAcl, new() { { "subject", subject } }, body, cancellationToken).ConfigureAwait(false);
        foreach (var policy in before?.Policies ?? [])
        {
            foreach (var resource in policy.Entries.Select(static one => one.Resource).Except(wanted.Select(static one => one.Resource)))
            {
                ExtFields fields = new() { { "subject", subject }, { "resource", resource }, { "policyType", policy.PolicyType } };
                await DemandAsync(RequestCode.AuthDeleteAcl, fields, null, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task DemandAsync(int code, ExtFields fields, byte[]? body, CancellationToken cancellationToken) =>
        await connection.DemandAsync(address, RemotingCommand.CreateRequest(code, fields, body), cancellationToken).ConfigureAwait(false);
}

using Microsoft.Extensions.Logging;
using RocketAspire.Broker.AclV2;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;

namespace RocketAspire.Testing;

/// <summary>ACL 2.0: users and policies that brokers keep themselves.</summary>
internal sealed class TestAccounts(IReadOnlyList<RocketMQTestAccount> accounts) : AccessControl
{
    private const string Send = "Pub";
    private const string Consume = "Sub";

    public override BrokerOptions Apply(BrokerOptions options) =>
        options with { Auth = new AuthOptions { Authentication = true, Authorization = true, FirstUsers = [Own] }, Credentials = Own };

    public override CallCheck OpenCallCheck(RocketMQAdmin admin, TimeProvider time, ILoggerFactory loggerFactory) =>
        new(new AclV2RemoteUsers(name => admin.Users.FindAsync(name), authentication: true, authorization: true, time).RefuseAsync);

    public override async Task CompleteAsync(RocketMQAdmin admin, CancellationToken cancellationToken)
    {
        foreach (var account in accounts)
        {
            // Brokers in a folder that is kept know the users of the last time.
            var user = new UserInfo(account.AccessKey, account.SecretKey, UserInfo.Normal, UserInfo.Enable);
            var isKnown = await admin.Users.FindAsync(account.AccessKey, cancellationToken).ConfigureAwait(false) is not null;
            var put = isKnown ? admin.Users.UpdateAsync(user, cancellationToken) : admin.Users.CreateAsync(user, cancellationToken);
            await put.ConfigureAwait(false);
            var policies = new AclInfo(AclInfo.UserPrefix + account.AccessKey, [new PolicyInfo(AclInfo.Custom, [.. Entries(account)])]);
            await admin.Users.PutPoliciesAsync(policies, cancellationToken).ConfigureAwait(false);
        }
    }

    private static IEnumerable<PolicyEntryInfo> Entries(RocketMQTestAccount account)
    {
        foreach (var topic in account.SendsTo.Union(account.Consumes, StringComparer.Ordinal))
        {
            // The most exact policy decides alone, so that each has to say all.
            var actions = new List<string>();
            if (account.SendsTo.Contains(topic) || account.SendsTo.Contains("*")) actions.Add(Send);
            if (account.Consumes.Contains(topic) || account.Consumes.Contains("*")) actions.Add(Consume);
            yield return new PolicyEntryInfo($"Topic:{topic}", actions, [], AclInfo.Allow);
        }

        foreach (var group in account.Groups) yield return new PolicyEntryInfo($"Group:{group}", [Consume], [], AclInfo.Allow);
    }
}

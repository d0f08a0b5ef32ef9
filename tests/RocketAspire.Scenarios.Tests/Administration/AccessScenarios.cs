using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Administration;

/// <summary>The accounts of ACL 1.0 and the users of ACL 2.0.</summary>
internal static class AccessScenarios
{
    [Scenario(DirectOnly = true)]
    public static Task<string> Users_are_listed_without_authenticationEnabled(Scenario scenario) =>
        OrRefusalAsync(async () => $"{(await scenario.Admin.Users.ListAsync(scenario.Broker, null, scenario.Ct)).Count} users");

    [Scenario(DirectOnly = true, EngineDefault = "refused: 1")]
    public static Task<string> Accounts_are_listed_without_aclEnable(Scenario scenario) =>
        OrRefusalAsync(async () => await scenario.Admin.Acl.GetAsync(scenario.Broker, scenario.Ct) is null ? "not supported" : "listed");

    [Scenario(Setup.Switched, DirectOnly = true)]
    public static Task<string> A_user_and_its_policies_are_created_changed_and_deleted(Scenario scenario) => OrRefusalAsync(async () =>
    {
        var (users, name) = (scenario.Admin.Users, Scenario.NewName());
        await users.CreateAsync(new(name, "first secret", UserInfo.Normal), scenario.Ct);
        await users.UpdateAsync(new(name, "second secret"), scenario.Ct);
        var user = await users.GetAsync(scenario.Broker, name, scenario.Ct);
        Assert.Equal(new UserInfo(name, "second secret", UserInfo.Normal, UserInfo.Enable), user);
        Assert.Equal(name, Assert.Single(await users.ListAsync(scenario.Broker, name, scenario.Ct)).Username);

        PolicyEntryInfo[] entries = [new("Topic:a*", ["Pub"], [], AclInfo.Allow), new("Topic:b", ["Sub"], [], AclInfo.Deny)];
        await users.PutPoliciesAsync(new(AclInfo.UserPrefix + name, [new(AclInfo.Custom, entries)]), scenario.Ct);
        Assert.Equal(["Topic:a*", "Topic:b"], Resources(await users.GetPoliciesAsync(scenario.Broker, name, scenario.Ct)));
        await users.DeletePoliciesAsync(name, "Topic:b", null, scenario.Ct);
        Assert.Equal(["Topic:a*"], Resources(Assert.Single(await users.ListPoliciesAsync(scenario.Broker, name, null, scenario.Ct))));
        Assert.Equal(["Topic:a*"], Resources((await users.FindAsync(name, scenario.Ct))?.Policies));

        await users.DeleteAsync(name, scenario.Ct);
        Assert.Null(await users.FindAsync(name, scenario.Ct));
        return "yes";

        static IEnumerable<string?> Resources(AclInfo? acl) =>
            acl!.Policies.SelectMany(static policy => policy.Entries).Select(static entry => entry.Resource).Order(StringComparer.Ordinal);
    });

    [Scenario(Setup.Switched, DirectOnly = true, Alone = true, EngineDefault = "refused: 209")]
    public static Task<string> An_account_and_the_white_addresses_are_changed(Scenario scenario) => OrRefusalAsync(async () =>
    {
        var (acl, account) = (scenario.Admin.Acl, new AclCredentials(Scenario.NewName(), Scenario.NewName()));
        await acl.CreateOrUpdateAccountAsync(new(account.AccessKey), account.SecretKey, scenario.Ct);
        await scenario.UntilAsync("the new account", () => IsAcceptedAsync(scenario, account));
        await acl.DeleteAccountAsync(account.AccessKey, scenario.Ct);
        await scenario.UntilAsync("the account's end", async () => !await IsAcceptedAsync(scenario, account));
        await acl.SetWhiteAddressesAsync(["127.0.0.1"], scenario.Ct);
        await scenario.UntilAsync("the white address", () => IsAcceptedAsync(scenario, null));
        return "yes";
    });

    /// <summary>Whether a broker with ACL 1.0 answers this account.</summary>
    public static async Task<bool> IsAcceptedAsync(Scenario scenario, AclCredentials? account)
    {
        await using var connection = new RocketMQConnection(scenario.Cluster.Options with { Credentials = account });
        var answer = await scenario.AskAsync(RequestCode.GetBrokerRuntimeInfo, client: connection);
        return answer.Code == ResponseCode.Success;
    }
}

using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations;

/// <summary>Plans changes of accounts (ACL 1.0) and of users (ACL 2.0). Each change goes to all brokers.</summary>
internal static class AccountOps
{
    /// <summary>Returns the version of access control that a broker's settings turn on: 1, 2, or 0 for none.</summary>
    public static async Task<int> AclVersionAsync(OperationContext call, string broker)
    {
        var settings = await call.Admin.Brokers.GetConfigAsync(broker, call.Token).ConfigureAwait(false);
        return IsOn("authenticationEnabled") || IsOn("authorizationEnabled") ? 2 : IsOn("aclEnable") ? 1 : 0;

        bool IsOn(string key) => settings.GetValueOrDefault(key) == "true";
    }

    /// <summary>Each node stores its own accounts. A node that fails is only a gap here, so that a change reaches the others.</summary>
    public static async Task<IReadOnlyList<T>> FromNodesAsync<T>(OperationContext call, Func<string, Task<T>> read)
    {
        var view = await call.Admin.Calls.AllNodesAsync(call.Token).ConfigureAwait(false);
        call.Admin.Calls.Report(view.Gaps);
        var lenient = call.Admin.WithAllGaps((node, reason) => call.Admin.Calls.Report([ClusterGap.OfNode(node, reason)])).Calls;
        return await lenient.FromEachNodeAsync(view.Nodes, node => read(node.Address)).ConfigureAwait(false);
    }

    /// <param name="edit">Receives the account as it is; null for a new one, and when the brokers list no accounts.</param>
    /// <param name="mayReplace">
    /// Whether the change may go on when the brokers list no accounts. It can then replace settings that it could not read.
    /// </param>
    public static async Task<PlannedChange> SaveAccountAsync(
        OperationContext call, string name, bool isNew, Func<AclAccountInfo?, CreateAccessConfigRequestHeader> edit, bool mayReplace = true)
    {
        var lists = await FromNodesAsync(call, broker => call.Admin.Acl.GetAsync(broker, call.Token)).ConfigureAwait(false);
        var copies = lists.SelectMany(static list => list?.Accounts ?? []).Where(one => one.AccessKey == name).ToList();
        var before = copies.FirstOrDefault();
        var account = edit(before);
        AccountRules.Check(account);
        // The first copy may be that of a node that has missed a revocation.
        if (copies.DistinctBy(AccountRules.RightsOf).Count() > 1) call.NoteThat(Notes.AccountDiffers, name, AccountRules.RightsOf(account));
        var exists = before is not null ? true : lists.Contains(null) ? await ExistsAsync(call, name).ConfigureAwait(false) : false;
        // Brokers would overwrite an existing account, and create a missing one.
        if (isNew && exists == true) throw new OperationException(Refusals.AccountExists, name);
        if (!isNew && exists == false) throw await MissingAsync(call, Refusals.NoAccount, name).ConfigureAwait(false);
        if (before is null && exists != false && !mayReplace)
            throw new OperationException(Refusals.HiddenAccount, (await call.ViewAsync().ConfigureAwait(false)).Nodes[0].BrokerName, name);

        return OnAllNodes(call, name, () => call.Admin.Acl.CreateOrUpdateAccountAsync(account, call.Token), async node =>
        {
            if (await call.Admin.Acl.GetAsync(node, call.Token).ConfigureAwait(false) is { } list)
            {
                return list.Accounts.FirstOrDefault(one => one.AccessKey == name) is { } shown
                    ? ReadBack.FirstDifference(
                        node, ("admin", account.Admin, shown.Admin), Same("topicPerms", account.TopicPerms, shown.TopicPerms),
                        Same("groupPerms", account.GroupPerms, shown.GroupPerms))
                    : new(Refusals.NotThere, node, name);
            }

            return account.SecretKey is not { Length: > 0 } secret
                || await SignIn.TryAsync(call, node, name, secret).ConfigureAwait(false) == SignInAnswer.Accepted
                ? null
                : new(Refusals.NotThere, node, name);
        });

        // A request without a list leaves the list as it is.
        static (string, object?, object?) Same(string key, string? wanted, IEnumerable<string> shown) =>
            string.IsNullOrEmpty(wanted) ? (key, null, null) : (key, Sorted(AccountRules.PermissionsIn(wanted)), Sorted(shown));
    }

    public static async Task<PlannedChange> DeleteAccountAsync(OperationContext call, string name)
    {
        var nodes = await FromNodesAsync(call, async node => (node, Has: await HasAsync(node).ConfigureAwait(false))).ConfigureAwait(false);
        if (nodes.All(static one => one.Has == false)) throw await MissingAsync(call, Refusals.NoAccount, name).ConfigureAwait(false);
        // Brokers refuse the reading of the result when they have just deleted the account that asks.
        return OnAllNodes(call, name, DeleteAsync, async node =>
            await (IsOwn(call, name) ? KnowsAsync(call, node, name) : HasAsync(node)).ConfigureAwait(false) == true
                ? new(Refusals.StillThere, node, name)
                : null, readsAsOther: true);

        // Brokers refuse to delete an account that they lack, as they do when a user repeats a deletion that missed a node.
        Task DeleteAsync() => call.Admin.Calls.OnAllNodesAsync(
            $"account {name} was not deleted on all brokers",
            node => nodes.Contains((node, false))
                ? Task.CompletedTask
                : call.Admin.Calls.DemandAsync(node, RequestCode.DeleteAclConfig, new() { { "accessKey", name } }, call.Token),
            call.Token);

        async Task<bool?> HasAsync(string node) => await call.Admin.Acl.GetAsync(node, call.Token).ConfigureAwait(false) is { } list
            ? list.Accounts.Any(one => one.AccessKey == name)
            : await KnowsAsync(call, node, name).ConfigureAwait(false);
    }

    public static async Task<PlannedChange> SaveUserAsync(OperationContext call, UserInfo user, bool isNew)
    {
        var name = user.Username!;
        var nodes = await HoldersAsync(call, name).ConfigureAwait(false);
        var exists = nodes.Any(static one => one.HasUser);
        var lacking = nodes.Where(one => exists && !one.HasUser).Select(static one => one.Node).ToList();
        if (!isNew && !exists) throw await MissingAsync(call, Refusals.NoAccount, name).ConfigureAwait(false);
        if (isNew && exists && lacking.Count == 0) throw new OperationException(Refusals.AccountExists, name);
        // A change that may close a leaked account reaches the other nodes, and then fails for those that lack it.
        if (!isNew && !AccountRules.TakesAccessAway(user) && lacking is [var first, ..])
            throw new OperationException(Refusals.AccountNotOnNode, name, first);
        if (isNew && lacking.Count > 0) call.NoteThat(Notes.NewOnSomeNodes, name, string.Join(", ", lacking));
        return OnAllNodes(call, name,
            () => call.Admin.Calls.OnAllNodesAsync(
                $"{user} was not {(isNew ? "created" : "changed")} on all brokers", SaveAtAsync, call.Token),
            async node => await call.Admin.Users.GetAsync(node, name, call.Token).ConfigureAwait(false) is { } shown
                ? ReadBack.FirstDifference(node, Same("userType", user.UserType, shown.UserType),
                    Same("userStatus", user.UserStatus, shown.UserStatus ?? UserInfo.Enable))
                : new(Refusals.NotThere, node, name));

        Task SaveAtAsync(string node) => (isNew, lacking.Contains(node)) switch
        {
            (true, false) when nodes.Contains((node, true)) => Task.CompletedTask,
            (true, _) => CreateUserAtAsync(call, node, user),
            (false, true) => throw new OperationException(Refusals.AccountNotOnNode, name, node),
            _ => call.Admin.Calls.DemandAsync(node, RequestCode.AuthUpdateUser, new() { { "username", name } }, call.Token, user.Encode()),
        };

        static (string, object?, object?) Same(string key, string? wanted, string? shown) =>
            (key, (wanted ?? shown)?.ToLowerInvariant(), shown?.ToLowerInvariant());
    }

    /// <summary>Creates a user on one node, for a node that has missed it.</summary>
    public static Task CreateUserAtAsync(OperationContext call, string node, UserInfo user) =>
        call.Admin.Calls.DemandAsync(node, RequestCode.AuthCreateUser, new() { { "username", user.Username } }, call.Token, user.Encode());

    public static async Task<PlannedChange> DeleteUserAsync(OperationContext call, string name)
    {
        await DemandUserAsync(call, name).ConfigureAwait(false);
        return OnAllNodes(call, name, () => call.Admin.Users.DeleteAsync(name, call.Token), async node =>
            await call.Admin.Users.GetAsync(node, name, call.Token).ConfigureAwait(false) is null ? null
                : new(Refusals.StillThere, node, name));
    }

    public static async Task<PlannedChange> PutPoliciesAsync(OperationContext call, string name, params PolicyInfo[] policies)
    {
        var wanted = policies.SelectMany(static policy => policy.Entries).ToList();
        foreach (var entry in wanted) AccountRules.Check(entry);
        await DemandUserAsync(call, name).ConfigureAwait(false);
        return OnAllNodes(call, name, () => call.Admin.Users.PutPoliciesAsync(new(AclInfo.UserPrefix + name, policies), call.Token),
            async node =>
        {
            var shown = await RulesAsync(call, node, name, null).ConfigureAwait(false);
            return wanted.Find(entry => !shown.Exists(one => AccountRules.AreSame(one, entry))) is { } missing
                ? new(Refusals.NotThere, node, missing.Resource!)
                : null;
        });
    }

    /// <summary>Deletes the policy for one resource, or all policies of the user.</summary>
    public static async Task<PlannedChange> RevokeAsync(OperationContext call, string name, string? resource, string? policyType = null)
    {
        await DemandUserAsync(call, name).ConfigureAwait(false);
        var nodes = await FromNodesAsync(call, async node => (node, Has: await HasAsync(node).ConfigureAwait(false))).ConfigureAwait(false);
        if (resource is not null && !nodes.Any(static one => one.Has))
            throw await MissingAsync(call, Refusals.NoRule, name, resource).ConfigureAwait(false);
        return OnAllNodes(call, name, DeleteAsync,
            async node => await HasAsync(node).ConfigureAwait(false) ? new(Refusals.StillThere, node, resource ?? name) : null);

        async Task DeleteAsync()
        {
            try
            {
                await call.Admin.Users.DeletePoliciesAsync(name, resource, policyType, call.Token).ConfigureAwait(false);
            }
            catch (RocketMQPartialChangeException e) when (e.Failed.All(one => nodes.Contains((one.Address, false))))
            {
                // A node without the user's policies refuses, as it does when a user repeats a change that missed another node.
            }
        }

        async Task<bool> HasAsync(string node) =>
            (await RulesAsync(call, node, name, resource is null ? null : policyType ?? AclInfo.Custom).ConfigureAwait(false))
                .Exists(one => resource is null || AccountRules.IsSameResource(one.Resource, resource));
    }

    /// <summary>The change fails only after it has reached the nodes that run, because a leaked account must be closed there.</summary>
    /// <param name="readsAsOther">The check works without the account of this connection.</param>
    private static PlannedChange OnAllNodes(
        OperationContext call, string name, Func<Task> apply, Func<string, Task<OperationException?>> check, bool readsAsOther = false) =>
        new(async () =>
        {
            var nodes = (await call.ViewAsync().ConfigureAwait(false)).Nodes;
            var (addresses, failure) = (nodes.Select(static one => one.Address).ToList(), $"account {name} was not changed on all brokers");
            await apply().ConfigureAwait(false);
            if (IsOwn(call, name) && !readsAsOther) call.NoteThat(Notes.NotReadBack, name);
            else await ReadBack.CheckEachAsync(call, failure, addresses, check).ConfigureAwait(false);
        });

    public static bool IsOwn(OperationContext call, string name) => call.Connection.Options.Credentials?.AccessKey == name;

    /// <summary>Null: the brokers accept each account from this address.</summary>
    private static async Task<bool?> ExistsAsync(OperationContext call, string name) =>
        (await FromNodesAsync(call, node => KnowsAsync(call, node, name)).ConfigureAwait(false)).Max();

    private static async Task<bool?> KnowsAsync(OperationContext call, string node, string name) =>
        await SignIn.TryAsync(call, node, name, Guid.NewGuid().ToString("N")).ConfigureAwait(false) switch
        {
            SignInAnswer.NoAccount => false,
            SignInAnswer.WrongSecret => true,
            _ => null,
        };

    /// <param name="type">Null: policies of both types.</param>
    public static async Task<List<PolicyEntryInfo>> RulesAsync(OperationContext call, string node, string name, string? type) =>
        [.. ((await call.Admin.Users.GetPoliciesAsync(node, name, call.Token).ConfigureAwait(false))?.Policies ?? [])
            .Where(policy => type is null || type.Equals(policy.PolicyType ?? AclInfo.Custom, StringComparison.OrdinalIgnoreCase))
            .SelectMany(static policy => policy.Entries)];

    /// <summary>A node lacks a user that was created while it was down.</summary>
    private static Task<IReadOnlyList<(string Node, bool HasUser)>> HoldersAsync(OperationContext call, string name) => FromNodesAsync(
        call, async node => (node, await call.Admin.Users.GetAsync(node, name, call.Token).ConfigureAwait(false) is not null));

    private static async Task DemandUserAsync(OperationContext call, string name)
    {
        if (!(await HoldersAsync(call, name).ConfigureAwait(false)).Any(static one => one.HasUser))
            throw await MissingAsync(call, Refusals.NoAccount, name).ConfigureAwait(false);
    }

    private static string Sorted(IEnumerable<string> texts) =>
        string.Join(',', texts.Select(static one => one.Trim()).Order(StringComparer.Ordinal));

    /// <summary>A node that is down may have what the others lack, so "not found" needs an answer from each.</summary>
    private static async Task<OperationException> MissingAsync(OperationContext call, string refusal, params string[] values)
    {
        var view = await call.Admin.Calls.AllNodesAsync(call.Token).ConfigureAwait(false);
        view.DemandMasters();
        await Task.WhenAll(view.Nodes.Select(node => AclVersionAsync(call, node.Address))).ConfigureAwait(false);
        return new(refusal, values);
    }
}

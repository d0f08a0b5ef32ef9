using RocketAspire.Client;
using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Production.Publishing.Accounts;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Declarations;

/// <summary>
/// Compares the accounts of a file with each node. No account is ever deleted, because that could lock the operators out.
/// </summary>
/// <param name="prunes">Permissions that the file lacks are deleted.</param>
internal sealed class AccountDrift(OperationCall call, LiveAccounts live, Drift drift, bool prunes, SecretsBeside secrets)
{
    private const string Subject = "account";

    /// <summary>Whether accounts that the file lacks keep their permissions, also when it prunes.</summary>
    public bool KeepsUnlisted { get; init; }

    /// <summary>
    /// Whether RocketAspire 0.1.0 has published these accounts. Its file lacks the accounts that were made by hand, whose permissions
    /// pruning would remove. Other files say of each account whether it is an administrator.
    /// </summary>
    public static bool AreOfFirstRelease(IReadOnlyList<ListedAccount>? accounts) =>
        accounts is [{ Name: ClusterAccess.Administrator, IsAdministrator: true }, { Name: ClusterAccess.Application }, ..]
        && accounts.Skip(1).All(static one => one.IsAdministrator is null);

    public async Task AddAsync(IReadOnlyList<ListedAccount> accounts)
    {
        if (live.Version == 0 && accounts.Count > 0) call.Note("the cluster has no accounts, so those of the file are left out");
        if (live.Version == 0 || (live.Nodes.Count == 0 && accounts.Count == 0)) return;
        if (live.Nodes.Count == 0 && secrets.IsPublished)
        {
            call.Note("these brokers list no accounts, so the file's are not compared; they read theirs from the published files");
            return;
        }

        if (live.Nodes.Count == 0)
        {
            throw new ToolException(
                ToolExit.Failed, "these brokers list no accounts, so the file's can't be compared; add --without-accounts");
        }

        var unlisted = live.All.ExceptBy(accounts.Select(static one => one.Name), static one => one.Name).ToList();
        if (prunes && KeepsUnlisted) NoteKept(unlisted);
        var stripped = unlisted.Where(one => prunes && !KeepsUnlisted && CanStrip(one))
            .Select(static one => new ListedAccount(one.Name, null, []));
        foreach (var account in accounts.Concat(stripped))
        {
            try
            {
                await AddAsync(live.Version == 2 || account.Permissions is null ? account
                    : account with { Permissions = [.. account.Permissions.Select(AccountRules.AsVersion1)] });
            }
            catch (Exception e) when (e is OperationException or ToolException)
            {
                drift.Obstacles.Add(e);
            }
        }

        foreach (var account in unlisted) drift.Add(DriftAction.Keep, Subject, account.Name, null);
    }

    private void NoteKept(List<ListedAccount> unlisted)
    {
        var names = unlisted.Select(static one => one.Name)
            .Where(static name => !name.StartsWith(ClusterAccess.NodesPrefix, StringComparison.Ordinal)).ToList();
        if (names.Count == 0) return;
        call.Note("RocketAspire 0.1.0 published this file, so the accounts that it lacks keep their permissions, which --prune removes "
            + $"with the file of a new publish: {string.Join(", ", names)}");
    }

    /// <summary>Whether an account that the file lacks can lose its permissions. A note names what it keeps.</summary>
    private bool CanStrip(ListedAccount account)
    {
        // The account that signs must be able to finish.
        if (account.Name == call.Connection.Options.Credentials?.AccessKey) return false;
        var whole = account.IsAdministrator == true ? "stays an administrator"
            : live.Version == 1 && account.Permissions is [_, ..] && TrySecretOf(account.Name) is null
                ? $"keeps its permissions, because ACL 1.0 needs {AccountSecrets.ChoiceOf(account.Name)} for a change"
            : null;
        var part = live.Omitted.Where(one => one.Account == account.Name && one.Setting != LiveAccounts.Disabled)
            .Select(static one => $"keeps its {one.Setting}").FirstOrDefault();
        if ((whole ?? part) is { } kept)
            call.Note($"account {account.Name} is not in the file, and {kept}; rocketmq account delete removes it");
        return whole is null;
    }

    private async Task AddAsync(ListedAccount account)
    {
        var copies = live.Nodes.Select(node => (node.Address, Account: node.Accounts.FirstOrDefault(one => one.Name == account.Name)))
            .ToList();
        var extra = new List<PolicyEntryInfo>();
        var differs = false;
        foreach (var (node, now) in copies)
        {
            differs |= AddMissing(account, node, now);
            if (now is not null) differs |= AddExtra(account, node, now, extra);
        }

        if (!differs) return;
        foreach (var rule in account.Permissions ?? []) AccountRules.Check(rule);
        if (live.Version == 2)
        {
            var lacking = copies.Where(static one => one.Account is null).Select(static one => one.Address);
            PlanUser(account, [.. lacking], extra);
        }
        else
        {
            var (holder, before) = copies.Find(static one => one.Account is not null);
            await PlanFileAccountAsync(account, before, extra, holder);
        }
    }

    /// <summary>Lists what a node lacks of the account, and returns whether it lacks anything.</summary>
    private bool AddMissing(ListedAccount account, string node, ListedAccount? now)
    {
        if (now is null)
        {
            drift.Add(DriftAction.Create, Subject, account.Name, node);
            return true;
        }

        var differs = false;
        if (account.IsAdministrator is { } wanted && wanted != now.IsAdministrator)
        {
            drift.Add(DriftAction.Change, Subject, account.Name, node, "administrator", !wanted, wanted);
            differs = true;
        }

        foreach (var rule in account.Permissions ?? [])
        {
            if (now.Permissions!.Any(one => AccountRules.AreSame(one, rule))) continue;
            drift.Add(DriftAction.Change, Subject, account.Name, node, rule.Resource, Text(Find(now.Permissions!, rule)), Text(rule));
            differs = true;
        }

        return differs;
    }

    /// <summary>Lists and collects a node's permissions that the file lacks, and returns whether one is to be deleted.</summary>
    private bool AddExtra(ListedAccount account, string node, ListedAccount now, List<PolicyEntryInfo> extra)
    {
        if (account.Permissions is null || now.Permissions is null) return false;
        var deletes = false;
        foreach (var rule in now.Permissions)
        {
            if (Find(account.Permissions, rule) is not null) continue;
            if (Find(extra, rule) is null) extra.Add(rule);
            if (!live.Effective(now.Permissions).Contains(rule)) continue;
            drift.Add(prunes ? DriftAction.Delete : DriftAction.Keep, Subject, account.Name, node, rule.Resource, Text(rule));
            deletes |= prunes;
        }

        return deletes;
    }

    private void PlanUser(ListedAccount account, List<string> lacking, List<PolicyEntryInfo> extra)
    {
        var (name, type) =
            (account.Name, account.IsAdministrator switch { true => UserInfo.Super, false => UserInfo.Normal, null => null });
        var user = lacking.Count == 0 ? null : new UserInfo(name, SecretOf(name), type ?? UserInfo.Normal);
        drift.Steps.Add(async () =>
        {
            // A node that has the user refuses its creation.
            await ReadBack.OnEachAsync(call, $"account {name} was not created on all brokers", lacking,
                node => AccountOps.CreateUserAtAsync(call, node, user!),
                async node => await call.Admin.Users.GetAsync(node, name, call.Token) is null
                    ? new(Refusals.NotThere, node, name)
                    : null);
            if (type is not null)
                await AccountOps.SaveUserAsync(call, new(name, UserType: type), isNew: false).ApplyAsync();
            if (account.Permissions is [_, ..] rules)
                await AccountOps.PutPoliciesAsync(call, name, new PolicyInfo(AclInfo.Custom, rules)).ApplyAsync();
            foreach (var rule in prunes ? extra : [])
                await AccountOps.RevokeAsync(call, name, rule.Resource).ApplyAsync();
        });
    }

    /// <summary>Brokers with ACL 1.0 want the secret with each change, and take the whole account.</summary>
    /// <param name="holder">A node that has the account; null for a new one.</param>
    private async Task PlanFileAccountAsync(ListedAccount account, ListedAccount? before, List<PolicyEntryInfo> extra, string? holder)
    {
        var secret = SecretOf(account.Name);
        if (holder is not null && await SignIn.TryAsync(call, holder, account.Name, secret)
            == SignInAnswer.WrongSecret)
        {
            throw ToolException.WrongArgument($"account {account.Name} has another secret than its variable, and apply would replace it");
        }

        var whole = new ListedAccount(account.Name, account.IsAdministrator ?? before?.IsAdministrator,
            [.. account.Permissions ?? before?.Permissions ?? [], .. prunes ? [] : extra]);
        AccountRules.Check(LiveAccounts.RequestOf(whole, secret, null));
        drift.Steps.Add(() =>
            AccountOps.SaveAccountAsync(call, account.Name, isNew: before is null, old => LiveAccounts.RequestOf(whole, secret, old))
                .ApplyAsync());
    }

    private string SecretOf(string name) => TrySecretOf(name)
        ?? throw ToolException.WrongArgument(
            $"the brokers need the secret of account {name}; set {AccountSecrets.ChoiceOf(name)}, or add --without-accounts");

    private string? TrySecretOf(string name) =>
        call.Host?.Variable(AccountSecrets.ChoiceOf(name)) is { Length: > 0 } secret ? secret : secrets.Of(name);

    private static PolicyEntryInfo? Find(IEnumerable<PolicyEntryInfo> rules, PolicyEntryInfo like) =>
        rules.FirstOrDefault(one => AccountRules.IsSameResource(one.Resource, like.Resource));

    private static string? Text(PolicyEntryInfo? rule) => rule is null ? null
        : $"{rule.Decision} {string.Join('|', rule.Actions)}"
        + (rule.SourceIps.Count == 0 ? "" : " from " + string.Join(',', rule.SourceIps));
}

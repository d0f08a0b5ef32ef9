using System.Security.Cryptography;
using RocketAspire.Client;
using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Operations;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Headers;

namespace RocketAspire.Production.Publishing.Accounts;

/// <summary>Gives the accounts of a topics file their secrets: the chosen one, that of the folder, or a new one.</summary>
/// <param name="request">With its folder.</param>
/// <param name="environment">Returns a variable; null when it isn't set.</param>
internal sealed class ListedAccounts(PublishRequest request, Func<string, string?> environment)
{
    private const string SecretSigns = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
    private const int SecretLength = 24;

    /// <summary>The accounts of a cluster without an AppHost.</summary>
    public ClusterAccess Of(IReadOnlyList<ListedAccount> listed)
    {
        var administrator = Declare(ClusterAccess.Administrator) with { IsAdministrator = true };
        var application = Declare(ClusterAccess.Application) with { UsesAll = true };
        return With(new(SecretOf(AccountSecrets.Nodes), [administrator, AsListed(application, listed)]), listed);
    }

    /// <summary>Keeps the accounts that the tool has published into the folder. Those of services come and go with the AppHost's.</summary>
    /// <exception cref="RocketMQSettingException">The secret of one is missing, or the set-up would delete one.</exception>
    public ClusterAccess KeepFormer(ClusterAccess access)
    {
        // Up to 0.5.0, only AppHosts have published accounts.
        if (request.Former.Record?.Publisher is not { } publisher) return access;
        var former = request.Former.ReadDeclarations()?.Accounts ?? [];
        var withoutService = former.Where(one => access.IsLeftOver(one.Name)).ToList();
        if (publisher == Publisher.Tool && withoutService is [var first, ..])
        {
            throw Refusal(first.Name, "the AppHost has no such service, so the set-up would delete it; add the service, or delete the "
                + $"account from the folder's {Publication.TopicsName}");
        }

        var accounts = access.Accounts.Select(one => one.Name == ClusterAccess.Application ? AsListed(one, former) : one);
        return With(access with { Accounts = [.. accounts] }, former.Except(withoutService));
    }

    private static bool Repeats(ListedAccount listed, DeclaredAccount usual)
    {
        if (listed.IsAdministrator == true) return false;
        if (listed.Permissions is not { } rules) return true;
        return rules.Count == usual.Policies.Count && rules.All(rule => usual.Policies.Any(one => AccountRules.AreSame(one, rule)));
    }

    /// <summary>Names and resources stand in shell scripts, and in lists that commas and blanks separate.</summary>
    private static bool IsPlain(string text, string signs) =>
        text is [not '-', ..] && text.All(sign => char.IsAsciiLetterOrDigit(sign) || signs.Contains(sign, StringComparison.Ordinal));

    private static RocketMQSettingException Refusal(string account, string problem) => new($"account {account}: {problem}");

    /// <summary>Gives the account the permissions of the list, where these differ from its usual ones.</summary>
    private DeclaredAccount AsListed(DeclaredAccount usual, IEnumerable<ListedAccount> listed)
    {
        var own = listed.FirstOrDefault(one => one.Name == usual.Name);
        return own is null || Repeats(own, usual) ? usual : WithRights(usual with { UsesAll = false }, own);
    }

    private ClusterAccess With(ClusterAccess access, IEnumerable<ListedAccount> listed)
    {
        var accounts = access.Accounts.ToList();
        foreach (var one in listed)
        {
            var isKnown = access.Accounts.Any(known => known.Name == one.Name);
            // An export lists the nodes' account too.
            if (isKnown || one.Name.StartsWith(ClusterAccess.NodesPrefix, StringComparison.Ordinal)) continue;
            var account = WithRights(Declare(one.Name), one);
            var isTaken = PublishedSecrets.IsOfNodes(account.Variable) || accounts.Exists(other => other.Variable == account.Variable);
            if (isTaken) throw Refusal(one.Name, $"another account has its secret in {account.Variable}; rename this one");
            accounts.Add(account);
        }

        return access with { Accounts = [.. accounts] };
    }

    private DeclaredAccount Declare(string name) => new(name, SecretOf(name), AccountSecrets.VariableOf(name));

    private DeclaredAccount WithRights(DeclaredAccount account, ListedAccount listed)
    {
        if (!IsPlain(listed.Name, "-_.@")) throw Refusal(listed.Name, "a published name has only letters, digits and -_.@");
        var rules = listed.Permissions ?? [];
        foreach (var rule in rules.Where(static rule => !IsPlain(rule.Resource!, "-_.%|+*:")))
            throw Refusal(listed.Name, $"'{rule.Resource}' is not allowed; a published resource has only letters, digits and -_.%|+*:");
        try
        {
            return account with { IsAdministrator = listed.IsAdministrator == true, Listed = ForRelease(listed.Name, rules) };
        }
        catch (OperationException refused)
        {
            throw Refusal(listed.Name, refused.Message);
        }
    }

    private List<PolicyEntryInfo> ForRelease(string name, IReadOnlyList<PolicyEntryInfo> rules)
    {
        foreach (var rule in rules) AccountRules.Check(rule);
        if (request.Release?.HasUsers != false) return [.. rules];
        AccountRules.Check(new CreateAccessConfigRequestHeader { AccessKey = name });
        return [.. rules.Select(AccountRules.AsVersion1)];
    }

    private string SecretOf(string account)
    {
        var (choice, variable) = (AccountSecrets.ChoiceOf(account), AccountSecrets.VariableOf(account));
        var file = PublishedSecrets.FileName(request.Target);
        if (environment(choice) is { Length: > 0 } chosen) return Checked(chosen, choice);
        if (AccountSecrets.Find(request.Former.EditedSecrets, account) is { } kept) return Checked(kept, $"{variable} in {file}");
        if (request.Former.Record?.Secrets.Contains(variable) != true) return RandomNumberGenerator.GetString(SecretSigns, SecretLength);
        throw new RocketMQSettingException(
            $"{file} lacks {variable}, and a new secret would lock the running programs out; git ignores that file, so copy it from the "
            + $"deployed cluster, or set {choice}");

        static string Checked(string secret, string source) =>
            ClusterAccess.WhyNoSecret(secret) is { } why ? throw new RocketMQSettingException($"{source}: {why}") : secret;
    }
}

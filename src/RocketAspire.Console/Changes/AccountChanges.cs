using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;
using RocketAspire.Protocol.Headers;

namespace RocketAspire.Console.Changes;

public sealed class AccountChanges(ClusterActions actions, Preferences texts) : ChangeSource(actions, texts)
{
    private const string Saved = "Account saved";
    private const string AddressesChanged = "Addresses without an account changed";

    public PendingChange Create(AclAccountInfo account, string secret) => BeginAccess(new(Saved, account.AccessKey), async call =>
    {
        var request = RequestOf(account, secret);
        try
        {
            return await PlanAsync(mayReplace: false).ConfigureAwait(false);
        }
        catch (OperationException e) when (e.Refusal == Refusals.HiddenAccount)
        {
            call.Note(L.Message(e));
            return await PlanAsync(mayReplace: true).ConfigureAwait(false);
        }

        async Task<Proposal> PlanAsync(bool mayReplace) =>
            new(await AccountOps.SaveAccountAsync(call, account.AccessKey, isNew: true, _ => request, mayReplace).ConfigureAwait(false))
            {
                After = AccountRules.RightsOf(account),
            };
    });

    /// <param name="secret">Brokers need it with each change.</param>
    public PendingChange Update(AclAccountInfo opened, AclAccountInfo wanted, string secret) =>
        BeginAccess(new(Saved, wanted.AccessKey), call => PlanUpdateAsync(call, opened, wanted, secret));

    private async Task<Proposal> PlanUpdateAsync(OperationContext call, AclAccountInfo opened, AclAccountInfo wanted, string secret)
    {
        AclAccountInfo? now = null;
        var change = await AccountOps.SaveAccountAsync(call, wanted.AccessKey, isNew: false, stored =>
        {
            now = stored;
            return RequestOf(Merge(opened, wanted, now), secret);
        }).ConfigureAwait(false);

        var result = Merge(opened, wanted, now);
        var keepsAccess = result.Admin && call.Connection.Options.Credentials?.SecretKey == secret;
        var locksOut = AccountOps.IsOwn(call, wanted.AccessKey) && !keepsAccess;
        var proposal = new Proposal(change)
        {
            After = AccountRules.RightsOf(result),
            Warnings = locksOut ? [OwnWarning] : [],
            NameToType = locksOut ? wanted.AccessKey : null,
        };
        if (now is not null) return OfForm(proposal with { Before = AccountRules.RightsOf(now) }, AccountRules.RightsOf(opened));
        var replaces = L["The brokers don't show the account's settings, so those of this form replace all of them."];
        return proposal with { Lines = [$"{L["New value"]}: {proposal.After}"], Warnings = [replaces, .. proposal.Warnings] };
    }

    public PendingChange Delete(string name) => BeginAccess(new("Account deleted", name), async call =>
        new(await AccountOps.DeleteAccountAsync(call, name).ConfigureAwait(false))
        {
            Lines = [L["All brokers immediately refuse requests that are signed with this account."]],
            Warnings = AccountOps.IsOwn(call, name) ? [OwnWarning] : [],
            NameToType = name,
        });

    public PendingChange SetWhiteAddresses(IReadOnlyList<string> addresses) => BeginAccess(new(AddressesChanged, ""), async call =>
    {
        var lists = await AccountOps.FromNodesAsync(call, node => call.Admin.Acl.GetAsync(node, call.Token)).ConfigureAwait(false);
        var before = lists.Contains(null) ? null : AccountRules.SetText(lists.SelectMany(static one => one!.GlobalWhiteAddresses));
        var after = AccountRules.SetText(addresses);
        return new(new PlannedChange(() => WriteAsync(call, addresses)))
        {
            Before = before,
            After = after,
            Lines =
            [
                L["The console replaces the list on all brokers. Clients at these addresses may do everything."],
                $"{L["Old value"]}: {before ?? L["These brokers don't show the list."]}",
                $"{L["New value"]}: {after}",
            ],
            NameToType = addresses.Count == 0 ? "-" : string.Join(", ", addresses),
            Basis = before ?? "",
        };
    });

    private string OwnWarning => L["This console uses the account itself, so the brokers will refuse the console too."];

    private static async Task WriteAsync(OperationContext call, IReadOnlyList<string> addresses)
    {
        await call.Admin.Acl.SetWhiteAddressesAsync(addresses, call.Token).ConfigureAwait(false);
        var nodes = (await call.ViewAsync().ConfigureAwait(false)).Nodes.Select(static one => one.Address);
        await ReadBack.CheckEachAsync(call, "the addresses were not changed on all brokers", nodes, async node =>
        {
            if (await call.Admin.Acl.GetAsync(node, call.Token).ConfigureAwait(false) is not { } shown) return null;
            var stored = AccountRules.SetText(shown.GlobalWhiteAddresses);
            return ReadBack.FirstDifference(node, ("globalWhiteAddrs", AccountRules.SetText(addresses), stored));
        }).ConfigureAwait(false);
    }

    /// <summary>Returns the stored account with only the form's changes.</summary>
    /// <param name="now">Null when the brokers don't show it.</param>
    private static AclAccountInfo Merge(AclAccountInfo opened, AclAccountInfo wanted, AclAccountInfo? now)
    {
        if (now is null) return wanted;
        return now with
        {
            Admin = Value(static one => one.Admin),
            WhiteRemoteAddress = Value(static one => one.WhiteRemoteAddress ?? ""),
            DefaultTopicPerm = Value(static one => one.DefaultTopicPerm ?? "DENY"),
            DefaultGroupPerm = Value(static one => one.DefaultGroupPerm ?? "DENY"),
            TopicPerms = Permissions(static one => one.TopicPerms),
            GroupPerms = Permissions(static one => one.GroupPerms),
        };

        T Value<T>(Func<AclAccountInfo, T> of) => Equals(of(opened), of(wanted)) ? of(now) : of(wanted);

        List<string> Permissions(Func<AclAccountInfo, IReadOnlyList<string>> of)
        {
            var added = of(wanted).Except(of(opened)).ToList();
            var replaced = of(opened).Except(of(wanted)).Concat(added).Select(NameOf);
            return [.. of(now).ExceptBy(replaced, NameOf), .. added];
        }
    }

    private static string NameOf(string permission) => permission.Split('=')[0].Trim();

    /// <exception cref="RocketMQException">A name has several lines, of which brokers would keep only the last.</exception>
    private CreateAccessConfigRequestHeader RequestOf(AclAccountInfo account, string secret)
    {
        var linesByName = account.TopicPerms.GroupBy(NameOf).Concat(account.GroupPerms.GroupBy(NameOf));
        if (linesByName.FirstOrDefault(static lines => lines.Count() > 1) is { Key: var name })
            throw new OperationException(Refusals.WrongValue, name, L["a resource has one line; join its actions, as in Pub|Sub"]);
        return CreateAccessConfigRequestHeader.Of(account, secret);
    }
}

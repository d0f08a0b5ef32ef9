using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Headers;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

/// <summary>Accounts of both access controls: ACL 1.0 of RocketMQ 4.4 to 5.3, and ACL 2.0 from 5.3 on.</summary>
internal static class AccountOperations
{
    private const string Noun = "account";

    private static readonly Input<string> Account = Inputs.Target("account", "the account: the user name, or the access key");
    private static readonly Input<string> Secret = Inputs.Text("secret", "the secret key, or password");
    private static readonly Input<string> Admin = Inputs.Choice("admin", "whether it is an administrator", "on", "off");
    private static readonly Input<string> Enabled = Inputs.Choice("enabled", "whether brokers accept it; only ACL 2.0", "on", "off");
    private static readonly Input<string> TopicPermissions = Inputs.Many("topic", "only ACL 1.0: topic=PUB, SUB, PUB|SUB or DENY; repeat it for several");
    private static readonly Input<string> GroupPermissions = Inputs.Many("group", "only ACL 1.0: group=SUB or DENY; repeat it for several");
    private static readonly Input<bool> Force =
        Inputs.Flag("force", "only ACL 1.0: also when brokers list no accounts, so that it may replace unseen settings");
    private static readonly Input<string> Resource = Inputs.Target("resource", "Topic:orders*, Group:billing, Cluster:name or *");
    private static readonly Input<string> Actions = Inputs.Many("action", "Pub, Sub, Create, Update, Delete, Get, List or All, the default; repeat it for several");
    private static readonly Input<string> Sources = Inputs.Many("from", "only clients at this address or network; repeat it for several");

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "list", "Lists accounts and their permissions.", ListAsync),
        new(Noun, "create", "Creates an account on all brokers.", CreateAsync)
        {
            Inputs = [Account, Secret, Admin, TopicPermissions, GroupPermissions, Force],
        },
        new(Noun, "update", "Changes an account on all brokers; other settings keep their values.", UpdateAsync)
        {
            Inputs = [Account, Secret, Admin, Enabled, TopicPermissions, GroupPermissions, Force],
        },
        new(Noun, "delete", "Deletes an account with its permissions on all brokers.", DeleteAsync) { Inputs = [Account] },
        new(Noun, "allow", "Allows an account a resource, and replaces its rule for it; only ACL 2.0.", static call =>
            PutAsync(call, AclInfo.Allow))
        {
            Inputs = [Account, Resource, Actions, Sources],
        },
        new(Noun, "deny", "Denies an account a resource, and replaces its rule for it; only ACL 2.0.", static call =>
            PutAsync(call, AclInfo.Deny))
        {
            Inputs = [Account, Resource, Actions, Sources],
        },
        new(Noun, "revoke", "Deletes an account's rule for a resource; only ACL 2.0.", RevokeAsync)
        {
            Inputs = [Account, Resource],
        },
    ];

    /// <summary>Each node stores its own accounts, so all are asked.</summary>
    private static async Task<IAnswer> ListAsync(OperationCall call)
    {
        var version = await FindAclAsync(call);
        var lists = await AccountOps.FromNodesAsync(call, async node =>
            (Address: node, Answer: await RowsAsync(call, node, version)));
        var table = new AnswerTable("there is no account", "account", "admin", "enabled", "permissions", "missingOn");
        foreach (var same in lists.SelectMany(static list => list.Answer).GroupBy(static row => row[0]))
        {
            var missing = lists.Where(list => !list.Answer.Exists(row => Equals(row[0], same.Key)));
            table.Add([.. same.First(), missing.Select(static list => list.Address).ToList()]);
            if (same.DistinctBy(static row => PlainText.Line(row)).Count() > 1)
                call.Note($"the nodes differ in account {same.Key}; this is that of the first one that has it");
        }

        return table;
    }

    private static async Task<List<object?[]>> RowsAsync(OperationCall call, string node, int version)
    {
        if (version == 2)
        {
            return [.. (await BrokerUser.ListAsync(call, node)).Select(static user =>
                new object?[] { user.Info.Username, user.IsSuper, !user.IsDisabled, user.Custom.Concat(user.Default).Select(Text) })];
        }

        var config = await call.Admin.Acl.GetAsync(node, call.Token)
            ?? throw new ToolException(ToolExit.Failed, $"{node} lists no accounts in this release; read its file plain_acl.yml");
        return [.. config.Accounts.Select(static account => new object?[]
        {
            account.AccessKey, account.Admin, true, account.TopicPerms.Concat(account.GroupPerms)
                .Prepend($"topics={account.DefaultTopicPerm ?? "DENY"}").Prepend($"groups={account.DefaultGroupPerm ?? "DENY"}"),
        })];
    }

    private static async Task<Proposal> CreateAsync(OperationCall call)
    {
        var name = call.Need(Account);
        if (!call.Has(Secret)) throw ToolException.WrongArgument("--secret is missing");
        return (await SaveAsync(call, isNew: true))
            .Present($"would create account {name} on all brokers", new AnswerFacts($"created account {name}").With("account", name));
    }

    private static async Task<Proposal> UpdateAsync(OperationCall call)
    {
        var name = call.Need(Account);
        NoteOwn(call);
        return (await SaveAsync(call, isNew: false))
            .Present($"would change account {name} on all brokers", Reached(call, $"changed account {name}"));
    }

    private static async Task<PlannedChange> SaveAsync(OperationCall call, bool isNew)
    {
        if (await FindAclAsync(call) == 1)
        {
            if (call.Has(Enabled)) throw ToolException.WrongArgument("--enabled: only ACL 2.0 has it; delete the account instead");
            if (!call.Has(Secret)) throw ToolException.WrongArgument("--secret is missing: brokers with ACL 1.0 want it with each change");
            // Brokers keep the lists that a request omits, but not the flag of an administrator.
            var keepsAll = !isNew && call.Has(Admin) && !call.Has(TopicPermissions) && !call.Has(GroupPermissions);
            return await AccountOps.SaveAccountAsync(call, call.Need(Account), isNew, old => Edit(call, old), keepsAll || call.Get(Force));
        }

        if (call.Has(TopicPermissions) || call.Has(GroupPermissions))
            throw ToolException.WrongArgument("--topic, --group: this cluster uses ACL 2.0; give permissions with rocketmq account allow");
        if (call.Get(Force)) throw ToolException.WrongArgument("--force: only ACL 1.0 needs it");
        var type = call.Get(Admin) == "on" ? UserInfo.Super : isNew || call.Has(Admin) ? UserInfo.Normal : null;
        var status = call.Get(Enabled) switch { "on" => UserInfo.Enable, "off" => UserInfo.Disable, _ => null };
        var user = new UserInfo(call.Need(Account), call.Get(Secret), type, status);
        var change = await AccountOps.SaveUserAsync(call, user, isNew);
        return (type ?? status ?? user.Password) is not null ? change
            : throw ToolException.WrongArgument("nothing to change: give --secret, --admin or --enabled");
    }

    private static async Task<Proposal> DeleteAsync(OperationCall call)
    {
        var name = call.Need(Account);
        NoteOwn(call);
        var change = await FindAclAsync(call) == 1
            ? await AccountOps.DeleteAccountAsync(call, name)
            : await AccountOps.DeleteUserAsync(call, name);
        return change.Present($"would delete account {name} on all brokers; its clients are refused then",
            Reached(call, $"deleted account {name}"));
    }

    private static async Task<Proposal> PutAsync(OperationCall call, string decision)
    {
        var (name, resource) = await RuleAsync(call);
        var entry = new PolicyEntryInfo(resource, call.Has(Actions) ? call.All(Actions) : ["All"], call.All(Sources), decision);
        var change = await AccountOps.PutPoliciesAsync(call, name, new PolicyInfo(AclInfo.Custom, [entry]));
        var lists = await AccountOps.FromNodesAsync(call, node => AccountOps.RulesAsync(call, node, name, AclInfo.Custom));
        var rules = lists[0];
        if (rules.Find(one => AccountRules.IsSameResource(one.Resource, resource) && !AccountRules.AreSame(one, entry)) is { } old)
            call.Note($"a resource has one rule, so '{Text(entry)}' replaces '{Text(old)}'");
        return change.Present(
            decision == AclInfo.Allow ? $"would let account {name} use {resource}" : $"would keep account {name} from using {resource}",
            new AnswerFacts($"account {name} has a rule for {resource}").With("rule", Text(entry)));
    }

    private static async Task<Proposal> RevokeAsync(OperationCall call)
    {
        var (name, resource) = await RuleAsync(call);
        return (await AccountOps.RevokeAsync(call, name, resource)).Present(
            $"would delete the rule of account {name} for {resource}", new AnswerFacts($"account {name} has no rule for {resource}"));
    }

    /// <summary>Without a saved context, only this list shows that a stopped slave has missed the change.</summary>
    private static AnswerFacts Reached(OperationCall call, string headline) => new AnswerFacts(headline)
        .With("account", call.Need(Account)).With("nodes", call.Session.LastView!.Nodes.Select(static one => one.Address).ToList());

    private static void NoteOwn(OperationCall call)
    {
        if (call.Connection.Options.Credentials?.AccessKey == call.Need(Account))
            call.Note($"{call.Need(Account)} is the account of this command; make sure that another administrator remains");
    }

    private static async Task<(string Account, string Resource)> RuleAsync(OperationCall call) =>
        await FindAclAsync(call) == 2 ? (call.Need(Account), call.Need(Resource))
        : throw new ToolException(ToolExit.Failed,
            "this cluster uses ACL 1.0, where permissions belong to the account; use rocketmq account update --topic --group");

    private static async Task<int> FindAclAsync(OperationCall call) =>
        await AclOfAsync(call) is > 0 and var version ? version
        : throw new ToolException(ToolExit.Failed, "the brokers have no accounts: all clients may do everything; "
            + "set authenticationEnabled=true (RocketMQ 5.3) or aclEnable=true in their broker.conf");

    /// <summary>Returns the version of the brokers' access control; 0 for none.</summary>
    public static async Task<int> AclOfAsync(OperationCall call)
    {
        var nodes = await AccountOps.FromNodesAsync(call, async node =>
            (node, await AccountOps.AclVersionAsync(call, node)));
        var (broker, version) = nodes[0];
        if (version > 0) return version;
        // A broker inside a test has accounts without these settings.
        var users = call.Admin.Users.ListAsync(broker, cancellationToken: call.Token);
        if (await users.UnlessRefusedAsync() is not null) return 2;
        if (await call.Admin.Acl.GetAsync(broker, call.Token).UnlessRefusedAsync() is not null) return 1;
        var refusesStrangers = call.Connection.Options.Credentials is not null
            && await SignIn.TryAsync(call, broker, "rocketmq-no-such-account", "no-secret")
            == SignInAnswer.NoAccount;
        return refusesStrangers ? 1 : 0;
    }

    private static CreateAccessConfigRequestHeader Edit(OperationCall call, AclAccountInfo? before) => new()
    {
        AccessKey = call.Need(Account),
        SecretKey = call.Get(Secret),
        Admin = call.Get(Admin) is { } admin ? admin == "on" : before?.Admin ?? false,
        WhiteRemoteAddress = before?.WhiteRemoteAddress,
        DefaultTopicPerm = before?.DefaultTopicPerm,
        DefaultGroupPerm = before?.DefaultGroupPerm,
        TopicPerms = Joined(call.All(TopicPermissions), before?.TopicPerms),
        GroupPerms = Joined(call.All(GroupPermissions), before?.GroupPerms),
    };

    private static string? Joined(IReadOnlyList<string> given, IReadOnlyList<string>? before)
    {
        // A given permission replaces only the one of the same name.
        var permissions = given.Concat(before ?? []).DistinctBy(static one => one.Split('=')[0].Trim()).ToList();
        return permissions.Count == 0 ? null : string.Join(',', permissions);
    }

    private static string Text(PolicyEntryInfo rule) =>
        $"{rule.Decision} {string.Join('|', rule.Actions)} {rule.Resource}{(rule.SourceIps.Count == 0 ? "" : " from " + string.Join(',', rule.SourceIps))}";
}

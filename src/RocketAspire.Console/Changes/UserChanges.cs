using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

public sealed class UserChanges(ClusterActions actions, Preferences texts) : ChangeSource(actions, texts)
{
    public PendingChange Save(UserEdit edit) => BeginAccess(new("User saved", edit.Wanted.Name), call => PlanAsync(call, edit));

    public PendingChange Delete(string name) => BeginAccess(new("User deleted", name), async call =>
    {
        var change = await AccountOps.DeleteUserAsync(call, name).ConfigureAwait(false);
        var user = RowOf(await ReadAsync(call).ConfigureAwait(false), name);
        return new(change)
        {
            Before = AuditText.Describe(user),
            Lines = [L["All brokers immediately refuse requests that are signed with this account."]],
            Warnings = [.. LockOuts(call, user)],
            NameToType = name,
        };
    });

    internal async Task<Proposal> PlanAsync(OperationContext call, UserEdit edit)
    {
        Check(edit.Custom);
        Check(edit.Default);
        if (edit.Opened is not { } opened)
            return new(await PlanStepsAsync(call, edit).ConfigureAwait(false)) { After = AuditText.Describe(edit.Wanted) };

        var brokers = await ReadAsync(call).ConfigureAwait(false);
        var now = RowOf(brokers, opened.Name);
        var lacking = brokers.Select(static one => one.Address).Except(now.On).ToList();
        var createsCopies = lacking.Count > 0 && (edit with { Password = null }).IsEmpty;
        var aligns = now.Differs && (edit.IsEmpty || createsCopies);
        List<string> warnings = AccountRules.TakesAccessAway(edit.Settings) ? [.. LockOuts(call, now)] : [];
        if (aligns) warnings.Add(L["The brokers differ. All of them get these settings. To align the password too, enter it."]);
        else if (now.Differs)
            warnings.Add(L["The brokers differ, and keep what you haven't changed. To align them, save an unchanged form."]);
        var change = aligns ? PlanAlignmentAsync(call, UserEdit.Aligning(now, brokers) with { Password = edit.Password }, lacking)
            : PlanStepsAsync(call, edit);
        var proposal = new Proposal(await change.ConfigureAwait(false))
        {
            Before = AuditText.Describe(now),
            After = AuditText.Describe(edit.ApplyTo(now)) + (edit.Password is null ? "" : ", with a new password"),
            Warnings = warnings,
        };
        if (!aligns) return OfForm(proposal, AuditText.Describe(opened));
        var byNode = brokers.SelectMany(static one => BrokerUsers.Rows([one])).Where(one => one.Name == now.Name);
        var before = AuditText.ByBroker(byNode.ToDictionary(static one => one.On[0]), AuditText.Describe);
        return OfForm(proposal with { Before = before }, before);
    }

    private static Task<IReadOnlyList<BrokerUsers>> ReadAsync(OperationContext call) =>
        AccountOps.FromNodesAsync(call, async node => new BrokerUsers(node, await BrokerUser.ListAsync(call, node).ConfigureAwait(false)));

    private static UserRow RowOf(IReadOnlyList<BrokerUsers> brokers, string name) =>
        BrokerUsers.Rows(brokers).FirstOrDefault(row => row.Name == name) ?? throw new OperationException(Refusals.NoAccount, name);

    /// <param name="lacking">The nodes that were down when the user was created.</param>
    private async Task<PlannedChange> PlanAlignmentAsync(OperationContext call, UserEdit edit, List<string> lacking)
    {
        if (lacking.Count == 0) return await PlanStepsAsync(call, edit).ConfigureAwait(false);
        if (edit.Password is null)
            throw new OperationException(Refusals.WrongValue, lacking[0], L["it lacks the user; enter the password to create it there"]);
        return new(async () =>
        {
            foreach (var node in lacking) await AccountOps.CreateUserAtAsync(call, node, edit.Settings).ConfigureAwait(false);
            await PlanStepsAsync(call, edit).ApplyAsync().ConfigureAwait(false);
        });
    }

    private static async Task<PlannedChange> PlanStepsAsync(OperationContext call, UserEdit edit)
    {
        var (name, isNew) = (edit.Wanted.Name, edit.Opened is null);
        var steps = PolicySteps(call, name, [edit.Custom, edit.Default]).ToList();
        if (edit.ChangesSettings)
        {
            var save = await AccountOps.SaveUserAsync(call, edit.Settings, isNew).ConfigureAwait(false);
            // After a change of the console's own user, brokers may refuse all further steps.
            var comesLast = !isNew && AccountOps.IsOwn(call, name);
            steps.Insert(comesLast ? steps.Count : 0, save.ApplyAsync);
        }

        return new(() => ApplyAsync(steps));
    }

    /// <summary>Each step is planned when its turn comes, because a new user doesn't exist before.</summary>
    private static IEnumerable<Func<Task>> PolicySteps(OperationContext call, string name, PolicyEdit[] lists)
    {
        // New policies come before old ones go, so that the user never lacks a right that both contain.
        PolicyInfo[] put = [.. lists.Where(static one => one.Put.Count > 0).Select(static one => new PolicyInfo(one.Type, one.Put))];
        if (put.Length > 0) yield return () => AccountOps.PutPoliciesAsync(call, name, put).ApplyAsync();
        foreach (var list in lists)
        {
            foreach (var rule in list.Removed) yield return () => AccountOps.RevokeAsync(call, name, rule.Resource, list.Type).ApplyAsync();
        }
    }

    /// <exception cref="RocketMQPartialChangeException">A broker refused or missed one of the steps.</exception>
    private static async Task ApplyAsync(List<Func<Task>> steps)
    {
        RocketMQPartialChangeException? missed = null;
        foreach (var step in steps)
        {
            try
            {
                await step().ConfigureAwait(false);
            }
            catch (OperationException e) when (e.Refusal == Refusals.NoRule)
            {
                // Another user, or an earlier attempt, has removed the policy from all nodes.
            }
            catch (RocketMQPartialChangeException e) when (e.Failed.All(static one => IsAway(one.Reason)))
            {
                // A later step may remove a permission, which must reach the nodes that run.
                missed ??= e;
            }
        }

        if (missed is not null) throw missed;
    }

    private static bool IsAway(Exception reason) => reason is RocketMQBrokerNotFoundException or not RocketMQException;

    private void Check(PolicyEdit list)
    {
        list.Put.ForEach(AccountRules.Check);
        if (list.Repeated is { } resource)
            throw new OperationException(Refusals.WrongValue, resource, L["a resource has one line; join its actions, as in Pub|Sub"]);
    }

    /// <summary>Brokers don't tell with which user they sign, only that it must be a super user.</summary>
    private IEnumerable<string> LockOuts(OperationContext call, UserRow user)
    {
        if (AccountOps.IsOwn(call, user.Name))
            yield return L["This console uses the account itself, so the brokers will refuse the console too."];
        if (user.IsSuper)
            yield return L["If brokers or proxies sign with this super user, they are locked out, and the cluster stops working."];
    }
}

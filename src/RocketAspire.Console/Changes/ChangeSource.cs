using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

/// <summary>Offers pages the changes of one kind, with previews in the user's language.</summary>
public abstract class ChangeSource(ClusterActions actions, Preferences texts)
{
    protected Preferences L => texts;

    protected ClusterActions Actions => actions;

    /// <summary>Begins a change that reaches all brokers, unless they belong to several clusters.</summary>
    private protected PendingChange Begin(Change change, Func<OperationContext, Task<Proposal>> plan) => BeginOnOne(change, async call =>
    {
        await Lookup.ClusterAsync(call, isNeeded: true).ConfigureAwait(false);
        return await plan(call).ConfigureAwait(false);
    });

    /// <summary>Begins a change of an account. A stopped node doesn't keep a leaked one from being closed on the others.</summary>
    private protected PendingChange BeginAccess(Change change, Func<OperationContext, Task<Proposal>> plan) => Begin(change, async call =>
    {
        var view = await call.Admin.Calls.AllNodesAsync(call.Token).ConfigureAwait(false);
        // Name servers list a dead node for a while.
        var answers = await AccountOps.FromNodesAsync(
            call, async node => (Node: node, await AccountOps.AclVersionAsync(call, node).ConfigureAwait(false))).ConfigureAwait(false);
        var silent = view.Nodes.Select(static node => node.Address).Except(answers.Select(static one => one.Node));
        var missing = string.Join(", ", view.Gaps.Select(static gap => gap.Group).Union(silent));
        if (missing.Length > 0) call.Note($"{L["Only the running nodes get this change. Repeat it when these are back:"]} {missing}");
        return await plan(call).ConfigureAwait(false);
    });

    /// <summary>Begins a change that reaches only one broker.</summary>
    private protected PendingChange BeginOnOne(Change change, Func<OperationContext, Task<Proposal>> plan)
    {
        return new(actions, change, PlanAsync) { Translate = text => L[text] };

        Task<Proposal> PlanAsync(OperationContext call) => actions.MixesClusters
            ? throw new OperationException(L["the name servers belong to different clusters; correct them on Ops"])
            : plan(call);
    }

    /// <summary>Returns the preview of a form, which warns when another user has saved first.</summary>
    /// <param name="opened">The description of the settings when the form was opened.</param>
    private protected Proposal OfForm(Proposal proposal, string opened)
    {
        var warning = L["Someone has changed these settings since you opened the form. Only your own changes are saved."];
        return proposal with
        {
            Lines = [$"{L["Old value"]}: {proposal.Before}", $"{L["New value"]}: {proposal.After}"],
            Warnings = proposal.Before == opened ? proposal.Warnings : [warning, .. proposal.Warnings],
            Basis = proposal.Before ?? "",
        };
    }

    private protected static string Count(string title, Unread messages) => $"{title} {Format.Count(messages.Count, messages.MayBeMore)}";
}

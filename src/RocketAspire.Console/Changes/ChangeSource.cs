using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

/// <summary>Offers pages the changes of one kind, with previews in the user's language.</summary>
public abstract class ChangeSource(ClusterActions actions, ClusterGateway gateway, Preferences texts)
{
    protected Preferences L => texts;

    protected ClusterActions Actions => actions;

    /// <summary>Begins a change that reaches all brokers, unless they belong to several clusters.</summary>
    private protected PendingChange Begin(Change change, Func<OperationContext, Task<Proposal>> plan) => BeginOnOne(change, async call =>
    {
        await Lookup.ClusterAsync(call, isNeeded: true).ConfigureAwait(false);
        return await plan(call).ConfigureAwait(false);
    });

    /// <summary>Begins a change that reaches only one broker.</summary>
    private protected PendingChange BeginOnOne(Change change, Func<OperationContext, Task<Proposal>> plan)
    {
        return new(actions, gateway, change, PlanAsync) { Translate = text => L[text] };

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

    private protected string Count(string title, Unread messages) => $"{title} {Format.Count(messages.Count, messages.MayBeMore)}";
}

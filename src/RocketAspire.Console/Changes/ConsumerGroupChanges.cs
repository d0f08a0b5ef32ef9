using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

public sealed class ConsumerGroupChanges(ClusterActions actions, Preferences texts) : ChangeSource(actions, texts)
{
    public const string Deleted = "Group deleted";

    private const string Saved = "Group saved";

    public PendingChange Create(string name, GroupEdit edit) => Begin(new(Saved, name), async call =>
    {
        Check(edit);
        var group = edit.ApplyTo(new() { GroupName = name });
        return new(await GroupOps.CreateAsync(call, group, []).ConfigureAwait(false)) { After = AuditText.Describe(group) };
    });

    public PendingChange Update(string name, IReadOnlyDictionary<string, SubscriptionGroupConfig> opened, GroupEdit edit) =>
        Begin(new(Saved, name), async call =>
        {
            Check(edit);
            var now = (await Lookup.GroupAsync(call, name).ConfigureAwait(false)).Configs;
            // A broker that lacks the group would create it with default settings.
            var (_, change) = await GroupOps.UpdateAsync(call, name, [], edit.ApplyTo, addsBrokers: true).ConfigureAwait(false);
            var proposal = new Proposal(change)
            {
                Before = AuditText.ByBroker(now, AuditText.Describe),
                After = AuditText.ByBroker(now, group => AuditText.Describe(edit.ApplyTo(group))),
            };
            return OfForm(proposal, AuditText.ByBroker(opened, AuditText.Describe));
        });

    public PendingChange Delete(string name)
    {
        var arrivals = new NewArrivals();
        return Begin(new(Deleted, name), call => PlanDeletionAsync(call, name, arrivals));
    }

    private void Check(GroupEdit edit)
    {
        if (edit.RetryQueues < 1)
            throw new OperationException(Refusals.WrongValue, L["Retry queues"], L["without one, brokers drop the messages that fail"]);
    }

    private async Task<Proposal> PlanDeletionAsync(OperationContext call, string name, NewArrivals arrivals)
    {
        var change = await GroupOps.DeleteAsync(call, name, withOffsets: true).ConfigureAwait(false);
        var group = await Lookup.GroupAsync(call, name).ConfigureAwait(false);
        var losses = new Losses(call);
        var retries = await losses.RetriesAsync(name).ConfigureAwait(false);
        var backlog = await change.PreviewAsync().ConfigureAwait(false);
        var letters = await losses.DeadLettersAsync(name).ConfigureAwait(false);

        List<string> lines =
        [
            L["The group is deleted on all brokers, with its progress, retries and dead letters. This can't be undone."],
            Count(L["Messages that the group has not consumed:"], Unread.SkippedBy(backlog)),
        ];
        if (!retries.IsNone) lines.Add(Count(L["Messages that wait for a retry:"], retries));
        if (!letters.IsNone) lines.Add(Count($"{L["Dead letters"]}:", letters));
        var receives = arrivals.HaveBeenSeen(backlog.Sum(static one => one.To) + retries.Count + letters.Count);
        return new(change)
        {
            Before = AuditText.ByBroker(group.Configs, AuditText.Describe),
            Lines = lines,
            Warnings = receives ? [L["The group's topics still receive messages, which it loses too."]] : [],
            Moves = backlog,
            NameToType = name,
        };
    }
}

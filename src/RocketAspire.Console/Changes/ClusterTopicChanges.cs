using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

public sealed class ClusterTopicChanges(ClusterActions actions, Preferences texts) : ChangeSource(actions, texts)
{
    public const string Deleted = "Topic deleted";

    private const string Saved = "Topic saved";

    /// <param name="brokers">Empty for all.</param>
    public PendingChange Create(TopicConfig topic, IReadOnlyCollection<string> brokers) => Begin(new(Saved, topic.TopicName), async call =>
        new(await TopicOps.CreateAsync(call, topic, brokers).ConfigureAwait(false)) { After = AuditText.Describe(topic) });

    public PendingChange Update(string name, IReadOnlyDictionary<string, TopicConfig> opened, TopicEdit edit) =>
        Begin(new(Saved, name), async call =>
        {
            var (writes, change) = await TopicOps.UpdateAsync(call, name, [], (topic, _) => edit.ApplyTo(topic)).ConfigureAwait(false);
            var now = writes.ToDictionary(static one => one.Master.BrokerName, static one => one.Before ?? one.After);
            var proposal = new Proposal(change)
            {
                Before = AuditText.ByBroker(now, AuditText.Describe),
                After = AuditText.ByBroker(now, topic => AuditText.Describe(edit.ApplyTo(topic))),
            };
            return OfForm(proposal, AuditText.ByBroker(opened, static topic => AuditText.Describe(DrainMark.Open(topic))));
        });

    public PendingChange Delete(string name)
    {
        var arrivals = new NewArrivals();
        return Begin(new(Deleted, name), call => PlanDeletionAsync(call, name, arrivals));
    }

    private async Task<Proposal> PlanDeletionAsync(OperationContext call, string name, NewArrivals arrivals)
    {
        var change = await TopicOps.DeleteAsync(call, name).ConfigureAwait(false);
        var settings = await TopicOps.SettingsAsync(call, name).ConfigureAwait(false);
        var losses = new Losses(call);
        var waiting = await losses.WaitingAsync(name).ConfigureAwait(false);
        var groups = await call.Admin.Topics.GetConsumerGroupsAsync(name, call.Token).ConfigureAwait(false);
        var unread = await losses.OfTopicAsync(name, groups).ConfigureAwait(false);
        // Read last, so that the total includes each message that was counted as unread.
        var (_, queues) = await change.PreviewAsync().ConfigureAwait(false);
        var names = string.Join(", ", groups.Order(StringComparer.Ordinal));

        List<string> lines =
        [
            L["The topic and all its messages are deleted on all brokers. This can't be undone."],
            Count(L["Deleted messages:"], Unread.SkippedBy(queues)),
            Count(L["Messages that are still unread:"], unread),
        ];
        if (!waiting.IsNone) lines.Add(Count(L["Delayed messages and open transactions that are lost too:"], waiting));
        lines.Add(groups.Count == 0 ? L["No group has consumed this topic."] : $"{L["Groups"]}: {names}");
        var receives = arrivals.HaveBeenSeen(queues.Sum(static one => one.To) + waiting.Count);
        return new(change)
        {
            Before = AuditText.Describe(settings),
            Lines = lines,
            Warnings = receives ? [L["The topic still receives messages. Those that arrive until its deletion are deleted too."]] : [],
            Moves = queues,
            NameToType = name,
            Basis = names,
        };
    }
}

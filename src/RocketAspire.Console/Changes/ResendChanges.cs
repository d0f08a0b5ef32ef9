using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Messages;
using RocketAspire.Console.Text;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Changes;

public enum ResendTarget
{
    /// <summary>The original topic: all its groups receive the message.</summary>
    Topic,

    /// <summary>The retry topic of the dead letter's group: only this group receives the message.</summary>
    Group,
}

/// <summary>Delivers a stored message again, only once unless the user asks for more.</summary>
public sealed class ResendChanges(ClusterActions actions, Preferences texts, ResentMessages resent, WaitingMessageReader waiting)
    : ChangeSource(actions, texts)
{
    private string WasResent =>
        L["This message was already resent, so the console didn't send it again. To send it anyway, tick the box in the dialog."];

    /// <param name="again">Also resends a message that was resent before.</param>
    public PendingChange Resend(MessageRecord record, ResendTarget target, bool again)
    {
        var message = new StoredMessage(record);
        var (group, key) = (GroupOf(message, target), ResentMessages.KeyOf(record));
        return BeginOnOne(new("Message sent", group is null ? message.OriginalTopic : TopicNames.Retry(group)), async call =>
        {
            if (!again && await resent.HasAsync(call, record).ConfigureAwait(false)) throw new OperationException(WasResent);
            var change = await MessageOps.ResendAsync(call, message, group).ConfigureAwait(false);
            var groups = (await change.PreviewAsync().ConfigureAwait(false)).Select(static one => one.Group);
            var receivers = string.Join(", ", groups.Order(StringComparer.Ordinal));
            var effect = message.DeadLetterGroup is null
                ? L["The same body, keys and properties are sent to the topic as a new message. Consumers get it again."]
                : L["The console sends a copy of the dead letter as a new message. The dead letter stays."];
            var last = resent.Find(key);
            return new(SendAsync)
            {
                Lines = [effect, receivers.Length == 0 ? L["No group has consumed this topic."] : $"{L["Groups"]}: {receivers}"],
                Warnings = last is null ? [] : [L["This console has resent this message before."]],
                NameToType = message.DeadLetterGroup ?? message.OriginalTopic,
                Basis = $"{receivers} {last?.At:O}",
            };

            async Task<string?> SendAsync() =>
                await resent.OnceAsync(key, again, async () => (await change.ApplyAsync().ConfigureAwait(false)).MessageId)
                    .ConfigureAwait(false) ?? throw new OperationException(WasResent);
        });
    }

    /// <summary>Makes one client consume a message now.</summary>
    /// <param name="onAnswer">Receives the client's answer as JSON.</param>
    public PendingChange Deliver(MessageRecord record, string group, string client, Action<string> onAnswer) =>
        BeginOnOne(new("Message consumed on request", $"{record.Topic} → {group}"), async call =>
        {
            var change = await MessageOps.DeliverAsync(call, record, group, client).ConfigureAwait(false);
            return new(new PlannedChange(async () => onAnswer(await change.ApplyAsync().ConfigureAwait(false))));
        });

    /// <summary>Makes the broker ask again about a transaction that it has given up.</summary>
    public PendingChange CheckAgain(WaitingMessage message) => BeginOnOne(new("Half message checked again", message.Row.Id), async call =>
    {
        var row = message.Row;
        // A second request, for example from another console, would deliver the message twice.
        var ((halves, _), _) = await waiting.ReadAsync(WaitingKind.Half, call.Token).ConfigureAwait(false);
        var isChecked = resent.Find(row.ResendKey) is not null || halves.Any(half => half.Row.Id == row.Id);
        if (isChecked) throw new OperationException(L["The broker already checks this transaction again."]);
        return new(() => resent.OnceAsync(row.ResendKey, again: false, RequestAsync))
        {
            Lines =
            [
                L["The broker asks the producer about this transaction again and restarts its count of checks."],
                L["If the producer commits, consumers receive the message."],
            ],
            NameToType = row.RealTopic,
        };

        async Task<string> RequestAsync()
        {
            await call.Admin.Messages.ResumeHalfAsync(message.BrokerAddress, row.OffsetId, call.Token).ConfigureAwait(false);
            return row.OffsetId;
        }
    });

    /// <summary>The only group that gets the copy; null for all groups of the topic.</summary>
    internal static string? GroupOf(StoredMessage message, ResendTarget target) =>
        target == ResendTarget.Group ? message.DeadLetterGroup : null;
}

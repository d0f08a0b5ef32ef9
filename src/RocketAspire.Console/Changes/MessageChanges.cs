using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

public sealed class MessageChanges(ClusterActions actions, Preferences texts) : ChangeSource(actions, texts)
{
    public PendingChange Send(RocketMQMessage message, Action<SendResult> onSent) =>
        BeginOnOne(new("Message sent", message.Topic), async call =>
        {
            var change = await MessageOps.SendAsync(call, message).ConfigureAwait(false);
            return new(async () =>
            {
                var sent = await change.ApplyAsync().ConfigureAwait(false);
                onSent(sent);
                return sent.MessageId;
            });
        });
}

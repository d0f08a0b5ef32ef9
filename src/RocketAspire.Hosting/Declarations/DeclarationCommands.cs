using System.Text;
using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Client;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Declarations;

/// <param name="connect">Returns the cluster's connection with this token.</param>
internal sealed class DeclarationCommands(Func<CancellationToken, OperationContext> connect, DeclarationDisplay display)
{
    private static readonly FreeText Body = new("body", "Body", "The text of the message.", IfEmpty: "it must not be empty");
    private static readonly FreeText Tag = new("tag", "Tag", "Groups filter messages by their tag.");
    private static readonly FreeText Key = new("key", "Key", "The console finds the message by it.");

    private static readonly (string, string, bool)[] Receivers =
        [("group", "Only this group", false), ("topic", "All groups of the topic", true)];

    private int _isResending;

    public NodeCommand Of(RocketMQTopicResource topic) =>
        new("send-message", "Send message", $"Sends one message to {topic.TopicName}.", context => SendAsync(topic, context), IsEnabled)
        {
            Icon = "Send",
            Arguments =
            [
                Body, Tag, IsOrdered(topic) ? Key with { IfEmpty = $"{topic.TopicName} keeps the order of each key; give one" } : Key,
            ],
        };

    public NodeCommand Of(RocketMQConsumerGroupResource group) => new(
        "resend-dead-letters", "Resend dead letters", "Sends a copy of each dead letter that was not resent yet.",
        context => ResendAsync(group, context), IsEnabled)
    {
        Icon = "ArrowRepeatAll",
        Arguments = [ToTopic(group)],
    };

    /// <summary>A broker makes each message in the retry topic of an ordered group a dead letter.</summary>
    private static CommandArgument<bool> ToTopic(RocketMQConsumerGroupResource group) =>
        CommandArguments.Choice("to", "To", "Who receives the copies.", group.Declaration.IsOrdered == true ? Receivers[1..] : Receivers);

    private static bool IsOrdered(RocketMQTopicResource topic) => topic.Declaration.Kind == TopicKind.Fifo;

    private static bool IsEnabled(CustomResourceSnapshot snapshot) => snapshot.IsRunning;

    private async Task<CommandOutcome> SendAsync(RocketMQTopicResource topic, ExecuteCommandContext context)
    {
        var (call, key) = (connect(context.CancellationToken), Key.Of(context.Arguments));
        var message = new RocketMQMessage(topic.TopicName, Encoding.UTF8.GetBytes(Body.Of(context.Arguments)!))
        {
            Tag = Tag.Of(context.Arguments),
            Keys = key is null ? [] : [key],
            ShardingKey = IsOrdered(topic) ? key : null,
        };
        var sent = await MessageOps.SendAsync(call, message).ApplyAsync().ConfigureAwait(false);
        await display.ShowAsync(call, topic).ConfigureAwait(false);
        return new($"{topic.TopicName} has stored message {sent.MessageId}.", KeyValuePair.Create("id", (JsonNode?)sent.MessageId));
    }

    private async Task<CommandOutcome> ResendAsync(RocketMQConsumerGroupResource group, ExecuteCommandContext context)
    {
        // Two runs at once would both send each letter.
        if (Interlocked.Exchange(ref _isResending, 1) != 0) throw new InvalidOperationException("dead letters are being resent already");
        try
        {
            var call = connect(context.CancellationToken);
            if (!ClusterReadiness.Of(group.Parent).HasAllMasters)
                throw new InvalidOperationException("a master is down, so its dead letters can't be read; try again when it is back");
            var toTopic = ToTopic(group).Of(context.Arguments);
            var others = toTopic ? await DeadLetterOps.OtherGroupsAsync(call, group.GroupName).ConfigureAwait(false) : [];
            var (resent, leftOut) = await DeadLetterOps.ResendAsync(call, group.GroupName, toTopic).ConfigureAwait(false);
            await display.ShowAsync(call, group).ConfigureAwait(false);
            return new(
                $"Dead letters resent to {string.Join(", ", others.Prepend(group.GroupName))}: {resent}."
                    + (leftOut == 0 ? "" : $" Left out because their body is damaged, or their topic or original is gone: {leftOut}."),
                KeyValuePair.Create("resent", (JsonNode?)resent));
        }
        finally
        {
            Volatile.Write(ref _isResending, 0);
        }
    }

    private sealed record FreeText(string Name, string Label, string Description, string? IfEmpty = null) : ICommandArgument
    {
        public InteractionInput Input => new() { Name = Name, Label = Label, Description = Description, InputType = InputType.Text };

        public string? Check(string? value) => string.IsNullOrEmpty(value) ? IfEmpty : null;

        public string? Of(InteractionInputCollection arguments) =>
            arguments.TryGetByName(Name, out var given) && !string.IsNullOrEmpty(given.Value) ? given.Value : null;
    }
}

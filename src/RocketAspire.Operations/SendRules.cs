using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Client.Messages;

namespace RocketAspire.Operations;

/// <summary>Refuses a message before it is sent, when brokers would refuse it or ignore a part of it.</summary>
internal static class SendRules
{
    private const long UsualDelaySeconds = 3 * 24 * 3600;

    /// <exception cref="ArgumentException">No broker accepts such a message.</exception>
    /// <exception cref="RocketMQException">These brokers would refuse it, or ignore its time, priority or lite topic.</exception>
    public static async Task CheckAsync(OperationContext call, RocketMQMessage message, TopicRouteData route, List<MessageQueue> queues)
    {
        var options = call.Connection.Options;
        MessageRules.Check(message, options.MaxMessageBytes);
        MessageRules.Text(MessageRules.PropertiesOf(message, new string('0', 32)));
        if (message is { DelayLevel: null, DeliverAfter: null, DeliverAt: null, Priority: null, LiteTopic: null }) return;
        var queue = MessageOps.QueueOf(queues, message.ShardingKey) ?? queues[0];
        var master = Lookup.MasterOf(route, queue.BrokerName);
        await call.Connection.Features.DemandAsync(master, queue, message, options.RequestTimeout, call.Token).ConfigureAwait(false);
        if (message.LiteTopic is not null) return;

        // An account that may only send can't read settings. The broker decides alone then.
        if (message.Priority is null)
        {
            var settings = await call.Admin.Brokers.GetConfigAsync(master, call.Token).UnlessRefusedAsync().ConfigureAwait(false);
            if (settings is not null) CheckDelay(message, settings);
            return;
        }

        var topics = await MasterTables.TopicsAsync(call, master).UnlessRefusedAsync().ConfigureAwait(false);
        if (topics?.GetValueOrDefault(message.Topic) is { } topic && TopicSummary.KindOf(topic) != TopicKind.Priority)
            throw new OperationException(Refusals.NoPriorities, message.Topic);
    }

    private static void CheckDelay(RocketMQMessage message, IReadOnlyDictionary<string, string> settings)
    {
        // Brokers take the last level for a higher one.
        if (settings.GetValueOrDefault("messageDelayLevel")?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is { } levels
            && message.DelayLevel > levels.Length)
        {
            throw new OperationException(Refusals.WrongValue, "messageDelayLevel", $"the broker has the levels 1 to {levels.Length}");
        }

        var most = long.TryParse(settings.GetValueOrDefault("timerMaxDelaySec"), CultureInfo.InvariantCulture, out var seconds)
            ? seconds
            : UsualDelaySeconds;
        if (message.DeliverAfter?.TotalSeconds > most)
            throw new OperationException(Refusals.WrongValue, "timerMaxDelaySec", $"the broker delays a message by {most} seconds at most");
    }
}

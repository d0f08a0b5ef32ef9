using System.Globalization;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Client.Consuming;

/// <summary>Says, for the log, what happens next to a message whose handler has thrown.</summary>
internal sealed class RetryOutlook(RocketMQClient client, RocketMQConsumerOptions options, string group)
{
    /// <summary>The log line doesn't wait longer for the group's settings, because the failed message waits too.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMilliseconds(500);

    private static readonly string[] DefaultDelays = DelayLevelText.Default.Split(' ');

    private readonly RetryLimit _limit = new(client, group, options.MaxReconsumeTimes);

    public async Task<string> OfAsync(RocketMQReceivedMessage message, GroupOrder? order)
    {
        var isBroadcast = options.MessageModel == MessageModel.Broadcasting;
        if (order is { IsOrdered: true })
        {
            var own = order.IsDeclared ? await LimitAsync(message.Queue).ConfigureAwait(false) : options.MaxReconsumeTimes;
            return InOrder(message.ReconsumeTimes, isBroadcast ? null : own);
        }

        if (isBroadcast) return "a broadcasting group has no retries";

        var limit = await LimitAsync(message.Queue).ConfigureAwait(false);
        if (message.ReconsumeTimes >= limit) return UsedUp(limit);

        var retry = message.ReconsumeTimes + 1;
        var delay = DefaultDelays[Math.Min(SendBack.FirstRetryLevel + message.ReconsumeTimes, DefaultDelays.Length) - 1];
        var most = limit is null ? $"the group's limit ({RetryLimit.Default} by default)" : $"{limit}";
        return $"retry {retry} of {most} follows in {delay}, with the broker's default delays";
    }

    private static string UsedUp(int? limit) => $"its {limit} retries are used up, so it becomes a dead letter";

    private string InOrder(int retries, int? limit)
    {
        var countsRetries = options.SuspendTime is not null || limit == 0;
        if (countsRetries && retries >= limit) return UsedUp(limit);
        var seconds = OrderedRetries.PauseAfter(retries, ConsumeResult.Suspend, options).TotalSeconds;
        var next = $"follows in {seconds.ToString("0.###", CultureInfo.InvariantCulture)} s, and its queue waits";
        return limit is null ? $"retry {retries + 1} without a limit {next}"
            : countsRetries ? $"retry {retries + 1} of {limit} {next}"
            : $"retry {retries + 1} {next}, until it has failed for as long as {limit} retries take in a plain group";
    }

    private async Task<int?> LimitAsync(MessageQueue queue)
    {
        var asking = _limit.KnownAsync(queue).AsTask();
        await ((Task)asking).WaitAsync(LongestWait).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully ? await asking.ConfigureAwait(false) : null;
    }
}

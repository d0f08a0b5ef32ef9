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

    private bool IsBroadcast => options.MessageModel == MessageModel.Broadcasting;

    public async Task<string> OfAsync(RocketMQReceivedMessage message, GroupOrder? order)
    {
        var retries = message.ReconsumeTimes;
        if (order is { IsOrdered: true }) return await InOrderAsync(retries, message.Queue, order).ConfigureAwait(false);

        var limit = IsBroadcast
            ? BroadcastResultPolicy.LimitOf(options)
            : await SoonAsync(_limit.KnownAsync(message.Queue)).ConfigureAwait(false);
        if (retries >= limit) return UsedUp(limit);
        if (IsBroadcast) return $"retry {retries + 1} of {limit} follows in {(int)RetryDelays.GrowingPause(retries).TotalSeconds} s";

        var delay = DefaultDelays[Math.Min(SendBack.FirstRetryLevel + retries, DefaultDelays.Length) - 1];
        var most = limit is null ? $"the group's limit ({RetryLimit.Default} by default)" : $"{limit}";
        return $"retry {retries + 1} of {most} follows in {delay}, with the broker's default delays";
    }

    private string UsedUp(int? limit) =>
        $"its {limit} retries are used up, so {(IsBroadcast ? "this member drops it" : "it becomes a dead letter")}";

    private async Task<string> InOrderAsync(int retries, MessageQueue queue, GroupOrder order)
    {
        var limit = await SoonAsync(_limit.InOrderAsync(queue, order, options.MessageModel)).ConfigureAwait(false);
        var countsRetries = options.SuspendTime is not null || limit == 0 || IsBroadcast;
        if (countsRetries && retries >= limit) return UsedUp(limit);
        var seconds = OrderedRetries.PauseAfter(retries, ConsumeResult.Suspend, options).TotalSeconds;
        var next = $"follows in {seconds.ToString("0.###", CultureInfo.InvariantCulture)} s, and its queue waits";
        if (limit is null && order.IsDeclared) return $"retry {retries + 1} {next}";
        if (limit is null) return $"retry {retries + 1} without a limit {next}";
        if (countsRetries) return $"retry {retries + 1} of {limit} {next}";
        return $"retry {retries + 1} {next}, until it has failed for as long as {limit} retries take in a plain group";
    }

    private static async Task<int?> SoonAsync(ValueTask<int?> limit)
    {
        var asking = limit.AsTask();
        await ((Task)asking).WaitAsync(LongestWait).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully ? await asking.ConfigureAwait(false) : null;
    }
}

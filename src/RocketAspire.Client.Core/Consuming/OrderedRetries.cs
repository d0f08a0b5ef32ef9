namespace RocketAspire.Client.Consuming;

/// <summary>
/// Decides how long an ordered queue pauses after a failure, and when its message becomes a dead letter. The pauses are far shorter than
/// the delays of a plain group, so a limit stands for the time that its retries take there. Where the application chooses the pause, the
/// limit counts the retries.
/// </summary>
internal sealed class OrderedRetries(RocketMQClient client, RocketMQConsumerOptions options, string group, GroupOrder order)
{
    private readonly RetryLimit _limit = new(client, group, options.MaxReconsumeTimes);
    private readonly RetryDelays _delays = new(client);

    /// <param name="retries">How often the message had come again before this failure.</param>
    public static TimeSpan PauseAfter(int retries, ConsumeResult result, RocketMQConsumerOptions options) =>
        result.SuspendFor ?? result.PauseOr(options.SuspendTime ?? RetryDelays.GrowingPause(retries));

    /// <summary>Null: there is no limit, or the broker doesn't tell it.</summary>
    public ValueTask<int?> LimitAsync(MessageQueue queue) => _limit.InOrderAsync(queue, order, options.MessageModel);

    /// <param name="retries">How often the message had come again before this failure.</param>
    /// <param name="failingSince">The message's first failure, as a timestamp of the monotonic clock.</param>
    public async ValueTask<bool> AreUsedUpAsync(MessageQueue queue, int retries, long failingSince, ConsumeResult result)
    {
        var limit = await LimitAsync(queue).ConfigureAwait(false);
        if (limit is null || retries < limit) return false;
        var choosesPause = (options.SuspendTime ?? result.SuspendFor ?? result.RetryDelay) is not null;
        if (choosesPause || limit == 0) return true;
        var plainMs = await _delays.TotalMsAsync(queue, limit.Value).ConfigureAwait(false);
        return client.Time.GetElapsedTime(failingSince).TotalMilliseconds >= plainMs;
    }
}

namespace RocketAspire.Clusters.Drills;

/// <summary>Repeats a question to the cluster until the answer is good or a limit has passed.</summary>
internal sealed class DrillWait(TimeProvider time)
{
    private static readonly TimeSpan BetweenAttempts = TimeSpan.FromMilliseconds(100);

    /// <param name="whyNot">Returns null when the wait is over. A failed request is a reason too.</param>
    /// <returns>Null when the wait is over; otherwise the last reason.</returns>
    public async Task<string?> TryAsync(Func<Task<string?>> whyNot, TimeSpan limit, CancellationToken token)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            var why = await AskAsync(whyNot).ConfigureAwait(false);
            if (why is null || time.GetElapsedTime(start) >= limit) return why;
            await Task.Delay(BetweenAttempts, time, token).ConfigureAwait(false);
        }
    }

    /// <param name="failure">What it means when the limit passes.</param>
    /// <exception cref="DrillException">The limit has passed.</exception>
    public async Task DemandAsync(Func<Task<string?>> whyNot, TimeSpan limit, string failure, CancellationToken token)
    {
        if (await TryAsync(whyNot, limit, token).ConfigureAwait(false) is { } why) throw new DrillException($"{failure}: {why}");
    }

    /// <summary>Asks once.</summary>
    public static async Task<string?> AskAsync(Func<Task<string?>> whyNot)
    {
        try
        {
            return await whyNot().ConfigureAwait(false);
        }
        catch (Exception e) when (DrillQueue.IsClusterFault(e))
        {
            return e.Message;
        }
    }
}

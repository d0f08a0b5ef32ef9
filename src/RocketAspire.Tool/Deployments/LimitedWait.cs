namespace RocketAspire.Tool.Deployments;

/// <summary>Repeats a look at the cluster up to the user's time limit, and reports what it waits for.</summary>
/// <param name="say">Receives the progress.</param>
internal sealed class LimitedWait(TimeSpan limit, TimeProvider time, Action<string> say)
{
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BetweenLines = TimeSpan.FromSeconds(10);

    public TimeSpan Limit => limit;

    /// <summary>The same wait, ending earlier if <paramref name="shorter"/> is below the limit.</summary>
    public LimitedWait AtMost(TimeSpan shorter) => new(shorter < limit ? shorter : limit, time, say);

    /// <param name="whyNot">Returns null when the wait is over.</param>
    /// <exception cref="ToolException">The limit has passed.</exception>
    public async Task UntilAsync(Func<Task<string?>> whyNot, string subject, CancellationToken token)
    {
        var why = await TryAsync(whyNot, subject, token).ConfigureAwait(false);
        if (why is not null) throw Expired(subject, why);
    }

    /// <returns>Null when the wait is over; otherwise the last reason before the limit.</returns>
    public async Task<string?> TryAsync(Func<Task<string?>> whyNot, string subject, CancellationToken token)
    {
        var rounds = Begin(subject);
        while (true)
        {
            var why = await whyNot().ConfigureAwait(false);
            if (why is null) return null;
            if (rounds.HasExpired) return why;
            await rounds.PauseAsync(why, token).ConfigureAwait(false);
        }
    }

    /// <summary>Starts the clock for a caller with a loop of its own.</summary>
    public Rounds Begin(string subject) => new(subject, limit, time, say);

    public ToolException Expired(string subject, string why) =>
        new(ToolExit.Failed, $"{subject} isn't ready after {limit.TotalSeconds:0} s: {why}");

    /// <summary>The clock of one wait.</summary>
    public sealed class Rounds(string subject, TimeSpan limit, TimeProvider time, Action<string> say)
    {
        private readonly long _start = time.GetTimestamp();
        private long? _lastReport;

        public bool HasExpired => time.GetElapsedTime(_start) > limit;

        /// <summary>Waits until the next look is due, and reports the reason from time to time.</summary>
        public Task PauseAsync(string why, CancellationToken token)
        {
            if (time.GetElapsedTime(_lastReport ?? _start) > BetweenLines)
            {
                say($"waiting for {subject}: {why}");
                _lastReport = time.GetTimestamp();
            }

            return Task.Delay(BetweenLooks, time, token);
        }
    }
}

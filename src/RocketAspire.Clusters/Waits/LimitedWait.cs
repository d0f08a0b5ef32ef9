namespace RocketAspire.Clusters.Waits;

/// <summary>Repeats a look at the cluster up to a time limit, and reports what it waits for.</summary>
internal sealed record LimitedWait(TimeSpan Limit, TimeProvider Time, Action<string>? Say = null)
{
    private static readonly TimeSpan BetweenLines = TimeSpan.FromSeconds(10);

    public TimeSpan BetweenLooks { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The same wait, ending earlier if <paramref name="shorter"/> is below the limit.</summary>
    public LimitedWait AtMost(TimeSpan shorter) => shorter < Limit ? this with { Limit = shorter } : this;

    /// <param name="whyNot">Returns null when the wait is over.</param>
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

    public Rounds Begin(string subject) => new(subject, this);

    public sealed class Rounds(string subject, LimitedWait wait)
    {
        private readonly long _start = wait.Time.GetTimestamp();
        private long? _lastReport;

        public bool HasExpired => wait.Time.GetElapsedTime(_start) >= wait.Limit;

        /// <summary>Waits until the next look is due, and reports the reason from time to time.</summary>
        public Task PauseAsync(string why, CancellationToken token)
        {
            if (wait.Time.GetElapsedTime(_lastReport ?? _start) > BetweenLines)
            {
                wait.Say?.Invoke($"waiting for {subject}: {why}");
                _lastReport = wait.Time.GetTimestamp();
            }

            return Task.Delay(wait.BetweenLooks, wait.Time, token);
        }
    }
}

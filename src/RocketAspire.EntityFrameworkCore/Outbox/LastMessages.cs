using RocketAspire.Client.Common;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Delays the stop of a process until its own messages have left, because a job may not start again for a long time.</summary>
internal static class LastMessages
{
    // These times are real ones, because a test's clock may stand still.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestStall = TimeSpan.FromSeconds(5);

    /// <summary>Ends without an exception. It doesn't wait for messages that have failed, whose failure is in the log.</summary>
    public static async Task WaitAsync(OutboxTarget target, CancellationToken shutdown)
    {
        if (target.LastCommittedId == 0) return;
        using var stall = new CancellationTokenSource(LongestStall, SystemClock.Current);
        using var link = shutdown.Register(stall.Cancel);
        try
        {
            long? waitingFor = null;
            while (await PeekAsync().ConfigureAwait(false) is { IsReady: true } first)
            {
                if (first.Id > target.LastCommittedId) return;
                if (first.Id != waitingFor) stall.CancelAfter(LongestStall);
                waitingFor = first.Id;
                await Task.Delay(Interval, SystemClock.Current, stall.Token).ConfigureAwait(false);
            }
        }
        catch (Exception)
        {
            Log.StopsWithUnsent(target.Logger, target);
        }

        // While its server hangs, a driver doesn't end a cancelled statement.
        Task<FirstRow?> PeekAsync() =>
            target.Store.PeekAsync(stall.Token).WaitAsync(LongestStall, SystemClock.Current, CancellationToken.None);
    }
}

using RocketAspire.Platform;

namespace RocketAspire.Console;

/// <summary>
/// Gives back the memory that .NET's runtime has freed, mostly that of its compiler: the C library keeps it, about 20 MB after 20 minutes.
/// </summary>
internal sealed class MemoryTrim(TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <returns>False: this system's C library has no such call.</returns>
    public static bool TryRun() => SystemProcesses.Current.TryTrimMemory();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
        {
            if (!TryRun()) return;
        }
    }
}

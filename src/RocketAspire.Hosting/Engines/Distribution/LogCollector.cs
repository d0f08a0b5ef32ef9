using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Hosting.Engines.Distribution;

/// <summary>
/// Copies an Apache node's log file to its resource's console, because the node prints almost nothing to standard output.
/// </summary>
internal sealed class LogCollector(Func<string> file) : IResourceAnnotation
{
    // Shorter than the time that the reporter waits for a failed node's last lines.
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);

    private int _isRunning;

    /// <summary>Call it before the node starts. Only the first call has an effect.</summary>
    public void Start(IResource node, IServiceProvider services)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) != 0) return;
        var log = new GrowingLog(file(), skipsWhatIsThere: true);
        var logger = services.GetRequiredService<ResourceLoggerService>().GetLogger(node);
        var stopped = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped;
        HostTask.Start(services, $"the log of {node.Name}", _ => RunAsync(log, logger, stopped));
    }

    private static async Task RunAsync(GrowingLog log, ILogger logger, CancellationToken stopped)
    {
        using (log)
        {
            using var timer = new PeriodicTimer(BetweenLooks);
            do
            {
                foreach (var line in log.Read()) Log.NodeLine(logger, IsError(line) ? LogLevel.Error : LogLevel.Information, line);
            }
            while (await timer.WaitForNextTickAsync(stopped).ConfigureAwait(false));
        }
    }

    /// <summary><c>2026-01-31 12:00:00 ERROR main - …</c>.</summary>
    private static bool IsError(string line) =>
        line.Length > 20 && line.AsSpan(0, Math.Min(line.Length, 40)).Contains(" ERROR ", StringComparison.Ordinal);
}

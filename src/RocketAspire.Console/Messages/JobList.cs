using System.Globalization;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;

namespace RocketAspire.Console.Messages;

/// <summary>A change of many messages, which runs in the console and needs no page.</summary>
/// <param name="Cluster">How the audit log names the cluster.</param>
/// <param name="User">Who started it; null in a console without a login.</param>
/// <param name="Change">Its entry in the audit log. The number of messages becomes the new value.</param>
public sealed record Job(string Cluster, string? User, Change Change)
{
    public BackgroundWork Work { get; } = new();
}

/// <summary>
/// Runs jobs, one at a time for each subject, and records how each has ended, also by a stop or a kill of the console. Thread-safe.
/// </summary>
public sealed class JobList(ConsoleOptions options, AuditLog audit, TimeProvider time, ILogger<JobList> logger) : IHostedService
{
    public const string Cancelled = "it was cancelled before its end";
    public const string Interrupted = "it was interrupted, because the console stopped";

    /// <summary>How long pages show a job after its end.</summary>
    private static readonly TimeSpan Shown = TimeSpan.FromHours(1);

    /// <summary>A job that takes longer to stop is recorded at the next start.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Cluster, string Subject), (Job Job, Task<DateTimeOffset> End)> _jobs = [];
    private volatile bool _isStopping;

    public IReadOnlyList<Job> Of(string cluster)
    {
        var oldest = time.GetUtcNow() - Shown;
        lock (_gate)
        {
            foreach (var (key, (_, end)) in _jobs)
                if (end.IsCompletedSuccessfully && end.Result < oldest) _jobs.Remove(key);
            return [.. _jobs.Values.Select(static one => one.Job).Where(job => job.Cluster == cluster)];
        }
    }

    /// <param name="run">Receives the function to call after each message that it has changed.</param>
    /// <returns>False when a job for the same subject is running.</returns>
    public bool TryStart(Job job, Func<Action, Task> run, Action<Change, string?> record)
    {
        var key = (job.Cluster, job.Change.Subject);
        lock (_gate)
        {
            if (_jobs.TryGetValue(key, out var last) && last.Job.Work.IsRunning) return false;
            _jobs[key] = (job, Task.Run(() => RunAsync(job, run, record)));
            return true;
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.DataFolder is { } folder)
        {
            JobMark.TakeAbandoned(folder, entry =>
                audit.Add(entry.User, entry.Cluster, new(entry.Action, entry.Subject, entry.Before, entry.After), entry.Problem));
        }

        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        _isStopping = true;
        List<(Job Job, Task<DateTimeOffset> End)> all;
        lock (_gate) all = [.. _jobs.Values];
        foreach (var (job, _) in all) job.Work.Cancel();
        Task ended = Task.WhenAll(all.Select(static one => one.End));
        await ended.WaitAsync(StopLimit, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <returns>When the job has ended.</returns>
    private async Task<DateTimeOffset> RunAsync(Job job, Func<Action, Task> run, Action<Change, string?> record)
    {
        var (work, change) = (job.Work, job.Change);
        var afterKill = new AuditEntry(time.GetUtcNow(), job.User, job.Cluster, change.Action, change.Subject, null, null, Interrupted);
        using var mark = options.DataFolder is { } folder ? JobMark.TryCreate(folder, afterKill, logger) : null;
        await work.RunAsync(_ => run(CountMessage), Describe).ConfigureAwait(false);
        var problem = work.State != WorkState.Cancelled ? work.Problem : _isStopping ? Interrupted : Cancelled;
        record(change with { After = work.Succeeded.ToString(CultureInfo.InvariantCulture) }, problem);
        return time.GetUtcNow();

        void CountMessage()
        {
            work.AddSucceeded();
            mark?.CountMessage();
        }
    }

    private static string Describe(Exception e) =>
        AclRefusal.Of(e)?.Text ?? (e is Client.RocketMQException { Advice: { } advice } ? $"{e.Message}. → {advice}" : e.Message);
}

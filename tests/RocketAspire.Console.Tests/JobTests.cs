using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The audit log tells how each job has ended.</summary>
public sealed class JobTests : TemporaryFolderCase
{
    private readonly ConsoleOptions _options;
    private readonly AuditLog _audit;

    public JobTests()
    {
        _options = new() { NameServers = ["127.0.0.1:1"], DataFolder = Folder["data"] };
        _audit = new(_options, TimeProvider.System, NullLogger<AuditLog>.Instance);
    }

    [Fact]
    public async Task A_cancelled_job_is_recorded_with_its_count()
    {
        var job = await StartEndlessAsync(NewList());

        job.Work.Cancel();

        await Eventually.TrueAsync("the entry", () => _audit.Entries.Count > 0);
        Assert.Equal(("2", JobList.Cancelled), OnlyEntry());
    }

    [Fact]
    public async Task A_stop_of_the_console_is_recorded_once()
    {
        var jobs = NewList();
        await StartEndlessAsync(jobs);

        await jobs.StopAsync(Ct);
        await NewList().StartAsync(Ct);

        Assert.Equal(("2", JobList.Interrupted), OnlyEntry());
    }

    [Fact]
    public async Task A_second_console_on_the_same_folder_leaves_a_running_job_alone()
    {
        var jobs = NewList();
        await StartEndlessAsync(jobs);

        await NewList().StartAsync(Ct);

        Assert.Empty(_audit.Entries);
        Assert.Single(Directory.GetFiles(Folder["data"], "job-*"));
        await jobs.StopAsync(Ct);
    }

    [Fact]
    public async Task A_subject_has_one_job_at_a_time()
    {
        var jobs = NewList();
        var first = await StartEndlessAsync(jobs);

        Assert.False(jobs.TryStart(NewJob(), static _ => Task.CompletedTask, Record));

        Assert.Same(first, Assert.Single(jobs.Of("production")));
        Assert.Empty(jobs.Of("staging"));
        await jobs.StopAsync(Ct);
    }

    [Fact]
    public async Task A_job_that_fails_before_its_first_message_is_recorded()
    {
        var jobs = NewList();

        jobs.TryStart(NewJob(), static _ => throw new InvalidOperationException("no route"), Record);
        await jobs.StopAsync(Ct);

        Assert.Equal(("0", "no route"), OnlyEntry());
    }

    private static Job NewJob() => new("production", "alice", new("Messages sent again", "%DLQ%billing"));

    private JobList NewList() => new(_options, _audit, TimeProvider.System, NullLogger<JobList>.Instance);

    private void Record(Change change, string? problem) => _audit.Add("alice", "production", change, problem);

    private (string? Count, string? Problem) OnlyEntry()
    {
        var entry = Assert.Single(_audit.Entries);
        return (entry.After, entry.Problem);
    }

    private async Task<Job> StartEndlessAsync(JobList jobs)
    {
        var job = NewJob();
        Assert.True(jobs.TryStart(job, RunAsync, Record));
        await Eventually.TrueAsync("two messages", () => job.Work.Succeeded == 2);
        return job;

        Task RunAsync(Action countMessage)
        {
            countMessage();
            countMessage();
            return Task.Delay(Timeout.Infinite, job.Work.Token);
        }
    }
}

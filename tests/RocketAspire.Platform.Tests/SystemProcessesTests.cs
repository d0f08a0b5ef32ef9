using System.Diagnostics;
using RocketAspire.TestSupport;

namespace RocketAspire.Platform.Tests;

public sealed class SystemProcessesTests
{
    private static SystemProcesses Processes => SystemProcesses.Current;

    [Fact]
    public async Task A_process_that_was_paused_twice_is_silent_until_one_resume()
    {
        using var shell = StartShell();
        await AskAsync(shell, "first");
        Processes.Pause(shell.Id);
        Processes.Pause(shell.Id);

        var answer = AskAsync(shell, "second");
        await Assert.ThrowsAsync<TimeoutException>(() => answer.WaitAsync(TimeSpan.FromMilliseconds(300), Ct));
        Processes.Resume(shell.Id);

        await answer;
    }

    [Fact]
    public async Task A_paused_process_can_be_killed()
    {
        using var shell = StartShell();
        await AskAsync(shell, "first");
        Processes.Pause(shell.Id);

        Processes.Kill(shell.Id);

        Assert.Equal(137, await shell.ExitAsync(Eventually.Limit));
    }

    [Fact]
    public async Task A_tree_has_the_children_of_a_process_and_not_its_parent()
    {
        using var shell = StartShell();
        await AskAsync(shell, "first");

        var own = Processes.TreeOf(Environment.ProcessId);

        Assert.Equal(Environment.ProcessId, own[0]);
        Assert.Contains(shell.Id, own);
        Assert.DoesNotContain(Environment.ProcessId, Processes.TreeOf(shell.Id));
    }

    [Fact]
    public void A_process_that_is_gone_is_reported()
    {
        const int NoProcess = 2_000_000_000;

        Assert.Throws<InvalidOperationException>(() => Processes.Kill(NoProcess));
        Assert.Throws<InvalidOperationException>(() => Processes.Pause(NoProcess));
        Assert.Throws<InvalidOperationException>(() => Processes.Resume(NoProcess));
    }

    [Fact]
    public void A_sleep_lasts_about_its_time_or_longer()
    {
        var since = Stopwatch.GetTimestamp();

        Processes.Sleep(30);

        Assert.InRange(Stopwatch.GetElapsedTime(since), TimeSpan.FromMilliseconds(10), TimeSpan.MaxValue);
    }

    private static RunningProgram StartShell() => new(new ProcessStartInfo(Processes.HasShell ? "sh" : "cmd.exe"));

    /// <summary>Ends when the shell has printed the word.</summary>
    private static async Task AskAsync(RunningProgram shell, string word)
    {
        await shell.Input.WriteLineAsync($"echo {word}");
        await shell.SaysAsync(word, Eventually.Limit);
    }
}

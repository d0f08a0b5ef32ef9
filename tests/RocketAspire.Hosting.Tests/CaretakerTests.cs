using System.Diagnostics;
using System.Globalization;
using RocketAspire.Platform;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

/// <summary>The shell that removes what a killed AppHost leaves behind.</summary>
public sealed class CaretakerTests
{
    private const string LastNumber = "/proc/sys/kernel/ns_last_pid";

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_process_that_got_the_number_of_a_node_lives_on_and_is_not_waited_for()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.UserName == "root", "only root chooses the number of a process");
        using var caretaker = Start();
        using var node = Sleep();
        using var folder = new TemporaryFolder();
        var store = Directory.CreateDirectory(folder["store"]).FullName;
        await caretaker.StandardInput.WriteAsync($"process {node.Id}\nfolder {store}\n");
        await caretaker.StandardInput.FlushAsync(TestContext.Current.CancellationToken);
        await Eventually.TrueAsync("the caretaker to wait for another line", () => IsReading(caretaker.Id));
        var started = node.StartTime;
        await EndAsync(node);
        using var other = SleepAs(node.Id, started);
        caretaker.StandardInput.Close();
        await Eventually.TrueAsync("the folder to be removed", () => !Directory.Exists(store), TimeSpan.FromSeconds(40));
        await caretaker.EndedAsync();
        Assert.False(other.HasExited);
        await EndAsync(other);
    }

    [Fact]
    public async Task A_folder_stays_when_a_node_has_failed_in_it()
    {
        Assert.SkipUnless(SystemProcesses.Current.HasShell, "the caretaker is a shell script");
        using var caretaker = Start();
        using var folder = new TemporaryFolder();
        using var failed = ScratchFolder.CreateAt(folder["rocketaspire-a"]);
        ScratchFolder.KeepAfterFailure(failed.Path, "a reason");
        var other = Directory.CreateDirectory(folder["rocketaspire-b"]).FullName;
        await caretaker.StandardInput.WriteAsync($"folder {failed.Path}\nfolder {other}\n");

        caretaker.StandardInput.Close();

        await Eventually.TrueAsync("the later folder to be removed", () => !Directory.Exists(other));
        Assert.True(Directory.Exists(failed.Path));
        await EndAsync(caretaker);
    }

    private static Process Start()
    {
        using var script = new StreamReader(
            typeof(RocketMQClusterResource).Assembly.GetManifestResourceStream("RocketAspire.Hosting.Lifetime.caretaker.sh")!);
        return Process.Start(new ProcessStartInfo("sh", ["-c", script.ReadToEnd()]) { RedirectStandardInput = true })!;
    }

    private static Process Sleep() => Process.Start("sleep", "600");

    /// <summary>Others may take the number first; it comes free again when they end.</summary>
    /// <param name="after">Linux counts start times in steps of 10 ms, and only this test reuses a number within one step.</param>
    private static Process SleepAs(int id, DateTime after)
    {
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < TimeSpan.FromMinutes(2);)
        {
            File.WriteAllText(LastNumber, (id - 1).ToString(CultureInfo.InvariantCulture));
            var process = Sleep();
            if (process.Id == id && process.StartTime > after) return process;
            process.KillAndWait();
            process.Dispose();
        }

        throw new TimeoutException($"another process keeps the number {id}");
    }

    /// <summary>The call in which the process waits, and its first argument: standard input.</summary>
    private static bool IsReading(int id) =>
        File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{id}/syscall")).Split(' ') is [_, "0x0", ..];

    private static async Task EndAsync(Process process)
    {
        process.Kill();
        await process.EndedAsync();
    }
}

using System.Diagnostics;
using RocketAspire.Platform;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

/// <summary>The shell that removes what a killed AppHost leaves behind.</summary>
public sealed class CaretakerTests : TemporaryFolderCase
{
    private static readonly string Script = ReadScript();

    /// <summary>A folder stands for /proc, and the script counts its pauses instead of making them.</summary>
    [Theory]
    [InlineData(100, true)]
    [InlineData(101, false)]
    public async Task A_node_is_waited_for_and_a_process_that_got_its_number_is_not(int laterStart, bool isWaitedFor)
    {
        Assert.SkipUnless(SystemProcesses.Current.HasShell, "the caretaker is a shell script");
        Directory.CreateDirectory(Folder["proc/self"]);
        var (node, store) = (Directory.CreateDirectory(Folder[$"proc/{Environment.ProcessId}"]).FullName, Folder["store"]);
        Directory.CreateDirectory(store);
        // The pipe shows when the caretaker has read the first start time.
        Assert.Equal((0, ""), await Programs.RunAsync(node, null, "mkfifo", "stat"));
        using var caretaker = Start("sleep() { echo >>pauses; }\n" + Script.Replace("/proc/", "proc/"), Folder.Path);
        await caretaker.StandardInput.WriteAsync($"process {Environment.ProcessId}\nfolder {store}\n");
        await caretaker.StandardInput.FlushAsync(TestContext.Current.CancellationToken);
        var change = $"echo '{Stat(100)}' >stat && rm stat && echo '{Stat(laterStart)}' >stat";
        Assert.Equal((0, ""), await Programs.RunAsync(node, null, "sh", "-c", change));

        caretaker.StandardInput.Close();

        await caretaker.EndedAsync();
        Assert.False(Directory.Exists(store));
        Assert.Equal(isWaitedFor, File.ReadAllLines(Folder["pauses"]).Length > 60);

        static string Stat(int start) => $"1 (a) node) {string.Join(' ', Enumerable.Repeat(0, 19))} {start} 0";
    }

    [Fact]
    public async Task A_folder_stays_when_a_node_has_failed_in_it()
    {
        Assert.SkipUnless(SystemProcesses.Current.HasShell, "the caretaker is a shell script");
        using var caretaker = Start(Script);
        using var failed = ScratchFolder.CreateAt(Folder["rocketaspire-a"]);
        ScratchFolder.KeepAfterFailure(failed.Path, "a reason");
        var other = Directory.CreateDirectory(Folder["rocketaspire-b"]).FullName;
        await caretaker.StandardInput.WriteAsync($"folder {failed.Path}\nfolder {other}\n");

        caretaker.StandardInput.Close();

        await Eventually.TrueAsync("the later folder to be removed", () => !Directory.Exists(other));
        Assert.True(Directory.Exists(failed.Path));
        caretaker.Kill();
        await caretaker.EndedAsync();
    }

    private static Process Start(string script, string folder = "") =>
        Process.Start(new ProcessStartInfo("sh", ["-c", script]) { RedirectStandardInput = true, WorkingDirectory = folder })!;

    private static string ReadScript()
    {
        using var script = new StreamReader(
            typeof(RocketMQClusterResource).Assembly.GetManifestResourceStream("RocketAspire.Hosting.Lifetime.caretaker.sh")!);
        return script.ReadToEnd();
    }
}

using System.Globalization;
using System.Runtime.InteropServices;

namespace RocketAspire.TestSupport;

public static partial class Signals
{
    public const int Interrupt = 2;
    public const int Kill = 9;
    public const int Terminate = 15;

    private const string NoProc = "only Linux lists the processes in /proc";

    public static int Continue => ChildProcesses.Continue;

    public static int Stop => ChildProcesses.Stop;

    /// <summary>Skips the test on Windows.</summary>
    public static void Send(int processId, int signal)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no signals");
        Assert.Equal(0, SendSignal(processId, signal));
    }

    /// <summary>Processes whose command line holds a text, such as the folder of one test. Skips the test outside Linux.</summary>
    public static IReadOnlyList<int> ProcessesWith(string text)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), NoProc);
        var found = new List<int>();
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (
                !int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var id)
                || id == Environment.ProcessId
            )
            {
                continue;
            }
            try
            {
                if (File.ReadAllText(Path.Combine(folder, "cmdline")).Contains(text, StringComparison.Ordinal)) found.Add(id);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Gone meanwhile.
            }
        }
        return found;
    }

    /// <summary>0 for a process that has ended.</summary>
    public static int ParentOf(int processId)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), NoProc);
        try
        {
            var stat = File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}/stat"));
            return int.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[1], CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return 0;
        }
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);
}

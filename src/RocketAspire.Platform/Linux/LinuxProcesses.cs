using System.Globalization;
using System.Runtime.InteropServices;
using RocketAspire.Platform.Unix;

namespace RocketAspire.Platform.Linux;

internal sealed partial class LinuxProcesses() : UnixProcesses(stopSignal: 19, continueSignal: 18)
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);

    public override bool SharesKernelWithContainers => true;

    public override void Pause(int processId)
    {
        base.Pause(processId);
        // On a busy machine its threads run on until one of them takes the signal.
        SpinWait.SpinUntil(() => StatusOf(processId) is [] or ["T", ..], StopLimit);
    }

    public override bool TryTrimMemory()
    {
        try
        {
            _ = Trim(0);
            return true;
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            return false;
        }
    }

    protected override IEnumerable<int> WithVariable(string variable, int? known) => AllIds().Where(id =>
    {
        try
        {
            return File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{id}/environ")).Split('\0').Contains(variable);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It has ended, or belongs to another user.
            return false;
        }
    });

    protected override IEnumerable<(int Id, int Parent)> Parents()
    {
        foreach (var id in AllIds())
        {
            if (StatusOf(id) is [_, var parent, ..]) yield return (id, int.Parse(parent, CultureInfo.InvariantCulture));
        }
    }

    private static IEnumerable<int> AllIds() => Directory.EnumerateDirectories("/proc")
        .Select(static path => int.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : 0)
        .Where(static id => id > 0);

    /// <summary>The state, the parent and further fields; none when the process is gone.</summary>
    private static string[] StatusOf(int processId)
    {
        try
        {
            // "PID (NAME) STATE PARENT …"; the name may hold blanks and brackets.
            var line = File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}/stat"));
            return line[(line.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <param name="left">The bytes to keep at the end of the heap.</param>
    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint left);
}

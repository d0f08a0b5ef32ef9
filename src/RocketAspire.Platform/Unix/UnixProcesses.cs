using System.Diagnostics;
using System.Runtime.InteropServices;

namespace RocketAspire.Platform.Unix;

internal abstract partial class UnixProcesses(int stopSignal, int continueSignal) : SystemProcesses
{
    private const int KillSignal = 9;
    private const int TerminateSignal = 15;

    public override string? ProgramExtension => null;

    public override bool HasShell => true;

    public override int? ParentId => GetParent();

    public override bool IsOutputClosed
    {
        get
        {
            // struct pollfd for descriptor 1. POLLERR and POLLHUP are 8 and 16 on both systems; macOS reports them only beside POLLOUT (4).
            Span<int> request = [1, 4];
            return Poll(request, 1, 0) > 0 && ((request[1] >> 16) & (8 | 16)) != 0;
        }
    }

    /// <summary>Asking for the position (SEEK_CUR, 1) fails for a pipe or a socket.</summary>
    public override bool IsOutputPipe => Seek(1, 0, 1) < 0;

    public override ProcessFamily StartFamily(ProcessStartInfo start)
    {
        var mark = $"ROCKETMQ_RUN_{Guid.NewGuid():N}";
        start.Environment[mark] = "1";
        UnixFamily.LetChildrenEndOnBrokenPipes();
        var first = Process.Start(start)!;
        return new UnixFamily(first, () => WithVariable(mark + "=1", first.HasExited ? null : first.Id));
    }

    public override void Kill(int processId) => Send(processId, KillSignal);

    public override void Pause(int processId) => Send(processId, stopSignal);

    public override void Resume(int processId) => Send(processId, continueSignal);

    public override bool Terminate(int processId) => SendSignal(processId, TerminateSignal) == 0;

    public override bool IsLeft(int processId) => SendSignal(-processId, 0) == 0 || SendSignal(processId, 0) == 0;

    /// <summary>Returns this user's processes that were started with the variable.</summary>
    /// <param name="variable">NAME=value.</param>
    /// <param name="known">One that has it, for a system that hides the variables of some.</param>
    protected abstract IEnumerable<int> WithVariable(string variable, int? known);

    private static void Send(int processId, int signal)
    {
        // A group of that number is of no other process: its own number stays taken as long as the group lives.
        if (SendSignal(-processId, signal) != 0 && SendSignal(processId, signal) != 0)
            throw new InvalidOperationException($"process {processId} can't be signalled: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(Span<int> requests, nuint count, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "lseek")]
    private static partial nint Seek(int file, nint offset, int whence);

    [LibraryImport("libc", EntryPoint = "getppid")]
    private static partial int GetParent();
}

using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace RocketAspire.TestSupport;

public static partial class ChildProcesses
{
    // Linux and macOS give these signals the same numbers.
    public const int HangUp = 1;
    public const int Interrupt = 2;
    public const int Quit = 3;
    public const int Terminate = 15;

    /// <summary>Enough for a program's start and end on a busy machine.</summary>
    private static readonly TimeSpan ExitLimit = TimeSpan.FromMinutes(1);

    /// <summary>SIGSTOP.</summary>
    public static int Stop => OperatingSystem.IsMacOS() ? 17 : 19;

    /// <summary>SIGCONT.</summary>
    public static int Continue => OperatingSystem.IsMacOS() ? 19 : 18;

    /// <summary>Prepares for <see cref="AskToStop"/>: a key reaches all processes of a console, so the child gets its own.</summary>
    public static ProcessStartInfo Stoppable(this ProcessStartInfo start)
    {
        start.CreateNoWindow = true;
        return start;
    }

    /// <summary>Sends the signal. Windows has none, so there it presses Ctrl+Break.</summary>
    /// <param name="process">Started as <see cref="Stoppable"/>.</param>
    /// <param name="signal">Its number on Linux and macOS.</param>
    public static void AskToStop(this Process process, int signal = Terminate)
    {
        if (OperatingSystem.IsWindows()) TestProgram.PressKey(process.Id);
        else Send(process, signal);
    }

    /// <summary>Freezes all of its threads; its connections stay open.</summary>
    public static void Pause(this Process process)
    {
        if (OperatingSystem.IsWindows()) Marshal.ThrowExceptionForHR(NtSuspendProcess(process.SafeHandle));
        else Send(process, Stop);
    }

    public static void Resume(this Process process)
    {
        if (OperatingSystem.IsWindows()) Marshal.ThrowExceptionForHR(NtResumeProcess(process.SafeHandle));
        else Send(process, Continue);
    }

    /// <exception cref="TimeoutException">It went on for a minute, and was killed.</exception>
    public static async Task EndedAsync(this Process process)
    {
        using var limit = new CancellationTokenSource(ExitLimit);
        try
        {
            await process.WaitForExitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"waited {ExitLimit.TotalSeconds:0} s in vain for the end of process {process.Id}");
        }
    }

    /// <summary>Kills it and waits for its end, because Windows deletes no file that a process still has open.</summary>
    public static void KillAndWait(this Process process, bool entireProcessTree = false)
    {
        try
        {
            process.Kill(entireProcessTree);
        }
        catch (ArgumentOutOfRangeException) when (Wine.IsInUse)
        {
            // The search for children, which .NET also runs before the kill, has met an ending process. Wine gives it no valid start time.
            process.Kill();
        }

        if (!process.WaitForExit(ExitLimit)) throw new TimeoutException($"process {process.Id} was killed and didn't end");
    }

    private static void Send(Process process, int signal)
    {
        if (SendSignal(process.Id, signal) != 0) throw new Win32Exception();
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);

    [LibraryImport("ntdll.dll")]
    private static partial int NtSuspendProcess(SafeHandle process);

    [LibraryImport("ntdll.dll")]
    private static partial int NtResumeProcess(SafeHandle process);
}

using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace RocketAspire.Platform.Windows;

[SupportedOSPlatform("windows")]
internal sealed partial class WindowsProcesses : SystemProcesses
{
    private const uint SuspendResumeAccess = 0x2;
    private const uint TimerAccess = 0x1F0003;
    private const uint HighResolutionTimer = 0x2;

    /// <summary>What Linux and macOS report after SIGKILL, so that a dashboard can tell a kill from a failure.</summary>
    private const int KilledExitCode = 137;

    private readonly Dictionary<(int Id, DateTime Start), HashSet<int>> _suspended = [];

    public override string? ProgramExtension => ".exe";

    public override bool HasShell => false;

    /// <summary>A parent that redirects the output may give this process a hidden console of its own.</summary>
    public override string? TerminalPath => null;

    public override int? ParentId => null;

    public override bool ShellKeepsBytes => false;

    /// <summary>The state 4 means closing.</summary>
    public override bool IsOutputClosed => OutputPipeState() == 4;

    public override bool IsOutputPipe => OutputPipeState() is not null;

    protected override IEnumerable<string> ProgramFolders => base.ProgramFolders.Select(static folder => folder.Trim('"')).Prepend("");

    public override ProcessFamily StartFamily(ProcessStartInfo start) => WindowsFamily.Start(start);

    public override void Kill(int processId) => Use(processId, static process =>
    {
        if (TerminateProcess(process.SafeHandle, KilledExitCode) == 0) throw new Win32Exception();
    });

    /// <summary>Windows suspends threads, not processes. A thread may start another one meanwhile, so it looks until none is new.</summary>
    public override void Pause(int processId)
    {
        lock (_suspended)
        {
            var process = Identify(processId);
            if (!_suspended.TryGetValue(process, out var threads)) _suspended[process] = threads = [];
            while (ThreadsOf(processId).FindAll(threads.Add) is { Count: > 0 } running)
            {
                foreach (var id in running) UseThread(id, SuspendThread);
            }
        }
    }

    /// <summary>Once for each thread that was suspended here. Windows counts suspensions, and the garbage collector has its own.</summary>
    public override void Resume(int processId)
    {
        lock (_suspended)
        {
            if (!_suspended.Remove(Identify(processId), out var threads)) return;
            foreach (var id in ThreadsOf(processId).FindAll(threads.Contains)) UseThread(id, ResumeThread);
        }
    }

    public override void Sleep(int milliseconds)
    {
        // A negative time counts from now, in units of 100 ns. Windows has such timers since version 1803.
        var due = -milliseconds * TimeSpan.TicksPerMillisecond;
        using var timer = CreateTimer(0, 0, HighResolutionTimer, TimerAccess);
        if (timer.IsInvalid || SetTimer(timer, in due, 0, 0, 0, 0) == 0 || Wait(timer, Timeout.Infinite) != 0) base.Sleep(milliseconds);
    }

    /// <summary>Without this call, <see cref="Console"/> uses a code page that lacks most characters, also in files and pipes.</summary>
    public override void UseUnicodeConsole()
    {
        var utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        try
        {
            // UTF-16 changes no code page. UTF-8 would, and older terminals then lose typed characters.
            if (!Console.IsInputRedirected) Console.InputEncoding = Encoding.Unicode;
            if (!Console.IsOutputRedirected || !Console.IsErrorRedirected)
            {
                // The code page belongs to the terminal, which outlives this process.
                var before = GetOutputCodePage();
                Console.OutputEncoding = utf8;
                AppDomain.CurrentDomain.ProcessExit += (_, _) => SetOutputCodePage(before);
            }
        }
        catch (IOException)
        {
            // The process has no terminal.
        }

        if (Console.IsInputRedirected) Console.SetIn(new StreamReader(Console.OpenStandardInput(), utf8));
        if (Console.IsOutputRedirected) Console.SetOut(new StreamWriter(Console.OpenStandardOutput(), utf8) { AutoFlush = true });
        if (Console.IsErrorRedirected) Console.SetError(new StreamWriter(Console.OpenStandardError(), utf8) { AutoFlush = true });
    }

    /// <summary>Programs such as npm are scripts, beside which a file without an extension is meant for other shells.</summary>
    protected override IEnumerable<string> ProgramNames(string command) => ((string[])[".com", ".exe", ".bat", ".cmd"])
        .Select(extension => command.EndsWith(extension, StringComparison.OrdinalIgnoreCase) ? command : command + extension);

    protected override IEnumerable<(int Id, int Parent)> Parents() => WindowsProcessList.Read();

    /// <summary>An orphan keeps the id of its parent, which a younger process may have by now.</summary>
    protected override bool IsChild(int processId, int parentId)
    {
        try
        {
            return Identify(processId).Start >= Identify(parentId).Start;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Null when standard output is no pipe.</summary>
    private static uint? OutputPipeState()
    {
        // FILE_PIPE_LOCAL_INFORMATION (class 24) has ten numbers. The ninth is the state.
        const int StandardOutput = -11;
        Span<uint> pipe = stackalloc uint[10];
        return QueryFile(GetStandardHandle(StandardOutput), stackalloc nint[2], pipe, sizeof(uint) * 10, 24) == 0 ? pipe[8] : null;
    }

    /// <summary>With its start, since Windows soon gives an id to another process.</summary>
    private static (int Id, DateTime Start) Identify(int processId)
    {
        var start = DateTime.MinValue;
        Use(processId, process => start = process.StartTime.ToUniversalTime());
        return (processId, start);
    }

    private static List<int> ThreadsOf(int processId)
    {
        var ids = new List<int>();
        Use(processId, process => ids.AddRange(process.Threads.Cast<ProcessThread>().Select(static thread => thread.Id)));
        return ids;
    }

    private static void Use(int processId, Action<Process> action)
    {
        try
        {
            using var process = Process.GetProcessById(processId);
            action(process);
        }
        catch (Exception e) when (e is ArgumentException or Win32Exception)
        {
            throw new InvalidOperationException($"process {processId} can't be reached: {e.Message}", e);
        }
    }

    /// <summary>Does nothing when the thread has ended or is ending, which is also the only reason for the call to fail.</summary>
    private static void UseThread(int threadId, Func<SafeWaitHandle, int> call)
    {
        const int AccessDenied = 5;
        using var thread = OpenThread(SuspendResumeAccess, 0, threadId);
        if (!thread.IsInvalid) call(thread);
        else if (Marshal.GetLastPInvokeError() == AccessDenied)
            throw new InvalidOperationException($"thread {threadId} can't be reached: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int TerminateProcess(SafeProcessHandle process, int exitCode);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial SafeWaitHandle OpenThread(uint access, int inherits, int threadId);

    [LibraryImport("kernel32.dll")]
    private static partial int SuspendThread(SafeWaitHandle thread);

    [LibraryImport("kernel32.dll")]
    private static partial int ResumeThread(SafeWaitHandle thread);

    [LibraryImport("kernel32.dll", EntryPoint = "CreateWaitableTimerExW")]
    private static partial SafeWaitHandle CreateTimer(nint security, nint name, uint flags, uint access);

    [LibraryImport("kernel32.dll", EntryPoint = "SetWaitableTimer")]
    private static partial int SetTimer(SafeWaitHandle timer, in long due, int periodMs, nint callback, nint argument, int wakesMachine);

    [LibraryImport("kernel32.dll", EntryPoint = "WaitForSingleObject")]
    private static partial int Wait(SafeWaitHandle handle, int milliseconds);

    [LibraryImport("kernel32.dll", EntryPoint = "GetStdHandle")]
    private static partial nint GetStandardHandle(int which);

    [LibraryImport("ntdll.dll", EntryPoint = "NtQueryInformationFile")]
    private static partial int QueryFile(nint file, Span<nint> status, Span<uint> information, uint length, int informationClass);

    [LibraryImport("kernel32.dll", EntryPoint = "GetConsoleOutputCP")]
    private static partial uint GetOutputCodePage();

    [LibraryImport("kernel32.dll", EntryPoint = "SetConsoleOutputCP")]
    private static partial void SetOutputCodePage(uint codePage);
}

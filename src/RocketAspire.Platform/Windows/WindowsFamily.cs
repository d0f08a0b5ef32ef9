using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace RocketAspire.Platform.Windows;

/// <summary>A job object holds the members. Windows ends them when its handle closes, and so also when this process is killed.</summary>
[SupportedOSPlatform("windows")]
internal sealed partial class WindowsFamily : ProcessFamily
{
    private const int Accounting = 1;
    private const int ExtendedLimits = 9;
    private const uint KillOnClose = 0x2000;

    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(5);

    /// <summary>A program may start others before it has joined its job. They inherit this one, which ends with this process.</summary>
    private static readonly Lazy<SafeWaitHandle> Outer = new(static () =>
    {
        var job = NewJob();
        using var own = Process.GetCurrentProcess();
        return Assign(job, own.SafeHandle) != 0 ? job : throw new Win32Exception();
    });

    private readonly SafeWaitHandle _job;

    private WindowsFamily(Process first, SafeWaitHandle job)
        : base(first) => _job = job;

    public static WindowsFamily Start(ProcessStartInfo start)
    {
        _ = Outer.Value;
        var (job, process) = (NewJob(), Process.Start(BatchFile.Wrap(start))!);
        // This fails for a program that has ended already.
        _ = Assign(job, process.SafeHandle);
        return new(process, job);
    }

    /// <summary>A console sends its events to all of its processes.</summary>
    protected override void Pass(PosixSignal signal)
    {
    }

    protected override async Task EndAsync()
    {
        if (TerminateJob(_job, 1) == 0 || !First.HasExited) First.Kill(entireProcessTree: true);
        // The members may have files open until they have ended.
        for (var begin = Stopwatch.GetTimestamp(); HasMembers() && Stopwatch.GetElapsedTime(begin) < EndLimit;)
            await Task.Delay(TimeSpan.FromMilliseconds(20)).ConfigureAwait(false);
        _job.Dispose();
    }

    private static SafeWaitHandle NewJob()
    {
        // JOBOBJECT_EXTENDED_LIMIT_INFORMATION has 144 bytes, or 112 in a 32-bit process. The flags follow two times of 64 bits.
        Span<uint> limits = stackalloc uint[Environment.Is64BitProcess ? 36 : 28];
        limits.Clear();
        limits[4] = KillOnClose;
        var job = CreateJob(0, 0);
        return SetInformation(job, ExtendedLimits, limits, limits.Length * sizeof(uint)) != 0 ? job : throw new Win32Exception();
    }

    /// <summary>ActiveProcesses is the eleventh of twelve numbers in JOBOBJECT_BASIC_ACCOUNTING_INFORMATION.</summary>
    private bool HasMembers()
    {
        Span<uint> counts = stackalloc uint[12];
        return QueryInformation(_job, Accounting, counts, counts.Length * sizeof(uint), 0) != 0 && counts[10] > 0;
    }

    [LibraryImport("kernel32.dll", EntryPoint = "CreateJobObjectW")]
    private static partial SafeWaitHandle CreateJob(nint security, nint name);

    [LibraryImport("kernel32.dll", EntryPoint = "SetInformationJobObject", SetLastError = true)]
    private static partial int SetInformation(SafeWaitHandle job, int informationClass, Span<uint> information, int length);

    [LibraryImport("kernel32.dll", EntryPoint = "QueryInformationJobObject")]
    private static partial int QueryInformation(SafeWaitHandle job, int informationClass, Span<uint> information, int length, nint written);

    [LibraryImport("kernel32.dll", EntryPoint = "AssignProcessToJobObject", SetLastError = true)]
    private static partial int Assign(SafeWaitHandle job, SafeProcessHandle process);

    [LibraryImport("kernel32.dll", EntryPoint = "TerminateJobObject")]
    private static partial int TerminateJob(SafeWaitHandle job, uint exitCode);
}

using System.Diagnostics;
using System.Runtime.InteropServices;

namespace RocketAspire.Platform.Unix;

/// <summary>
/// Finds the members by a variable that they inherit, which also finds those whose parent has ended. A process group of their own would
/// take the terminal from them.
/// </summary>
/// <remarks>
/// CI runners signal the tool's whole group, and container engines only the tool. After a signal to the group, only members in other groups
/// get it again. It still arrives twice where /bin/sh is missing, or when the group gets two different signals within 100 ms. The tool
/// can't tell who sent a SIGINT, so in the foreground of a terminal it passes none on.
/// </remarks>
/// <param name="marked">Returns the running processes that have the variable.</param>
internal sealed partial class UnixFamily(Process first, Func<IEnumerable<int>> marked) : ProcessFamily(first)
{
    private const int Kill = 9;
    private const int BrokenPipe = 13;
    private const int Terminate = 15;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// <c>timeout</c> signals this process and then its group, and systemd signals one process after the other. Equal signals within
    /// this time count as one.
    /// </summary>
    private static readonly TimeSpan SignalWindow = TimeSpan.FromMilliseconds(100);

    // .NET 8 has no Lock.
    private readonly object _gate = new();
    private readonly HashSet<PosixSignal> _pending = [];

    // The members that have had SIGTERM. Many programs take a second one as "stop at once".
    private readonly HashSet<int> _terminated = [];

    // Null once the family is being ended.
    private GroupSignalProbe? _probe = new();

    /// <summary>A terminal sends the signals of its keys to all processes of the group in the foreground.</summary>
    private static bool IsInForeground => ((int[])[0, 1, 2]).Any(static file => ForegroundGroup(file) == OwnGroup());

    /// <summary>
    /// .NET ignores SIGPIPE, and a child inherits that, so its pipe into <c>head</c> would never end. A child doesn't inherit a handler,
    /// and one that does nothing protects this process as well.
    /// </summary>
    public static void LetChildrenEndOnBrokenPipes() =>
        SetHandler(BrokenPipe, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));

    protected override void Pass(PosixSignal signal)
    {
        var isFromKey = signal is PosixSignal.SIGINT or PosixSignal.SIGQUIT && IsInForeground;
        var number = signal switch { PosixSignal.SIGHUP => 1, PosixSignal.SIGINT => 2, PosixSignal.SIGQUIT => 3, _ => Terminate };
        lock (_gate)
        {
            if (!_pending.Add(signal)) return;
        }

        Thread.Sleep(SignalWindow);
        lock (_gate)
        {
            _pending.Remove(signal);
            if (_probe is not { } probe) return;
            _probe = new();
            var groupSignal = probe.End();
            if (!isFromKey) Deliver(number, Members(), groupSignal);
        }
    }

    protected override async Task EndAsync()
    {
        lock (_gate)
        {
            // A signal to the group may have ended the program before this process has handled it.
            var groupSignal = _probe?.End();
            _probe = null;
            Deliver(Terminate, [.. Members().Except(_terminated)], groupSignal);
        }

        // Signal 0 only asks whether a process is there. A member may start another one meanwhile, so the kill repeats.
        for (var (begin, signal) = (Stopwatch.GetTimestamp(), 0); Send(signal) && Stopwatch.GetElapsedTime(begin) < 2 * Grace;)
        {
            await Task.Delay(Pause).ConfigureAwait(false);
            signal = Stopwatch.GetElapsedTime(begin) < Grace ? 0 : Kill;
        }
    }

    /// <param name="groupSignal">The signal that the members in this process's group have received already.</param>
    private void Deliver(int signal, List<int> members, int? groupSignal)
    {
        foreach (var id in members.Where(id => signal != groupSignal || GroupOf(id) != OwnGroup())) _ = SendSignal(id, signal);
        if (signal == Terminate) _terminated.UnionWith(members);
    }

    /// <returns>Whether it has reached a process.</returns>
    private bool Send(int signal) => Members().Count(id => SendSignal(id, signal) == 0) > 0;

    private List<int> Members() => [.. marked().Union(First.HasExited ? [] : [First.Id])];

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendSignal(int processId, int signal);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "tcgetpgrp")]
    private static partial int ForegroundGroup(int file);

    [LibraryImport("libc", EntryPoint = "getpgrp")]
    private static partial int OwnGroup();

    [LibraryImport("libc", EntryPoint = "getpgid")]
    private static partial int GroupOf(int processId);
}

using System.Diagnostics;
using System.Runtime.InteropServices;

namespace RocketAspire.Platform;

internal abstract class ProcessFamily(Process first)
{
    private static readonly PosixSignal[] Signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGQUIT, PosixSignal.SIGHUP];

    protected Process First => first;

    /// <summary>Runs a program to its end, passes signals on to it, and then ends the processes that it has left.</summary>
    /// <param name="signalled">Tells of a signal before the start. Later, the program decides what a signal means.</param>
    /// <param name="abort">Ends the program.</param>
    /// <exception cref="System.ComponentModel.Win32Exception">The system can't run the program.</exception>
    public static async Task<int> RunAsync(ProcessStartInfo start, CancellationToken signalled, CancellationToken abort)
    {
        // A signal that arrives while the program starts waits for it.
        var started = new TaskCompletionSource<ProcessFamily>();
        var handlers = Array.ConvertAll(Signals, signal => PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            _ = started.Task.ContinueWith(family => family.Result.Pass(signal), TaskScheduler.Default);
        }));
        try
        {
            signalled.ThrowIfCancellationRequested();
            var family = SystemProcesses.Current.StartFamily(start);
            using var program = family.First;
            started.SetResult(family);
            await program.WaitForExitAsync(abort).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await family.EndAsync().ConfigureAwait(false);
            await program.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
            return program.ExitCode;
        }
        finally
        {
            foreach (var handler in handlers) handler.Dispose();
        }
    }

    /// <summary>Passes on a signal that this process has received, unless the family has received it too.</summary>
    protected abstract void Pass(PosixSignal signal);

    protected abstract Task EndAsync();
}

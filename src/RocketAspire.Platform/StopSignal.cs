using System.Runtime.InteropServices;

namespace RocketAspire.Platform;

/// <summary>
/// Turns Ctrl+C, Ctrl+Break, SIGTERM and a closed terminal into a request to stop gracefully. A second signal ends the process at once.
/// The program disposes of it when it has stopped.
/// </summary>
internal sealed class StopSignal : IDisposable
{
    /// <summary>Windows ends the process as soon as the handler of a closed window returns, and after five seconds in any case.</summary>
    private static readonly TimeSpan ClosedWindowLimit = TimeSpan.FromSeconds(4);

    private readonly TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopped = new();

    // Never disposed, since a handler may still use it.
    private readonly CancellationTokenSource _cancel = new();
    private readonly PosixSignalRegistration[] _registrations;

    public StopSignal() => _registrations =
    [
        PosixSignalRegistration.Create(PosixSignal.SIGINT, Handle),
        PosixSignalRegistration.Create(PosixSignal.SIGTERM, Handle),
        PosixSignalRegistration.Create(PosixSignal.SIGQUIT, Handle),
        PosixSignalRegistration.Create(PosixSignal.SIGHUP, Handle),
    ];

    public Task Asked => _asked.Task;

    public CancellationToken Token => _cancel.Token;

    public void Dispose()
    {
        _stopped.TrySetResult();
        foreach (var registration in _registrations) registration.Dispose();
    }

    private void Handle(PosixSignalContext context)
    {
        // A terminal that closes and its shell both send SIGHUP, so a second one doesn't end the process.
        var isClosed = context.Signal == PosixSignal.SIGHUP;
        // Another handler may keep the process alive too.
        if (_asked.TrySetResult() || isClosed) context.Cancel = true;
        _cancel.Cancel();
        if (isClosed) _stopped.Task.Wait(ClosedWindowLimit);
    }
}

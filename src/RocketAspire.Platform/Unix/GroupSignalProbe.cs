using System.ComponentModel;
using System.Diagnostics;

namespace RocketAspire.Platform.Unix;

/// <summary>
/// A signal doesn't say whether it was sent to one process or to its whole group. This idle shell in the same group shows it, because
/// only a signal to the group ends it. It also ends with this process, which holds its input.
/// </summary>
internal sealed class GroupSignalProbe
{
    /// <summary>The exit code of a process that a signal has ended is this plus the signal's number.</summary>
    private const int Signalled = 128;

    /// <summary>Without the trap, SIGQUIT would leave a core file.</summary>
    private const string Script = "trap 'exit 131' QUIT; read line";

    private static readonly TimeSpan ExitLimit = TimeSpan.FromSeconds(5);

    private readonly Process? _shell = StartShell();

    /// <summary>Ends the probe. The shell takes a pending signal before it sees the end of its input.</summary>
    /// <returns>The number of the first signal that the group has received since the probe began; null for none.</returns>
    public int? End()
    {
        using var shell = _shell;
        if (shell is null) return null;
        shell.StandardInput.Close();
        return shell.WaitForExit(ExitLimit) && shell.ExitCode > Signalled ? shell.ExitCode - Signalled : null;
    }

    private static Process? StartShell()
    {
        try
        {
            // With all three redirected, .NET leaves the terminal's settings alone.
            return Process.Start(new ProcessStartInfo("/bin/sh", ["-c", Script])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            });
        }
        catch (Win32Exception)
        {
            // Some container images have no shell. There, each signal counts as sent to this process alone.
            return null;
        }
    }
}

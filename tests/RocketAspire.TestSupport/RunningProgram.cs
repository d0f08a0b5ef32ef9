using System.Diagnostics;
using System.Text;

namespace RocketAspire.TestSupport;

/// <summary>A child process whose input and output are pipes with UTF-8. Disposing of it kills it and its children.</summary>
public sealed class RunningProgram : IDisposable
{
    private const int ShownLines = 200;

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    private readonly string _command;
    private readonly ProgramOutput _output;
    private readonly ProgramOutput _errors;
    private int _linesRead;
    private bool _isDisposed;

    /// <summary>Starts the program. Its input stays open until the caller closes <see cref="Input"/>.</summary>
    /// <param name="watch">Gets each line of output and errors, possibly on two threads at once.</param>
    public RunningProgram(ProcessStartInfo start, Action<string>? watch = null)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        start.StandardInputEncoding = start.StandardOutputEncoding = start.StandardErrorEncoding = Utf8;
        _command = string.Join(' ', start.ArgumentList.Prepend(start.FileName));
        TestClock.NoteOutsideWork();
        Process = Process.Start(start)!;
        _output = new(Process.StandardOutput, watch);
        _errors = new(Process.StandardError, watch);
    }

    /// <summary>For the signals of <see cref="ChildProcesses"/>. Don't read its pipes.</summary>
    public Process Process { get; }

    public int Id => Process.Id;

    public bool HasExited => Process.HasExited;

    public StreamWriter Input => Process.StandardInput;

    /// <summary>The standard output so far, unchanged.</summary>
    public string Output => _output.Text;

    /// <summary>The standard error so far, unchanged.</summary>
    public string Errors => _errors.Text;

    public string OutputAndErrors => Output + Errors;

    /// <summary>The complete lines of <see cref="Output"/>, without their line endings.</summary>
    public IReadOnlyList<string> OutputLines => _output.Lines;

    /// <summary>The complete lines of <see cref="Errors"/>, without their line endings.</summary>
    public IReadOnlyList<string> ErrorLines => _errors.Lines;

    /// <summary>Starts a program whose input ends at once, or after the given line.</summary>
    public static RunningProgram WithClosedInput(ProcessStartInfo start, string? line = null)
    {
        var program = new RunningProgram(start);
        if (line is not null) program.Input.WriteLine(line);
        program.Input.Close();
        return program;
    }

    /// <exception cref="TimeoutException">It took longer, and was killed.</exception>
    public static async Task<(int Code, string Output, string Errors)> RunAsync(
        ProcessStartInfo start, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var program = WithClosedInput(start);
        var code = await program.ExitAsync(limit).WaitAsync(cancellationToken).ConfigureAwait(false);
        return (code, program.Output, program.Errors);
    }

    /// <summary>Waits for a complete line of output that contains the text.</summary>
    public Task SaysAsync(string text, TimeSpan limit) =>
        PrintsAsync($"'{text}'", () => OutputLines.Any(line => line.Contains(text, StringComparison.Ordinal)), limit);

    /// <summary>Returns the first line of output that no earlier call has returned.</summary>
    public async Task<string> NextLineAsync(TimeSpan limit)
    {
        await PrintsAsync("another line", () => OutputLines.Count > _linesRead, limit);
        return OutputLines[_linesRead++];
    }

    /// <summary>Waits until the program's output or errors meet a condition.</summary>
    /// <exception cref="InvalidOperationException">Its output ended before that.</exception>
    /// <exception cref="TimeoutException">It took longer.</exception>
    public async Task PrintsAsync(string what, Func<bool> isPrinted, TimeSpan limit)
    {
        try
        {
            await Eventually.TrueAsync(what, () => isPrinted() || (_output.Closed.IsCompleted && _errors.Closed.IsCompleted), limit);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{e.Message} from {this}", e);
        }

        if (!isPrinted()) throw new InvalidOperationException($"the program ended without printing {what}: {this}");
    }

    /// <summary>Waits for the end of the process and of its output, which its children may hold open.</summary>
    /// <exception cref="TimeoutException">It took longer, and still runs.</exception>
    public async Task<int> ExitAsync(TimeSpan limit)
    {
        try
        {
            await Task.WhenAll(Process.WaitForExitAsync(), _output.Closed, _errors.Closed).WaitAsync(limit).ConfigureAwait(false);
            return Process.ExitCode;
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"the program didn't end within {limit.TotalSeconds} s: {this}", e);
        }
    }

    /// <summary>Kills it and its children, and waits for its end.</summary>
    public void Kill()
    {
        if (!HasExited) Process.KillAndWait(entireProcessTree: true);
    }

    public void Dispose()
    {
        if (_isDisposed) return;
        Kill();
        _isDisposed = true;
        Process.Dispose();
    }

    /// <summary>The command, its exit code and its last lines, for a failure's message.</summary>
    public override string ToString()
    {
        var exit = !_isDisposed && HasExited ? $" (exit code {Process.ExitCode})" : "";
        return string.Join('\n', [_command + exit, .. OutputLines.TakeLast(ShownLines), .. ErrorLines.TakeLast(ShownLines)]);
    }
}

using System.Diagnostics;
using System.Text;
using RocketAspire.TestSupport;

namespace RocketAspire.Released.Tests;

/// <summary>A process with everything that it writes; it doesn't outlive its test.</summary>
internal sealed class RunningProgram : IDisposable
{
    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly Task _reading;
    private readonly Task<string> _errors;

    /// <param name="start">From <see cref="Prepare"/>.</param>
    /// <param name="input">A line for its standard input.</param>
    public RunningProgram(ProcessStartInfo start, string? input = null)
    {
        _process = Process.Start(start.Stoppable())!;
        _reading = ReadAsync();
        _errors = _process.StandardError.ReadToEndAsync();
        if (input is not null) _process.StandardInput.WriteLine(input);
        _process.StandardInput.Close();
    }

    public string Output
    {
        get
        {
            lock (_output) return _output.ToString();
        }
    }

    public bool HasEnded => _reading.IsCompleted && _errors.IsCompleted;

    /// <summary>Once it has ended.</summary>
    public string Errors => _errors.Result;

    public static ProcessStartInfo Prepare(string program, IEnumerable<string> arguments) =>
        new(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };

    public Task SaysAsync(string text, TimeSpan limit) => Eventually.TrueAsync($"{_process.StartInfo.FileName} says '{text}'", () =>
    {
        // Asked first: what it said last is read before that is known.
        var hasEnded = HasEnded;
        if (Output.Contains(text, StringComparison.Ordinal)) return true;
        return hasEnded ? throw new InvalidOperationException($"it ended without saying '{text}', but: {Output}{Errors}") : false;
    }, limit);

    /// <summary>Asks for a clean stop, as service managers do.</summary>
    public void Terminate() => _process.AskToStop();

    /// <summary>Ends it at once, without a word of its own.</summary>
    public void Kill() => _process.KillAndWait(entireProcessTree: true);

    public async Task<int> ExitAsync(TimeSpan limit)
    {
        await Task.WhenAll(_process.WaitForExitAsync(CancellationToken.None), _reading, _errors).WaitAsync(limit);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        if (!_process.HasExited) _process.KillAndWait(entireProcessTree: true);
        _process.Dispose();
    }

    private async Task ReadAsync()
    {
        var buffer = new char[4096];
        while (await _process.StandardOutput.ReadAsync(buffer) is > 0 and var count)
        {
            lock (_output) _output.Append(buffer, 0, count);
        }
    }
}

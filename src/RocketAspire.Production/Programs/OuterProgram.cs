using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using RocketAspire.Hosting;
using RocketAspire.Platform;

namespace RocketAspire.Production.Programs;

/// <summary>Runs a command line in the place of a process. A test registers one among the AppHost's services.</summary>
internal delegate Task<ProgramAnswer> CommandRunner(IReadOnlyList<string> words, Func<string, Task>? onLine, CancellationToken token);

/// <summary>A program that reaches nodes, such as docker, kubectl or ssh, with its first arguments.</summary>
internal sealed record OuterProgram(IReadOnlyList<string> Words, TimeSpan Limit)
{
    /// <summary>Ends the program.</summary>
    public CancellationToken Token { get; init; }

    public Func<string, Task>? OnLine { get; init; }

    /// <summary>Whether the processes that the program has started go on when it is ended.</summary>
    public bool KeepsChildren { get; init; }

    public CommandRunner? Runner { get; init; }

    /// <summary>The limit in whole seconds, for a program or script that has a timeout of its own.</summary>
    public string LimitSeconds => Math.Ceiling(Limit.TotalSeconds).ToString(CultureInfo.InvariantCulture);

    public OuterProgram With(params IEnumerable<string> arguments) => this with { Words = [.. Words, .. arguments] };

    /// <summary>The command as the user can paste it.</summary>
    public override string ToString() => string.Join(' ', Words.Select(Shell.Word));

    /// <summary>The whole command as the value of <c>--with</c>, in which double quotes keep a word with blanks together.</summary>
    public string AsArgument() => Shell.Word(string.Join(' ', Words.Select(static word => word.Contains(' ') ? $"\"{word}\"" : word)));

    /// <summary>Runs the program. A failure, a missing program and a timeout are answers too.</summary>
    public async Task<ProgramAnswer> AskAsync(params IEnumerable<string> arguments)
    {
        var call = With(arguments);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        limit.CancelAfter(Limit);
        try
        {
            return await (Runner?.Invoke(call.Words, OnLine, limit.Token) ?? call.RunProcessAsync(limit.Token)).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!Token.IsCancellationRequested)
        {
            return ProgramAnswer.Late($"{call} didn't end within {LimitSeconds} s");
        }
    }

    public async Task<string> DemandAsync(params IReadOnlyList<string> arguments)
    {
        var answer = await AskAsync(arguments).ConfigureAwait(false);
        if (answer.IsGood) return answer.Output;
        var last = ProgramAnswer.Lines(answer.Output).TakeLast(2).Concat(ProgramAnswer.Lines(answer.Error).TakeLast(3));
        var message = answer.IsLate ? answer.Reason : $"{With(arguments)} failed: {string.Join("; ", last)}";
        throw RocketMQSettingException.OfMachine(message);
    }

    /// <param name="keepsInput">Whether the caller writes to the program's input.</param>
    /// <returns>Null when the machine lacks the program.</returns>
    public Process? TryStart(bool keepsInput = false) => Start(keepsInput).Process;

    private (Process? Process, string? Failure) Start(bool keepsInput)
    {
        try
        {
            var process = Process.Start(new ProcessStartInfo(Words[0], Words.Skip(1))
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                StandardOutputEncoding = Encoding.UTF8,
                StandardErrorEncoding = Encoding.UTF8,
            })!;
            if (!keepsInput) process.StandardInput.Close();
            return (process, null);
        }
        catch (Win32Exception e)
        {
            return (null, e.Message);
        }
    }

    private async Task<ProgramAnswer> RunProcessAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var started = Start(keepsInput: false);
        using var process = started.Process;
        if (process is null) return ProgramAnswer.Missing(Words[0]) with { StartFailure = started.Failure };
        try
        {
            var output = ReadAsync(process.StandardOutput).WaitAsync(token);
            var errors = process.StandardError.ReadToEndAsync(CancellationToken.None).WaitAsync(token);
            await process.WaitForExitAsync(token).ConfigureAwait(false);
            return new(process.ExitCode, await output.ConfigureAwait(false), await errors.ConfigureAwait(false));
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: !KeepsChildren);
        }
    }

    private async Task<string> ReadAsync(StreamReader reader)
    {
        if (OnLine is null) return await reader.ReadToEndAsync(CancellationToken.None).ConfigureAwait(false);
        List<string> lines = [];
        while (await reader.ReadLineAsync(CancellationToken.None).ConfigureAwait(false) is { } line)
        {
            lines.Add(line);
            await OnLine(line).ConfigureAwait(false);
        }

        return string.Join('\n', lines);
    }
}

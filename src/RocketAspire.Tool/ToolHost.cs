using System.Diagnostics;
using System.Text;
using RocketAspire.Local;
using RocketAspire.Platform;

namespace RocketAspire.Tool;

/// <summary>What a command sees of the process around it. Tests give their own.</summary>
internal sealed record ToolHost
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    public required TextWriter Output { get; init; }

    /// <summary>Notes arrive on any thread, so this writer must be synchronized.</summary>
    public required TextWriter Errors { get; init; }

    /// <summary>False in a pipe or a file: then rows are never wrapped and have no colours.</summary>
    public bool IsTerminal { get; init; }

    /// <summary>The terminal's columns; null: the terminal tells.</summary>
    public int? Width { get; init; }

    /// <summary>False for a keyboard: a command must not wait for the end of the input then.</summary>
    public bool IsInputRedirected { get; init; }

    /// <summary>The folder with the saved contexts.</summary>
    public required string SettingsFolder { get; init; }

    /// <summary>Returns an environment variable; null when it isn't set.</summary>
    public Func<string, string?> Variable { get; init; } = static _ => null;

    /// <summary>Opens standard input and output as bytes.</summary>
    public Func<(Stream Input, Stream Output)> OpenStreams { get; init; } = static () =>
        (Console.OpenStandardInput(), Console.OpenStandardOutput());

    /// <summary>Returns what the user types, up to the end of the input. Pipes and files are read as bytes.</summary>
    public Func<string> ReadKeyboard { get; init; } = static () => Console.In.ReadToEnd();

    /// <summary>Returns the answer to a question; null at the end of the input.</summary>
    public Func<string?> ReadLine { get; init; } = Console.ReadLine;

    /// <summary>Whether the program that reads the output has ended, as <c>head</c> does.</summary>
    public Func<bool> IsOutputClosed { get; init; } = static () => false;

    /// <summary>Whether a program reads the output, instead of a file or a terminal.</summary>
    public bool IsOutputPipe { get; init; }

    /// <summary>Whether exports escape all characters outside of ASCII, so that no shell can damage them.</summary>
    public bool ExportsAscii { get; init; }

    /// <summary>The clock by which previews expire.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Replaces the short default timeouts of requests, which a busy machine can miss. <c>--timeout</c> wins over it.</summary>
    public TimeSpan? RequestTimeout { get; init; }

    /// <summary>Ends the command as Ctrl+C does.</summary>
    public CancellationToken Stop { get; init; }

    /// <summary>Receives the cluster of <c>rocketmq up</c> when it is ready, so that a test can make a node fail.</summary>
    public Action<InProcessCluster>? ClusterStarted { get; init; }

    /// <summary>When the process began, as a timestamp of <see cref="Stopwatch"/>.</summary>
    public long StartedAt { get; init; } = Stopwatch.GetTimestamp();

    public static ToolHost OfProcess() => new()
    {
        // Files and pipes have UTF-8. The console's own streams would use its code page, which on Windows lacks most characters.
        Output = Console.IsOutputRedirected ? WriterOf(Console.OpenStandardOutput()) : Console.Out,
        Errors = Console.IsErrorRedirected ? WriterOf(Console.OpenStandardError()) : Console.Error,
        IsTerminal = !Console.IsOutputRedirected,
        ExportsAscii = !SystemProcesses.Current.ShellKeepsBytes,
        IsOutputPipe = Console.IsOutputRedirected && SystemProcesses.Current.IsOutputPipe,
        IsInputRedirected = Console.IsInputRedirected,
        IsOutputClosed = static () => SystemProcesses.Current.IsOutputClosed,
        SettingsFolder = Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData, Environment.SpecialFolderOption.DoNotVerify), "rocketmq"),
        Variable = Environment.GetEnvironmentVariable,
        StartedAt =
            Stopwatch.GetTimestamp() - (long)((DateTime.Now - Process.GetCurrentProcess().StartTime).TotalSeconds * Stopwatch.Frequency),
    };

    /// <summary>Opens a file, or standard input when the path is null.</summary>
    public Stream OpenInput(string? path) => path is null ? OpenStreams().Input
        : File.Exists(path) ? EditedFile.Open(path)
        : throw ToolException.WrongArgument($"there is no file {path}");

    /// <summary>Asks the user whether to go on.</summary>
    public async Task<bool> ConfirmAsync(string question, CancellationToken token)
    {
        Errors.Write(question + " [y/N] ");
        await Errors.FlushAsync(token);
        var answer = await Task.Run(ReadLine, token).WaitAsync(token);
        if (answer is null) Errors.WriteLine();
        return answer?.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    private static TextWriter WriterOf(Stream stream) => TextWriter.Synchronized(new StreamWriter(stream, Utf8) { AutoFlush = true });
}

namespace RocketAspire.Production.Programs;

internal sealed record ProgramAnswer(int ExitCode, string Output, string Error)
{
    public bool IsGood => ExitCode == 0;

    public bool IsMissing { get; private init; }

    /// <summary>Why the system hasn't started the program; null unless <see cref="IsMissing"/>.</summary>
    public string? StartFailure { get; init; }

    /// <summary>Whether the program was ended at its time limit.</summary>
    public bool IsLate { get; private init; }

    /// <summary>The last line of output that is neither empty nor Docker's advice to read its help.</summary>
    public string Reason =>
        Lines(Error.Length > 0 ? Error : Output).LastOrDefault(static line => !line.Contains(" --help'", StringComparison.Ordinal))
        ?? $"exit code {ExitCode}";

    public static ProgramAnswer Missing(string program) => new(-1, "", program + " is not in PATH") { IsMissing = true };

    public static ProgramAnswer Late(string reason) => new(-1, "", reason) { IsLate = true };

    public static string[] Lines(string text) => text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The last lines of each stream of a log, without the frames of a stack trace, which would hide its message.</summary>
    public static string EndOfLog(params string[] streams) => string.Join("; ", streams.SelectMany(static text =>
        Lines(text).Where(static line => !line.StartsWith("at ", StringComparison.Ordinal)).TakeLast(3).Distinct()));
}

using System.Diagnostics;
using System.Text.RegularExpressions;
using RocketAspire.Production.Failures;

namespace RocketAspire.Production.Programs;

/// <summary>Reads the program of <c>--with</c>, and gives its failures the exit codes of the tool.</summary>
internal static partial class ToolPrograms
{
    /// <summary>Splits at blanks. Double quotes keep a word with blanks together.</summary>
    public static OuterProgram Parse(string line, TimeSpan limit)
    {
        var words = Word().Matches(line).Select(static word => word.Value.Replace("\"", "", StringComparison.Ordinal)).ToList();
        if (words.Count == 0) throw ToolException.WrongArgument("--with: the command is empty");
        // A node that the program has started must go on.
        return new(words, limit) { KeepsChildren = true };
    }

    public static async Task<string> RunAsync(this OuterProgram program, CancellationToken token)
    {
        var answer = await (program with { Token = token }).AskAsync();
        if (answer.IsGood) return answer.Output;
        if (answer.IsMissing) throw Missing(program);
        if (answer.IsLate) throw new ToolException(ToolExit.Failed, answer.Reason);
        var last = ProgramAnswer.Lines(answer.Error.Length > 0 ? answer.Error : answer.Output).TakeLast(3);
        throw new ToolException(ToolExit.Failed, $"{program} ended with {answer.ExitCode}: {string.Join("; ", last)}");
    }

    public static Process Start(this OuterProgram program, bool keepsInput = false) =>
        program.TryStart(keepsInput) ?? throw Missing(program);

    private static ToolException Missing(OuterProgram program) =>
        ToolException.WrongArgument($"{program.Words[0]} can't be started; install it, or name another command with --with");

    [GeneratedRegex("""(?:"[^"]*"|[^\s"])+""")]
    private static partial Regex Word();
}

using System.Text.RegularExpressions;

namespace RocketAspire.Platform;

/// <summary>Keeps a text one word of a command, of which the shell expands nothing.</summary>
internal static partial class Shell
{
    /// <summary>For a script that sh runs.</summary>
    public static string Quote(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>For a command that the user pastes: into PowerShell on Windows, and into a shell like bash elsewhere.</summary>
    public static string Word(string word) => Word(word, OperatingSystem.IsWindows());

    public static string Word(string word, bool isForPowerShell)
    {
        var withoutSeparators = isForPowerShell ? word.Replace('\\', '/') : word;
        if (PlainWord().IsMatch(withoutSeparators)) return word;
        // cmd knows only double quotes.
        if (!SpecialInDoubleQuotes().IsMatch(withoutSeparators)) return $"\"{word}\"";
        return isForPowerShell ? $"'{Apostrophe().Replace(word, "$0$0")}'" : Quote(word);
    }

    [GeneratedRegex(@"\A[\w./%][-\w./%:=+@~]*\z|\A-[-\w=]*\z")]
    private static partial Regex PlainWord();

    /// <summary>PowerShell also takes typographic quotes.</summary>
    [GeneratedRegex(@"[$`!\\""“”„]")]
    private static partial Regex SpecialInDoubleQuotes();

    [GeneratedRegex("['‘’‚‛]")]
    private static partial Regex Apostrophe();
}

using System.Text.RegularExpressions;

namespace RocketAspire.Docs.Tests;

/// <summary>
/// A command in the text or in a block without a language works in bash, in PowerShell 7 and in Windows PowerShell 5.1. A <c>bash</c> block
/// has a <c>powershell</c> block behind it, or begins with a comment that names its systems. Chinese pages have the same blocks.
/// </summary>
public sealed partial class ShellTests
{
    private static readonly string Root = Manual.Root;

    /// <summary>Each pattern sees a line in which a quoted text has shrunk to its quotes and the characters that matter there.</summary>
    private static readonly (string Pattern, string Problem)[] Rules =
    [
        (@"^\w+=", "PowerShell has no VARIABLE=value"),
        (@"(^|\| *)(export|source|curl|wget|grep|sed|awk|head|tail) ", "PowerShell lacks this command, or has another one of its name"),
        (@"\\$", "PowerShell doesn't continue a line after a backslash"),
        (@"&&|\|\|", "Windows PowerShell 5.1 has no && and ||"),
        ("<", "PowerShell has no <"),
        (@"\$", "PowerShell reads environment variables as $env:NAME"),
        (";", "a semicolon without quotes ends the command"),
        (" @", "PowerShell takes an argument that begins with @ for a variable"),
        (@" -\w+\.", "PowerShell splits an argument such as -Da.b at the dot"),
        (" ~| /tmp| /dev/", "Windows lacks this path, and Windows PowerShell 5.1 doesn't expand ~"),
        ("'\"+'", "before 7.3, PowerShell removes the double quotes inside an argument"),
    ];

    public static TheoryData<string> Pages() =>
        ["README.md", "README.zh-CN.md", "CONTRIBUTING.md", .. Manual.Pages, .. Manual.PackagePages];

    [Theory]
    [MemberData(nameof(Pages))]
    public void Each_command_works_in_PowerShell_or_has_a_second_form(string page)
    {
        var problems = Problems(File.ReadAllText(Path.Combine(Root, page))).ToList();
        Assert.True(problems.Count == 0, $"{page}: {string.Join('\n', problems)}");
    }

    [Theory]
    [InlineData("A=1 dotnet run")]
    [InlineData("export A=1")]
    [InlineData("curl http://127.0.0.1:8092")]
    [InlineData("rocketmq topic list | grep Orders")]
    [InlineData("dotnet run \\")]
    [InlineData("dotnet build && dotnet test")]
    [InlineData("rocketmq message send Orders < body.json")]
    [InlineData("rocketmq topic list --secret-key \"$SECRET\"")]
    [InlineData("rocketmq topic list -n a:1;b:1")]
    [InlineData("rocketmq lint @files")]
    [InlineData("java -Da.b=c")]
    [InlineData("rocketmq lint ~/broker.conf")]
    [InlineData("rocketmq message send Orders '{\"id\":1}'")]
    public void A_command_for_bash_alone_needs_a_second_form_or_the_names_of_its_systems(string command)
    {
        Assert.Single(Problems(Block("", command)));
        Assert.Single(Problems(Block("bash", command)));
        Assert.Empty(Problems(Block("bash", command) + Block("powershell", "Get-Date")));
        Assert.Empty(Problems(Block("bash", "# Linux and macOS\n" + command)));
    }

    [Fact]
    public void A_command_in_the_text_is_checked_too()
    {
        Assert.Single(Problems("Add `--namesrv a:1;b:1`."));
        Assert.Empty(Problems("Add `--namesrv \"a:1;b:1\"` for `a:1;b:1`."));
    }

    private static string Block(string language, string text) => $"```{language}\n{text}\n```\n\n";

    private static IEnumerable<string> Problems(string page)
    {
        page = page.ReplaceLineEndings("\n");
        var blocks = CodeBlock().Matches(page).Select(static one => (Language: one.Groups[1].Value, Text: one.Groups[2].Value)).ToList();
        var withoutSecondForm = blocks
            .Where((block, i) => block.Language is "bash" or "sh" && blocks.ElementAtOrDefault(i + 1).Language != "powershell")
            .Where(static block => !block.Text.StartsWith("# Linux", StringComparison.Ordinal))
            .Select(static block => $"{block.Text}: add a powershell block, or begin with '# Linux' or '# Linux and macOS'");
        var commands = blocks.Where(static block => block.Language.Length == 0).SelectMany(static block => block.Text.Split('\n'))
            .Concat(CommandInText().Matches(page).Select(static one => one.Groups[1].Value));
        return withoutSecondForm.Concat(
            from command in commands
            let bare = Quoted().Replace(EchoedText().Replace(command.Trim(), ""), Shrink)
            from rule in Rules
            where Regex.IsMatch(bare, rule.Pattern)
            select $"{command}: {rule.Problem}");
    }

    /// <summary>Between single quotes only double quotes matter, and between double quotes only a dollar sign.</summary>
    private static string Shrink(Match quoted)
    {
        var quote = quoted.Value[0];
        var matters = quote == '\'' ? '"' : '$';
        return $"{quote}{string.Concat(quoted.Value.Where(c => c == matters))}{quote}";
    }

    [GeneratedRegex(@"^ *```(\w*)\n(.*?)\n *```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"`((?:--\w|(?:dotnet|rocketmq|aspire|mqadmin|curl|export) )[^`\n]*)`")]
    private static partial Regex CommandInText();

    /// <summary>PowerShell's echo is no program, so it gets its text unchanged.</summary>
    [GeneratedRegex("^echo '[^']*'")]
    private static partial Regex EchoedText();

    [GeneratedRegex("'[^']*'|\"[^\"]*\"")]
    private static partial Regex Quoted();
}

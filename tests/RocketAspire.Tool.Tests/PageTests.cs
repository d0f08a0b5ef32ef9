using System.Text.RegularExpressions;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>docs/tool.md and its Chinese twin name each command of ours, and what stands for each one of mqadmin.</summary>
public sealed partial class PageTests
{
    private static readonly string Docs = Path.Combine(Checkout.Root, "docs");

    // The commands that MQAdminStartup of RocketMQ 5.5.0 registers.
    private static readonly string[] OfMqadmin = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "mqadmin-5.5.txt"));

    [Theory]
    [InlineData("tool.md", "none: ")]
    [InlineData("zh-CN/tool.md", "无：")]
    public void Each_command_of_mqadmin_has_one_of_ours_or_a_reason(string page, string none)
    {
        var rows = Rows(page).Where(row => OfMqadmin.Contains(row.Name)).ToList();
        Assert.Equal(OfMqadmin.Order(), rows.Select(static row => row.Name).Order());
        foreach (var (name, text) in rows)
        {
            if (text.StartsWith(none, StringComparison.Ordinal)) continue;
            var commands = Code().Matches(text).Select(static match => match.Groups[1].Value).ToList();
            Assert.True(commands.Count > 0, $"{page} gives neither a command nor a reason for {name}");
            Assert.All(commands, command => Assert.Contains(command.Split(' ')[..2], Ours()));
        }
    }

    [Theory]
    [InlineData("tool.md")]
    [InlineData("zh-CN/tool.md")]
    public void Each_command_is_named(string page)
    {
        var rows = Rows(page).ToLookup(static row => row.Name, static row => row.Text);
        foreach (var noun in OperationCatalogue.Nouns)
        {
            Assert.Equal(
                noun.Operations.Select(static one => one.Verb),
                Code().Matches(rows[noun.Noun].First()).Select(static match => match.Groups[1].Value));
        }
    }

    private static IEnumerable<string[]> Ours() => OperationCatalogue.All.Select(static one => new[] { one.Noun, one.Verb });

    private static IEnumerable<(string Name, string Text)> Rows(string page) =>
        from line in File.ReadLines(Path.Combine(Docs, page))
        let row = Row().Match(line)
        from name in row.Groups[1].Captures
        select (name.Value, row.Groups[2].Value);

    [GeneratedRegex(@"^\| (?:`([\w-]+)`(?:, |、)?)+ \| (.+) \|$")]
    private static partial Regex Row();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();
}

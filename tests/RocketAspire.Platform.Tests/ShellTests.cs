using System.Diagnostics;

namespace RocketAspire.Platform.Tests;

public sealed class ShellTests
{
    [Theory]
    [InlineData("out/shop-1", "out/shop-1", "out/shop-1")]
    [InlineData("%DLQ%订单", "%DLQ%订单", "%DLQ%订单")]
    [InlineData("my shop", "\"my shop\"", "\"my shop\"")]
    [InlineData("a|b", "\"a|b\"", "\"a|b\"")]
    [InlineData("~", "\"~\"", "\"~\"")]
    [InlineData("", "\"\"", "\"\"")]
    [InlineData("it's $5", @"'it'\''s $5'", "'it''s $5'")]
    [InlineData(@"C:\out", @"'C:\out'", @"C:\out")]
    public void A_printed_word_has_the_quotes_that_its_shell_needs(string word, string inBash, string inPowerShell) =>
        Assert.Equal((inBash, inPowerShell), (Shell.Word(word, isForPowerShell: false), Shell.Word(word, isForPowerShell: true)));

    [Fact]
    public async Task The_shell_reads_each_printed_word_as_it_was()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs sh");
        string[] words = [.. " !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~\t\n".SelectMany(static sign => (string[])[$"{sign}", $"a{sign}HOME"])];
        var command = "printf '%s\\0' " + string.Join(' ', words.Select(Shell.Word));

        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", command]) { RedirectStandardOutput = true })!;
        var output = await shell.StandardOutput.ReadToEndAsync(Ct);

        Assert.Equal(words, output.Split('\0')[..^1]);
    }
}

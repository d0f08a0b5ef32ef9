using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Long.Tests;

/// <summary>A published folder in a repository.</summary>
public sealed class LineEndingTests : FolderCase
{
    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    [InlineData("hosts", "--hosts", "10.0.0.1,10.0.0.2")]
    public async Task A_checkout_with_the_settings_of_Windows_changes_no_file(params string[] kind)
    {
        Programs.Need("git", "it checks the files out");
        Published.To(Folder["repository/out"], ["--publish", .. kind]);
        await File.WriteAllTextAsync(Folder["repository/own.txt"], "own\n", TestContext.Current.CancellationToken);
        await GitAsync("init");
        await GitAsync("add", ".");
        await GitAsync("checkout-index", "--all", "--prefix=../checkout/");
        Assert.Equal(
            Published.Files(Folder["repository/out"]).Where(static file => Path.GetFileName(file.Path) != "secrets.env"),
            Published.Files(Folder["checkout/out"]));
        Assert.Contains(("own.txt", "own\r\n"), Published.Files(Folder["checkout"]));
    }

    private async Task GitAsync(params string[] args)
    {
        await Programs.RunAsync(
            Folder["repository"], null, "git", ["-c", "core.autocrlf=true", "-c", "core.safecrlf=false", .. args]).SucceededAsync();
    }
}

using RocketAspire.TestSupport;

namespace RocketAspire.Console.Long.Tests;

public sealed class DataFolderTests
{
    [Theory]
    [InlineData("new/share", true)]
    [InlineData("a file/share", false)]
    public async Task The_console_creates_the_data_folder_of_a_new_account_and_starts_even_if_it_cannot(string path, bool isCreated)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux takes that folder from a variable");
        using var home = new TemporaryFolder();
        File.WriteAllText(home["a file"], "");
        var variables = new Dictionary<string, string> { ["XDG_DATA_HOME"] = home[path] };

        using var console = RunningProgram.WithClosedInput(Programs.Command(
            home.Path, variables, Checkout.Program("src/RocketAspire.Console"),
            "--namesrv", "127.0.0.1:1", "--urls", "http://127.0.0.1:0"));

        await console.PrintsAsync(
            "its address", () => console.OutputAndErrors.Contains("http://127.0.0.1:", StringComparison.Ordinal), TimeSpan.FromMinutes(1));
        Assert.Equal(isCreated, Directory.Exists(home[path]));
    }
}

using System.Diagnostics;
using System.Text.RegularExpressions;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>
/// Follows docs/tutorial.md block by block. It runs commands in a shell, finds C# in the new solution, applies a diff, and compares a text
/// with the output of the command before it. It differs from a reader in two ways: it packs what is built, and it takes free ports.
/// </summary>
public sealed partial class TutorialTests : IDisposable
{
    private const string Pack = "dotnet pack RocketAspire/src -c Release -o packages";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, string> _ports = ((string[])["5080", "18888", "18889"])
        .ToDictionary(static port => port, static _ => $"{FreePorts.Next()}");

    private string _current = "";
    private RunningProgram? _appHost;

    public void Dispose()
    {
        _appHost?.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("bash", "bash")]
    [InlineData("pwsh", "powershell")]
    public async Task Each_step_does_what_the_page_says(string shell, string language)
    {
        Programs.Need(shell, "it runs the commands of the tutorial");
        Assert.SkipWhen(shell == "bash" && OperatingSystem.IsWindows(), "Windows has PowerShell for the tutorial");
        _current = Directory.CreateDirectory(_folder["empty folder"]).FullName;
        var page = WithFreePorts(File.ReadAllText(Path.Combine(Checkout.Root, "docs", "tutorial.md")).ReplaceLineEndings("\n"));
        var blocks = Block().Matches(page).Select(static block => (Kind: block.Groups[1].Value, Lines: block.Groups[2].Value.Split('\n')))
            .Where(block => block.Kind is not ("bash" or "powershell") || block.Kind == language).ToList();
        foreach (var (index, (kind, lines)) in blocks.Index())
        {
            var expected = blocks.ElementAtOrDefault(index + 1) is ("text", var output) ? output : [];
            if (kind == "csharp") FileWith(string.Join('\n', lines));
            else if (kind == "diff") Apply(lines);
            else if (kind == language) await RequestAsync(shell, lines.Single(), expected);
            else if (kind == "") foreach (var line in lines) await StepAsync(shell, line, line == lines[^1] ? expected : []);
            else Assert.Equal("text", kind);
        }

        Assert.Equal(0, await _appHost!.ExitAsync(Limit));
        var published = Path.Combine(_current, "out", "rocketmq");
        Assert.Contains("Orders", File.ReadAllText(Path.Combine(published, "topics.yml")), StringComparison.Ordinal);
        var compose = File.ReadAllText(Path.Combine(published, "docker-compose.yml"));
        Assert.Contains("rocketmq:5.5.0", compose, StringComparison.Ordinal);
        Assert.Contains("broker-b-s", compose, StringComparison.Ordinal);
    }

    private async Task StepAsync(string shell, string command, string[] expected)
    {
        // The solution's tests take minutes, and their commands are the same in both shells.
        if (shell == "pwsh" && !OperatingSystem.IsWindows() && command.StartsWith("dotnet test", StringComparison.Ordinal)) return;
        var since = Stopwatch.StartNew();
        if (command == Pack)
        {
            await Feed.FillAsync(_folder, Feed.Starter);
            Directory.Move(_folder["feed"], Path.Combine(_current, "packages"));
        }
        else if (command.Split(' ') is ["cd", var folder])
        {
            _current = Path.Combine(_current, folder);
            foreach (var file in Directory.GetFiles(_current, "launchSettings.json", SearchOption.AllDirectories))
                File.WriteAllText(file, WithFreePorts(File.ReadAllText(file)));
        }
        else if (command.StartsWith("dotnet run ", StringComparison.Ordinal))
        {
            var host = _appHost = Start(shell, command);
            await Eventually.TrueAsync("the AppHost is ready", () => host.HasExited || Shows(host.OutputAndErrors, expected), Limit);
            Assert.False(host.HasExited, host.OutputAndErrors);
        }
        else
        {
            using var run = Start(shell, command);
            var mustFail = expected.Any(static line => line.StartsWith("failed ", StringComparison.Ordinal));
            Assert.True(await run.ExitAsync(Limit) != 0 == mustFail, $"{command}\n{run.OutputAndErrors}");
            Assert.True(Shows(run.OutputAndErrors, expected), $"{command}\n{run.OutputAndErrors}");
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"{since.Elapsed.TotalSeconds,6:0.0} s  {command}");
    }

    /// <summary>The page tells its reader to ask again while an order is only accepted. Each other answer must be right at once.</summary>
    private async Task RequestAsync(string shell, string command, string[] expected)
    {
        var since = Stopwatch.StartNew();
        while (true)
        {
            using var run = Start(shell, command);
            if (await run.ExitAsync(Limit) == 0 && run.OutputAndErrors.Contains(expected.Single(), StringComparison.Ordinal)) break;
            var isAccepted = run.OutputAndErrors.Contains("\"state\":\"accepted\"", StringComparison.Ordinal);
            Assert.True(
                isAccepted && since.Elapsed < TimeSpan.FromMinutes(1), $"{command}\n{run.OutputAndErrors}\n{_appHost?.OutputAndErrors}");
            await Task.Delay(200, Ct);
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"{since.Elapsed.TotalSeconds,6:0.0} s  {command}");
    }

    private RunningProgram Start(string shell, string command)
    {
        var variables = new Dictionary<string, string>(NewUser.Variables(_folder))
        {
            ["DOTNET_CLI_HOME"] = _folder["home"],
            ["DOTNET_ADD_GLOBAL_TOOLS_TO_PATH"] = "false",
            ["ASPIRE_HOME"] = _folder["aspire"],
            ["RocketMQ__PortOffset"] = "auto",
        };
        string[] arguments = shell == "pwsh" ? ["-NoProfile", "-Command", command] : ["-c", command];
        return RunningProgram.WithClosedInput(Programs.Command(_current, variables, shell, arguments));
    }

    private void Apply(string[] diff)
    {
        string Side(char sign) => string.Join('\n', diff.Where(line => line[0] == sign).Select(static line => line[1..]));
        var file = FileWith(Side('-'));
        File.WriteAllText(file, File.ReadAllText(file).Replace(Side('-'), Side('+'), StringComparison.Ordinal));
    }

    private string FileWith(string code) => Assert.Single(
        Directory.GetFiles(_current, "*.cs", SearchOption.AllDirectories).Concat(Directory.GetFiles(_current, "nuget.config")),
        file => Unindented(File.ReadAllText(file)).Contains(Unindented(code), StringComparison.Ordinal));

    private static string Unindented(string code) => string.Join('\n', code.Split('\n').Select(static line => line.Trim()));

    private string WithFreePorts(string text) => Port().Replace(text, port => _ports.GetValueOrDefault(port.Value, port.Value));

    /// <summary>An ellipsis stands for any text.</summary>
    private static bool Shows(string output, string[] expected) => expected.All(line =>
        Regex.IsMatch(output, string.Join(@"[\d.]+", Varying().Split(line.Trim()).Select(Regex.Escape))
            .Replace("…", ".*", StringComparison.Ordinal)));

    [GeneratedRegex(@"^```(\w*)\n(.*?)\n```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"(?<=(localhost|127\.0\.0\.1):)\d+")]
    private static partial Regex Port();

    /// <summary>The numbers that differ from run to run: times, the elected leader, and the messages of the drill.</summary>
    [GeneratedRegex(@"(?<=ready in |broker-a-n|(?:acknowledged|repeated|paused) +)[\d.]+")]
    private static partial Regex Varying();
}

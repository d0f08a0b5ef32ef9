using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Extensions.Configuration;
using RocketAspire.Client;
using RocketAspire.Console.Changes;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Messages;
using RocketAspire.Console.Text;
using RocketAspire.Operations;
using RocketAspire.Operations.Timelines;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

public sealed partial class SettingsTests
{
    private const string LagCauses = "../RocketAspire.Operations/Lag/LagCause.cs";

    [Theory]
    [InlineData("--namesrv", "nonsense", "name server 'nonsense'")]
    [InlineData("--urls", "ftp://127.0.0.1", "not one address")]
    [InlineData("--urls", "https://127.0.0.1:8082", "not one address")]
    [InlineData("--read-only", "perhaps", "neither true nor false")]
    public void A_wrong_setting_is_reported_in_one_line(string name, string value, string expected)
    {
        var configuration = new ConfigurationBuilder().AddCommandLine([name, value]).Build();

        Assert.Null(ConsoleOptions.Read(configuration, out var problem));
        Assert.StartsWith(name, problem, StringComparison.Ordinal);
        Assert.Contains(expected, problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--namesrv: a value is missing", "--namesrv")]
    [InlineData("--data: a value is missing", "--data", "--read-only")]
    [InlineData("--namesvr: there is no such switch; did you mean --namesrv?", "--namesvr", "127.0.0.1:9876")]
    [InlineData("--port: there is no such switch; --help names them", "--port", "8083")]
    [InlineData("'127.0.0.1:9876' is no switch; --help names them", "127.0.0.1:9876")]
    public void An_unknown_switch_is_reported(string expected, params string[] args)
    {
        Assert.Empty(ConsoleSwitches.Read(args, out var problem));
        Assert.Equal(expected, problem);
    }

    [Fact]
    public void The_last_value_counts_and_settings_of_the_host_pass() => Assert.Equal(
        ["--data=b", "--Logging:LogLevel:Default=None", "--environment=Test", "--trust=", "--tls=false", "--urls=http://a:1"],
        ConsoleSwitches.Read(
            "--data a --data=b --Logging:LogLevel:Default=None --environment Test --trust= --tls=false --urls=http://a:1".Split(' '),
            out _));

    [Fact]
    public void Read_only_needs_no_value()
    {
        var args = ConsoleSwitches.Read(["--read-only", "--namesrv", "127.0.0.1:1", "--tls"], out var problem);

        Assert.Null(problem);
        var options = ConsoleOptions.Read(new ConfigurationBuilder().AddCommandLine(args).Build(), out _);
        Assert.True(options is { ReadOnly: true, Tls: true, VipChannel: false });
        Assert.Equal(["127.0.0.1:1"], options.NameServers);
    }

    [Fact]
    public void Each_text_of_the_pages_has_a_Chinese_translation()
    {
        var texts = Directory
            .EnumerateFiles(Path.Combine(ConsoleProcess.Sources, "Components"), "*.razor", SearchOption.AllDirectories)
            .Concat(Directory.EnumerateFiles(Path.Combine(ConsoleProcess.Sources, "Alerts")))
            .Concat(Directory.EnumerateFiles(Path.Combine(ConsoleProcess.Sources, "Changes")))
            .SelectMany(static file => Text().Matches(File.ReadAllText(file)).Select(static match => match.Groups[1].Value));
        var kinds = Enum.GetNames<TopicKind>().Concat(Enum.GetNames<TrackState>()).Concat(OperationTexts);

        string[] missing = [.. texts.Concat(kinds).Where(static text => Translations.Find(text, "zh") is null).Distinct()];
        Assert.Equal([], missing);
    }

    [Fact]
    public void Each_finding_of_the_status_check_has_a_Chinese_translation()
    {
        var source = string.Concat(
            ((string[])["Cluster/StatusCheck.cs", "Cluster/AclRefusal.cs", "Cluster/ClusterCondition.cs", LagCauses]).Select(static file =>
                File.ReadAllText(Path.Combine(ConsoleProcess.Sources, file))
            )
        );
        // Excludes texts of Apache's brokers, which the console only compares.
        source = string.Join('\n', source.Split('\n').Where(static line => !line.Contains("remark.Contains", StringComparison.Ordinal)));

        string[] missing =
        [
            .. Finding()
                .Matches(source)
                .Select(static match => match.Groups[1].Value)
                .Where(static text => Translations.Find(text, "zh") is null),
        ];
        Assert.Equal([], missing);
    }

    [Fact]
    public void Each_action_of_the_audit_log_has_a_Chinese_translation()
    {
        var sources = Directory
            .EnumerateFiles(ConsoleProcess.Sources, "*Actions.cs", SearchOption.AllDirectories)
            .Concat(Directory.EnumerateFiles(Path.Combine(ConsoleProcess.Sources, "Changes"), "*Changes.cs"))
            .Select(File.ReadAllText)
            .ToList();

        var actions = sources
            .SelectMany(static source => ActionName().Matches(source))
            .Select(static match => match.Groups[1].Value)
            .ToList();
        Assert.Contains("Topic deleted", actions);
        Assert.Equal([], actions.Where(static action => Translations.Find(action, "zh") is null));
    }

    [Fact]
    public void Each_Chinese_text_belongs_to_a_text_of_the_console()
    {
        var folder = ConsoleProcess.Sources;
        var sources = string.Concat(
            Directory
                .EnumerateDirectories(folder)
                .Where(static part => Path.GetFileName(part) is not ("bin" or "obj" or "Text"))
                .SelectMany(static part => Directory.EnumerateFiles(part, "*", SearchOption.AllDirectories))
                .Append(Path.Combine(folder, LagCauses))
                .Select(File.ReadAllText)
        );
        var literals = sources.Split('"').ToHashSet(StringComparer.OrdinalIgnoreCase);
        // Names of members, and the message models that Apache's clients send.
        string[] others =
        [
            .. Enum.GetNames<TopicKind>(),
            .. Enum.GetNames<TrackState>(),
            .. Enum.GetNames<WorkState>(),
            .. OperationTexts,
            "CLUSTERING",
            "BROADCASTING",
        ];

        string[] unused =
        [
            .. XDocument
                .Load(Path.Combine(folder, "Text", "Chinese.resx"))
                .Descendants("data")
                .Select(static data => data.Attribute("name")!.Value)
                .Where(name => !literals.Contains(name))
                .Except(others, StringComparer.OrdinalIgnoreCase),
        ];
        Assert.Equal([], unused);
    }

    [Fact]
    public async Task A_read_only_console_refuses_each_change_without_a_request_to_the_cluster()
    {
        await using var console = new ConsoleServices(new() { NameServers = ["127.0.0.1:1"], ReadOnly = true });
        PendingChange[] changes =
        [
            console.Topics.Delete("a"),
            console.Groups.Create("a", new()),
            console.Offsets.Reset("a", "b", null),
            console.Brokers.ResumeWrites("a"),
            console.Messages.Send(new RocketMQMessage("a", new byte[1]), static _ => { }),
            console.Users.Delete("a"),
            console.Accounts.SetWhiteAddresses(["*"]),
        ];

        foreach (var change in changes)
        {
            await Assert.ThrowsAsync<ReadOnlyException>(change.PreviewAsync);
            await Assert.ThrowsAsync<ReadOnlyException>(change.TryApplyAsync);
        }

        Assert.Equal(["127.0.0.1:1"], console.Gateway.NameServers);
        Assert.Empty(console.Audit.Entries);
    }

    private static IEnumerable<string> OperationTexts =>
        new[] { typeof(Refusals), typeof(Notes), typeof(EventTexts) }
            .SelectMany(static type => type.GetFields()).Select(static one => (string)one.GetValue(null)!);

    [GeneratedRegex("""\b[Ll]\["([^"]+)"\]""")]
    private static partial Regex Text();

    /// <summary>Actions are past participles: Topic deleted.</summary>
    [GeneratedRegex("\"([A-Z][a-z]+ [a-z ]*(?:ed|sent|reset|undone|again|account changed|on request))\"")]
    private static partial Regex ActionName();

    /// <summary>Matches literals that begin in lower case and contain a blank, except interpolated ones.</summary>
    [GeneratedRegex("\"([a-z][^\"{]* [^\"{]*)\"")]
    private static partial Regex Finding();
}

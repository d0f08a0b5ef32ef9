using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console;
using RocketAspire.Console.Access;
using RocketAspire.Console.Alerts;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>Today's console reads what the releases' consoles wrote.</summary>
public sealed partial class ConsoleDataTests : TemporaryFolderCase
{
    internal const string EndedSession = "0123456789abcdef0123456789abcdef";
    internal const string SelectedCluster = "shop";
    internal const string Fingerprint = "00112233445566778899AABBCCDDEEFF00112233445566778899AABBCCDDEEFF";

    public static TheoryData<string> AllReleases => [.. Releases.All];

    public static TheoryData<string> OldestAndNewest => [Releases.First, Releases.All[^1]];

    /// <summary>The first release keeps only history and users.</summary>
    public static TheoryData<string> LaterReleases => [.. Releases.All.Skip(1)];

    [Theory]
    [MemberData(nameof(AllReleases))]
    public async Task History_goes_on_where_the_release_stopped(string release)
    {
        var options = await ExtractAsync(release);
        var history = new RateHistory();
        using var keeper = new HistoryKeeper(options, history, TimeProvider.System, NullLogger<HistoryKeeper>.Instance);

        keeper.SwitchTo(await File.ReadAllTextAsync(Folder["cluster.txt"], Ct));

        Assert.Equal(["broker-a"], history.Names(SeriesPrefix.In));
        Assert.Contains(history.Get(SeriesPrefix.In + "broker-a", HistorySpan.Day), static point => point.Value > 0);
    }

    [Theory]
    [MemberData(nameof(OldestAndNewest))]
    public async Task People_sign_in_with_the_lines_that_the_release_made(string release)
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoPasswordHashes);
        await ExtractAsync(release);
        await using var users = UserStore.Open(Folder["users.txt"], TimeProvider.System, NullLogger.Instance);

        Assert.Equal(UserRole.Admin, users.Check("anna", "a long password")?.Role);
    }

    [Theory]
    [MemberData(nameof(LaterReleases))]
    public async Task Clusters_rules_and_targets_are_kept(string release)
    {
        var options = await ExtractAsync(release);
        await using var store = SettingsStore.Open(options.SettingsFile, TimeProvider.System, NullLogger.Instance);

        var cluster = Assert.Single(store.Current.Clusters);
        Assert.Equal(("test", "app", "12345678"), (cluster.Name, cluster.AccessKey, cluster.SecretKey));
        Assert.Equal((true, true), (cluster.Tls, cluster.Vip));
        var (rules, targets, address) = (store.Current.Alerts.Rules, store.Current.Alerts.Targets, cluster.Namesrv);
        Assert.Equal((3, 20, 2, 100), (rules.BacklogMessages, rules.BacklogMinutes, rules.DeadLetters, rules.DiskPercent));
        Assert.Equal((false, 0, "poppers,test-*"), (rules.LostNodes, rules.AfterSeconds, rules.IgnoredGroups));
        Assert.Equal(("zh", "Etc/UTC"), (rules.Language, rules.TimeZone));
        Assert.Equal(
            [AlertTargetKind.Webhook, AlertTargetKind.Mail, AlertTargetKind.DingTalk, AlertTargetKind.WeCom, AlertTargetKind.Feishu],
            targets.Select(static target => target.Kind));
        Assert.Equal(("hook", $"http://{address}/hook", "signs"), (targets[0].Name, targets[0].Url, targets[0].Secret));
        Assert.Equal(
            ("console", "console@example.com", "anna@example.com,ben@example.com"), (targets[1].User, targets[1].From, targets[1].To));
    }

    [Theory]
    [MemberData(nameof(LaterReleases))]
    public async Task Open_problems_and_undelivered_notifications_are_kept(string release)
    {
        var options = await ExtractAsync(release);

        var state = AlertState.Read(options.AlertStateFile, out var problem);

        Assert.Null(problem);
        var memory = state.Clusters[ConsoleOptions.FirstCluster];
        Assert.Equal(1, memory.Brokers["broker-a"]);
        Assert.Equal(1, memory.Letters?[Contents.Workers].Count);
        var open = Assert.Single(memory.Problems);
        Assert.Equal((ProblemKind.Backlog, Contents.Workers, true), (open.Problem.Kind, open.Problem.Subject, open.IsReported));
        Assert.Equal(["ding", "feishu", "hook", "mail", "wecom"], state.Deliveries.Keys.Order());
        Assert.All(state.Deliveries.Values, delivery =>
        {
            var report = Assert.Single(delivery.Pending);
            Assert.Equal((Contents.Workers, open.Since), (report.Problem.Subject, report.Since));
            Assert.NotEmpty(report.Problem.Values);
            Assert.InRange(delivery.Failures, 1, int.MaxValue);
        });
    }

    [Theory]
    [MemberData(nameof(LaterReleases))]
    public async Task The_audit_log_shows_the_changes_that_the_release_noted(string release)
    {
        var options = await ExtractAsync(release);

        var entries = new AuditLog(options, TimeProvider.System, NullLogger<AuditLog>.Instance).Entries;

        Assert.Equal(
            [
                (null, "test", "Delete group", "workers", null, null, "broker-a doesn't answer"),
                ("anna", options.NameServers[0], "Change topic", "Orders", "2 queues", "4 queues, 订单", null),
            ],
            entries.Select(static one => (one.User, one.Cluster, one.Action, one.Subject, one.Before, one.After, one.Problem)));
        Assert.All(entries, static entry => Assert.NotEqual(default, entry.At));
    }

    [Theory]
    [MemberData(nameof(LaterReleases))]
    public async Task A_session_that_was_ended_stays_ended(string release)
    {
        var options = await ExtractAsync(release);
        // The console forgets a session 12 hours after its end, so the end moves to the present.
        var (path, ct) = (Folder["data/ended-sessions"], Ct);
        var text = UnixMilliseconds().Replace(await File.ReadAllTextAsync(path, ct), $"{DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()}");
        await File.WriteAllTextAsync(path, text, ct);

        Assert.True(new EndedSessions(options.DataFolder).Contains(EndedSession));
    }

    [Theory]
    [InlineData(Releases.Third)]
    [InlineData(Releases.Fourth)]
    [InlineData(Releases.Fifth)]
    [InlineData(Releases.Sixth)]
    [InlineData(Releases.Seventh)]
    public async Task A_mute_and_a_trusted_certificate_are_kept(string release)
    {
        var options = await ExtractAsync(release);
        await using var store = SettingsStore.Open(options.SettingsFile, TimeProvider.System, NullLogger.Instance);

        Assert.Equal(Fingerprint, store.Current.Alerts.Targets[1].Fingerprint);
        Assert.Equal([new AlertMute("test", "batch-*", Contents.Far)], AlertState.Read(options.AlertStateFile, out _).Mutes);
    }

    [Theory]
    [InlineData(Releases.Fourth)]
    [InlineData(Releases.Fifth)]
    [InlineData(Releases.Sixth)]
    [InlineData(Releases.Seventh)]
    public async Task The_choice_of_one_cluster_on_shared_name_servers_is_kept(string release)
    {
        var options = await ExtractAsync(release);
        await using var store = SettingsStore.Open(options.SettingsFile, TimeProvider.System, NullLogger.Instance);

        Assert.Equal(SelectedCluster, Assert.Single(store.Current.Clusters).Cluster);
    }

    /// <returns>The options of a console with the switches of the recording, from which it derives the names of its files.</returns>
    private async Task<ConsoleOptions> ExtractAsync(string release)
    {
        await ReleasedStore.ExtractAsync(release, "console", Folder.Path);
        var cluster = await File.ReadAllTextAsync(Folder["cluster.txt"], Ct);
        var switches = new ConfigurationBuilder().AddCommandLine(["--namesrv", cluster.Split(' ')[^1], "--data", Folder["data"]]);
        return ConsoleOptions.Read(switches.Build(), out var problem) ?? throw new InvalidOperationException(problem);
    }

    [GeneratedRegex(@"\b\d{13}\b")]
    private static partial Regex UnixMilliseconds();
}

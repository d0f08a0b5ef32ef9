using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Settings;
using RocketAspire.Console.Text;
using RocketAspire.Protocol.Input;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The settings file, which pages and editors change.</summary>
public sealed class SettingsStoreTests : TemporaryFolderCase
{
    [Fact]
    public async Task A_change_on_a_page_is_in_the_file_and_a_change_in_the_file_on_the_page()
    {
        await using var store = Open(Folder["settings.json"]);
        var target = new AlertTarget { Name = "ops", Kind = AlertTargetKind.WeCom, Url = "https://example.com/?key=1" };
        store.Change(settings => settings with { Alerts = settings.Alerts with { Targets = [target] } });

        await using var other = Open(Folder["settings.json"]);
        Assert.Equal([target], other.Current.Alerts.Targets);
        Assert.Equal(new AlertRules(), other.Current.Alerts.Rules);
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Folder["settings.json"]));

        var changes = 0;
        store.Changed += () => changes++;
        await File.WriteAllTextAsync(Folder["settings.json"], """{"alerts":{"rules":{"backlogMinutes":3}}}""", Ct);
        store.ReadIfChanged();
        Assert.Equal((3, 10_000L, 1), (store.Current.Alerts.Rules.BacklogMinutes, store.Current.Alerts.Rules.BacklogMessages, changes));
        Assert.Empty(store.Current.Alerts.Targets);

        await File.WriteAllTextAsync(Folder["settings.json"], """{"alerts":""", Ct);
        store.ReadIfChanged();
        Assert.Equal(3, store.Current.Alerts.Rules.BacklogMinutes);
    }

    [Theory]
    [InlineData("""{"alerts":{"rules":{"backlogMinute":3}}}""", "line 1: the key alerts.rules.backlogMinute is unknown")]
    [InlineData("""{"alerts":{"rules":{"diskPercent":120}}}""", "diskPercent is not from 0 to 100")]
    [InlineData("""{"alerts":{"rules":{"timeZone":"Mars"}}}""", "the time zone 'Mars'")]
    [InlineData("""{"alerts":{"targets":[{"name":"a","kind":"pager"}]}}""", "alerts.targets[0].kind has a wrong value")]
    [InlineData("""{"alerts":{"targets":[{"name":"a","url":"hook?key=hidden"}]}}""", "target 'a': its address is not a URL")]
    [InlineData("""{"alerts":{"targets":[{"name":"a","kind":"mail","url":"smtp://m","from":"a@b.c"}]}}""", "its receivers")]
    public async Task A_wrong_file_is_reported_in_one_line_without_secrets(string content, string expected)
    {
        await File.WriteAllTextAsync(Folder["settings.json"], content, Ct);

        var error = Assert.Throws<InvalidDataException>(() => Open(Folder["settings.json"])).Message;

        Assert.StartsWith($"{Folder["settings.json"]}: ", error, StringComparison.Ordinal);
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", error, StringComparison.Ordinal);
        Assert.Single(error.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [Theory]
    [InlineData("https://oapi.dingtalk.com/robot/send?access_token=0123456789abcdef", "https://oapi.dingtalk.com/…cdef")]
    [InlineData("https://example.com/short", "https://example.com/…")]
    [InlineData("smtp://mail.example.com:587", "smtp://mail.example.com:587")]
    public void A_shown_address_has_no_secret(string url, string expected) =>
        Assert.Equal(expected, new AlertTarget { Url = url }.ShownUrl);

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("// nothing yet")]
    [InlineData("""{"corrections":null}""")]
    public async Task A_file_without_settings_gives_the_defaults(string content)
    {
        File.WriteAllText(Folder["settings.json"], content);
        await using var store = Open(Folder["settings.json"]);
        var read = store.Current;
        Assert.Equal((0, 0, new AlertRules()), (read.Clusters.Count, read.Alerts.Targets.Count, read.Alerts.Rules));
    }

    [Theory]
    [InlineData(65001)]
    [InlineData(1200)]
    [InlineData(936)]
    public async Task A_typed_file_is_read_as_meant_and_saving_keeps_its_comments(int codePage)
    {
        var path = Folder["settings.json"];
        var encoding = CodePagesEncodingProvider.Instance.GetEncoding(codePage) ?? Encoding.GetEncoding(codePage);
        File.WriteAllText(path, """
            { /* the team's
                 alerts */
              "Alerts": { "rules": { "diskPercent": "70", }, "targets": [
                { "name": "old", "url": "http://127.0.0.1:1/" }, // first
                # 值班人员
                { "name": "\u503c\u73ed", "kind": "WeCom", "url": "http://127.0.0.1:1/#a" },
              ] },
            }
            """.ReplaceLineEndings("\r\n"), encoding);
        await using var store = Open(path);

        store.Change(settings => settings with { Alerts = settings.Alerts with { Targets = [settings.Alerts.Targets[1]] } });

        await using var other = Open(path);
        var expected = new AlertTarget { Name = "值班", Kind = AlertTargetKind.WeCom, Url = "http://127.0.0.1:1/#a" };
        Assert.Equal((70, expected), (other.Current.Alerts.Rules.DiskPercent, Assert.Single(other.Current.Alerts.Targets)));
        var saved = File.ReadAllText(path, encoding);
        Assert.Matches(@"^/\* the team's\s+alerts \*/[\s\S]+// 值班人员\s+\{\s+""name""[\s\S]+""wecom""[\s\S]+\}\s+// first\s+$", saved);
    }

    [Fact]
    public void A_value_that_is_no_UTF8_is_refused_with_its_line()
    {
        var gbk = CodePagesEncodingProvider.Instance.GetEncoding(936)!;
        File.WriteAllText(Folder["settings.json"], "/* 告警\n*/ {\"alerts\": {\"targets\": [\n{\"name\": \"a // 值班\"}]}}", gbk);

        var error = Assert.Throws<InvalidDataException>(() => Open(Folder["settings.json"])).Message;

        Assert.EndsWith($"line 3: {WrittenText.NotUtf8}", error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_zone_may_have_the_name_that_Windows_gives_it() =>
        Assert.Equal(TimeSpan.FromHours(8), ReaderZone.Find("China Standard Time")?.Convert(DateTimeOffset.UnixEpoch.AddYears(50)).Offset);

    [Theory]
    [InlineData("{'clusters': [null]}", "line 1: a list has the entry null")]
    [InlineData("{\n'alerts': null}", "line 2: alerts has a wrong value")]
    [InlineData("{'clusters': [],\n'Clusters': []}", "line 2: the key Clusters is repeated")]
    [InlineData("{'clusters': []\n'alerts': {}}", "line 2: this is no JSON at column 1; check the commas")]
    [InlineData("{\n'clusters'：[]}", "line 2: this is no JSON at column 11")]
    [InlineData("/* note {'clusters': []}", "line 1: this is no JSON")]
    [InlineData("{'clusters': [\n{\n", "line 2: this is no JSON")]
    [InlineData("{'clusters': [\n{'secretKey': hidden}]}", "line 2: this is no JSON")]
    [InlineData("{'clusters': [\n{'name': 'a'}]}", "line 2: cluster 'a': the connection string names no name server")]
    [InlineData("{'alerts': {'rules': {\n'afterSeconds': '1m'}}}", "line 2: alerts.rules.afterSeconds has a wrong value")]
    [InlineData("{'alerts': {'rules': {\n\n'language': 'de'}}}", "line 3: language is neither en nor zh")]
    [InlineData("[]", "line 1: the file has a wrong value")]
    public async Task A_mistake_is_named_and_neither_applied_nor_overwritten(string content, string expected)
    {
        var path = Folder["settings.json"];
        File.WriteAllText(path, """{"alerts":{"rules":{"backlogMinutes":3}}}""");
        await using var store = Open(path);

        content = content.Replace('\'', '"');
        File.WriteAllText(path, content);
        Assert.Throws<SettingsNotSavedException>(() => store.Change(static settings => settings));

        Assert.StartsWith($"{path}: {expected}", store.Problem, StringComparison.Ordinal);
        Assert.Equal((3, content), (store.Current.Alerts.Rules.BacklogMinutes, File.ReadAllText(path)));
        File.WriteAllText(path, "");
        store.ReadIfChanged();
        Assert.Contains("the file is empty", store.Problem, StringComparison.Ordinal);
        Assert.Equal(3, store.Current.Alerts.Rules.BacklogMinutes);
        File.WriteAllText(path, "{}");
        store.ReadIfChanged();
        Assert.Equal((null, new AlertRules()), (store.Problem, store.Current.Alerts.Rules));
    }

    private static SettingsStore Open(string path) => SettingsStore.Open(path, new ManualTimeProvider(), NullLogger.Instance);
}

using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Alerts;
using RocketAspire.Console.Settings;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>Alerts of a running console, from the broker to the receiver.</summary>
public sealed class AlertTests
{
    private static readonly Problem Disk = new(ProblemKind.Disk, "broker-a", "A broker's disk is nearly full", []);

    private static readonly AlertLinks Links = new("http://127.0.0.1:8082");

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_lost_broker_is_reported_once_over_a_restart_and_its_return_too()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await using var receiver = await LocalReceiver.StartAsync();
        await WriteAsync(folder["settings.json"], receiver.Url);
        string[] switches = ["--poll", "0.3", "--data", folder["data"], "--settings", folder["settings.json"]];
        await using (var console = await ConsoleProcess.StartAsync(cluster.NameServers, switches))
        {
            // The console has to know the broker before it can miss it.
            await Eventually.TrueAsync("both brokers in the metrics", async () =>
                (await console.Http.GetStringAsync("/metrics", Ct)).Split("rocketmq_console_broker_up{").Length == 3
            );
            await Eventually.TrueAsync("a state file with both brokers", () => ReadState(folder)?.Contains("broker-b", StringComparison.Ordinal) ?? false);
            await cluster.StopBrokerAsync("broker-b");
            await Eventually.TrueAsync("a notification", () => !receiver.Requests.IsEmpty);
            var link = ProblemsOf(receiver.Requests.First()).First().GetProperty("url").GetString()!;
            Assert.Contains("broker-a", await console.Http.GetStringAsync(link, Ct), StringComparison.Ordinal);
            await Eventually.TrueAsync("a state file without waiting notifications", () => ReadState(folder)!.Contains("\"pending\":[]", StringComparison.Ordinal));
        }

        await using (await ConsoleProcess.StartAsync(cluster.NameServers, switches))
        {
            await cluster.StartBrokerAsync("broker-b");
            await Eventually.TrueAsync("a second notification", () => receiver.Requests.Count > 1);
        }

        Assert.Equal(
            ["started lost-node broker-b", "ended lost-node broker-b"],
            receiver.Requests.SelectMany(ProblemsOf)
                .Select(static one => $"{one.GetProperty("state")} {one.GetProperty("kind")} {one.GetProperty("subject")}")
        );
    }

    [Fact]
    public async Task A_target_that_does_not_answer_gets_all_it_missed_in_one_message()
    {
        var time = new ManualTimeProvider();
        await using var receiver = await LocalReceiver.StartAsync();
        receiver.Status = 500;
        var sender = new AlertSender(time, NullLogger<AlertSender>.Instance);
        var outbox = new AlertOutbox([], sender, time);
        var settings = new AlertSettings { Targets = [new AlertTarget { Name = "ops", Url = receiver.Url }] };

        outbox.Add([new ProblemReport("default", Disk, time.GetUtcNow(), null)], settings.Targets);
        Assert.True(await outbox.SendDueAsync(settings, Links, Ct));
        Assert.False(await outbox.SendDueAsync(settings, Links, Ct));
        var failed = outbox.Deliveries["ops"];
        Assert.Equal(("HTTP 500 Internal Server Error", 1, 1), (failed.Problem, failed.Failures, failed.Pending.Count));

        receiver.Status = 200;
        outbox.Add([new ProblemReport("default", Disk, time.GetUtcNow(), time.GetUtcNow())], settings.Targets);
        time.Advance(failed.NextAt - time.GetUtcNow());
        Assert.True(await outbox.SendDueAsync(settings, Links, Ct));
        Assert.Equal([1, 2], receiver.Requests.Select(static request => ProblemsOf(request).Count()));
        Assert.Equal((null, 0), (outbox.Deliveries["ops"].Problem, outbox.Deliveries["ops"].Pending.Count));
        time.Advance(TimeSpan.FromHours(1));
        Assert.False(await outbox.SendDueAsync(settings, Links, Ct));
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task Only_administrators_are_offered_changes_and_nobody_reads_a_secret()
    {
        using var folder = new TemporaryFolder();
        await WriteAsync(folder["settings.json"], "http://127.0.0.1:1/hook/0123456789-abcdefgh");
        await using var console = await ConsoleProcess.StartAsync(
            "127.0.0.1:1",
            "--auth",
            await ConsoleUsers.FileAsync(folder),
            "--settings",
            folder["settings.json"]
        );
        using var reader = new Visitor(console.Url);
        using var admin = new Visitor(console.Url);
        await reader.SignInAsync("bob", ConsoleUsers.Password);
        await admin.SignInAsync("alice", ConsoleUsers.Password);

        var (seen, changed) = (await reader.TextAsync("/alerts"), await admin.TextAsync("/alerts"));

        Assert.Contains("Add target", changed, StringComparison.Ordinal);
        Assert.DoesNotContain("Add target", seen, StringComparison.Ordinal);
        Assert.Contains("id=\"mute\"", changed, StringComparison.Ordinal);
        Assert.DoesNotContain("id=\"mute\"", seen, StringComparison.Ordinal);
        Assert.DoesNotContain("rules-save", seen, StringComparison.Ordinal);
        foreach (var page in (string[])[seen, changed])
        {
            Assert.Contains("http://127.0.0.1:1/", page, StringComparison.Ordinal);
            Assert.DoesNotContain("0123456789", page, StringComparison.Ordinal);
            Assert.DoesNotContain("signing-key", page, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_unexpected_failure_waits_for_its_next_attempt_like_any_other()
    {
        var time = new ManualTimeProvider();
        var outbox = new AlertOutbox([], new AlertSender(time, NullLogger<AlertSender>.Instance), time);
        var settings = new AlertSettings { Targets = [new AlertTarget { Name = "ops", Kind = AlertTargetKind.Mail, From = null }] };
        outbox.Add([new ProblemReport("default", Disk, time.GetUtcNow(), null)], settings.Targets);

        Assert.True(await outbox.SendDueAsync(settings, Links, Ct));
        Assert.False(await outbox.SendDueAsync(settings, Links, Ct));
        Assert.Equal(1, outbox.Deliveries["ops"].Failures);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"clusters":{"default":null}}""")]
    [InlineData("""{"deliveries":{"ops":{"pending":[{"cluster":"default"}]}}}""")]
    [InlineData("""{"mutes":[null]}""")]
    public void A_damaged_state_file_is_set_aside(string content)
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["alerts.json"], content);

        var state = AlertState.Read(folder["alerts.json"], out var problem);

        Assert.Equal((0, 0, 0), (state.Clusters.Count, state.Deliveries.Count, state.Mutes.Count));
        Assert.Contains("alerts.json.damaged", problem, StringComparison.Ordinal);
        Assert.Equal(content, File.ReadAllText(folder["alerts.json.damaged"]));
    }

    private static IEnumerable<JsonElement> ProblemsOf(ReceivedRequest request) =>
        JsonDocument.Parse(request.Body).RootElement.GetProperty("problems").EnumerateArray();

    private static Task WriteAsync(string path, string url) => File.WriteAllTextAsync(path, $$"""
        {
          "alerts": {
            "rules": { "afterSeconds": 0, "diskPercent": 0 },
            "targets": [{ "name": "ops", "kind": "webhook", "url": "{{url}}", "secret": "signing-key" }]
          }
        }
        """, Ct);

    private static string? ReadState(TemporaryFolder folder) =>
        Directory.Exists(folder["data"]) && Directory.GetFiles(folder["data"], "alerts-*.json") is [var file] ? File.ReadAllText(file) : null;
}

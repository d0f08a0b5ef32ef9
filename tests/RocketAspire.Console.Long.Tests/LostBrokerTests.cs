using System.Text.Json;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Alerts of a running console, from the broker to the receiver.</summary>
public sealed class LostBrokerTests
{
    [Fact]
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
            await Eventually.TrueAsync("a state file with both brokers", () =>
                ReadState(folder)?.Contains("broker-b", StringComparison.Ordinal) ?? false);
            await cluster.StopBrokerAsync("broker-b");
            await Eventually.TrueAsync("a notification", () => !receiver.Requests.IsEmpty);
            var link = ProblemsOf(receiver.Requests.First()).First().GetProperty("url").GetString()!;
            Assert.Contains("broker-a", await console.Http.GetStringAsync(link, Ct), StringComparison.Ordinal);
            await Eventually.TrueAsync("a state file without waiting notifications", () =>
                ReadState(folder)!.Contains("\"pending\":[]", StringComparison.Ordinal));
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
        Directory.Exists(folder["data"]) && Directory.GetFiles(folder["data"], "alerts-*.json") is [var file]
            ? File.ReadAllText(file)
            : null;
}

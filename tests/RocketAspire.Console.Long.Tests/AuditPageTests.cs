using System.Net;
using System.Text.Json;
using RocketAspire.Operations;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The audit log as a file and as a page.</summary>
public sealed class AuditPageTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_change_is_recorded_with_its_old_and_new_value_and_shown_by_the_next_console()
    {
        using var folder = new TemporaryFolder();
        await using var data = await SampleData.StartAsync();
        await using (var services = await ConsoleServices.StartAsync(data.Cluster.NameServers, folder["data"]))
        {
            var known = (await data.Cluster.Admin.Topics.ListAsync(Ct)).Single(static topic => topic.Name == "payments").Configs;
            await services.Actions.SaveTopicAsync(known.Values.First() with { ReadQueueNums = 6, WriteQueueNums = 6 }, null, known);
            await Assert.ThrowsAnyAsync<Exception>(() => services.Actions.SaveTopicAsync(known.Values.First(), null, known));
            // The broker lacks this setting. The log records the refused change too, and hides its value.
            await Assert.ThrowsAsync<OperationException>(() => services.Actions.SaveBrokerConfigAsync(
                data.Cluster.Address(),
                new Dictionary<string, string> { ["tls.server.keyPassword"] = "hush" },
                new Dictionary<string, string> { ["tls.server.keyPassword"] = "old" }
            ));
        }

        var lines = await File.ReadAllLinesAsync(Assert.Single(Directory.GetFiles(folder["data"], "audit-*.jsonl")), Ct);
        Assert.Equal(3, lines.Length);
        var entry = JsonDocument.Parse(lines[0]).RootElement;
        Assert.Equal(("Topic saved", "payments"), (entry.GetProperty("action").GetString(), entry.GetProperty("subject").GetString()));
        Assert.StartsWith("read queues 4", entry.GetProperty("before").GetString(), StringComparison.Ordinal);
        Assert.StartsWith("read queues 6", entry.GetProperty("after").GetString(), StringComparison.Ordinal);
        Assert.False(entry.TryGetProperty("problem", out _));
        var refused = JsonDocument.Parse(lines[1]).RootElement.GetProperty("problem").GetString();
        Assert.Contains("has changed since", refused, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", lines[2], StringComparison.Ordinal);

        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--data", folder["data"]);
        var page = WebUtility.HtmlDecode(await console.Http.GetStringAsync("/audit?search=payments", Ct));
        Assert.Contains("read queues 6", page, StringComparison.Ordinal);
        Assert.DoesNotContain("keyPassword", page, StringComparison.Ordinal);
        Assert.Equal(lines, (await console.Http.GetStringAsync("/audit/file", Ct)).Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}

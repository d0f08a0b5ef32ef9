using System.Net;
using System.Text.Json;
using RocketAspire.Operations;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The audit log as a file and as a page.</summary>
public sealed class AuditPageTests
{
    [Fact]
    public async Task A_change_is_recorded_with_its_old_and_new_value_and_shown_by_the_next_console()
    {
        using var folder = new TemporaryFolder();
        await using var data = await SampleData.StartAsync();
        await using (var services = await ConsoleServices.StartAsync(data.Cluster.NameServers, folder["data"]))
        {
            var known = (await data.Cluster.Admin.Topics.ListAsync(Ct)).Single(static topic => topic.Name == "payments").Configs;
            await services.Topics.Update("payments", known, new(ReadQueues: 6, WriteQueues: 6)).SaveAsync();
            await Assert.ThrowsAsync<OperationException>(services.Topics.Update("payments", known, new(WriteQueues: 7)).SaveAsync);
            // The broker lacks this setting. The log records the refused change too, without its value.
            await Assert.ThrowsAsync<OperationException>(
                services.Brokers.Set("broker-a", data.Cluster.Address(), "tls.server.keyPassword", "old", "hush").SaveAsync);
        }

        var lines = await File.ReadAllLinesAsync(Assert.Single(Directory.GetFiles(folder["data"], "audit-*.jsonl")), Ct);
        Assert.Equal(3, lines.Length);
        var entry = JsonDocument.Parse(lines[0]).RootElement;
        Assert.Equal(("Topic saved", "payments"), (entry.GetProperty("action").GetString(), entry.GetProperty("subject").GetString()));
        Assert.StartsWith("read queues 4", entry.GetProperty("before").GetString(), StringComparison.Ordinal);
        Assert.StartsWith("read queues 6", entry.GetProperty("after").GetString(), StringComparison.Ordinal);
        Assert.False(entry.TryGetProperty("problem", out _));
        var refused = JsonDocument.Parse(lines[1]).RootElement.GetProperty("problem").GetString();
        Assert.Contains("no consumer reads", refused, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", lines[2], StringComparison.Ordinal);

        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--data", folder["data"]);
        var page = WebUtility.HtmlDecode(await console.Http.GetStringAsync("/audit?search=payments", Ct));
        Assert.Contains("read queues 6", page, StringComparison.Ordinal);
        Assert.DoesNotContain("keyPassword", page, StringComparison.Ordinal);
        Assert.Equal(lines, (await console.Http.GetStringAsync("/audit/file", Ct)).Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}

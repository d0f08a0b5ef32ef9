using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.RegularExpressions;
using RocketAspire.Console.Access;
using RocketAspire.Console.Metrics;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The metrics for Prometheus.</summary>
public sealed partial class PrometheusTests
{
    [Fact]
    public async Task Prometheus_reads_brokers_backlog_and_dead_letters()
    {
        await using var data = await MessagesData.StartAsync();
        await data.BuryAsync("billing", 3);
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--poll", "0.5");

        var text = "";
        await Eventually.TrueAsync("three dead letters and no backlog", async () =>
        {
            text = await console.Http.GetStringAsync(MetricsEndpoint.Path, Ct);
            return Value(text, "dead_letters_total", "group=\"billing\"") == 3
                && Value(text, "group_backlog_messages", "group=\"billing\",topic=\"orders\"") == 0;
        });
        Assert.Equal(1, Value(text, "cluster_up", "cluster=\"default\""));
        Assert.Equal(1, Value(text, "name_server_up", $"address=\"{data.Cluster.NameServers}\""));
        Assert.Equal(1, Value(text, "broker_up", $"address=\"{data.Cluster.Address("broker-b")}\",role=\"master\""));
        Assert.InRange(Value(text, "broker_disk_used_ratio", "broker=\"broker-a\"") ?? -1, 0.0001, 1);
        Assert.All(text.TrimEnd('\n').Split('\n'), static line => Assert.Matches(Line(), line));

        await data.Cluster.StopBrokerAsync("broker-b");
        await Eventually.TrueAsync("a lost broker", async () =>
            Value(await console.Http.GetStringAsync(MetricsEndpoint.Path, Ct), "broker_up", "broker=\"broker-b\"") == 0
        );
    }

    [Fact]
    public async Task With_a_login_Prometheus_needs_a_user()
    {
        using var folder = new TemporaryFolder();
        await using var console = await ConsoleProcess.StartAsync("127.0.0.1:1", "--auth", await ConsoleUsers.FileAsync(folder));

        var anonymous = await GetAsync(console, null);
        Assert.Equal(HttpStatusCode.Unauthorized, anonymous.StatusCode);
        Assert.Equal("Basic", Assert.Single(anonymous.Headers.WwwAuthenticate).Scheme);
        Assert.Empty(await anonymous.Content.ReadAsStringAsync(Ct));
        // The second request doesn't hash the password again, and a wrong one isn't let in by the first.
        for (var i = 0; i < 2; i++)
        {
            var answer = await GetAsync(console, ConsoleUsers.Password);
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
            Assert.Contains("cluster_up{cluster=\"default\"} 0", await answer.Content.ReadAsStringAsync(Ct), StringComparison.Ordinal);
        }

        for (var i = 0; i < LoginThrottle.FreeAttempts; i++)
            Assert.Equal(HttpStatusCode.Unauthorized, (await GetAsync(console, $"guess-{i}")).StatusCode);
        Assert.Equal(HttpStatusCode.TooManyRequests, (await GetAsync(console, "one more")).StatusCode);
    }

    private static async Task<HttpResponseMessage> GetAsync(ConsoleProcess console, string? password)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, MetricsEndpoint.Path);
        if (password is not null)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue(
                "Basic",
                Convert.ToBase64String(Encoding.UTF8.GetBytes($"bob:{password}"))
            );
        }
        return await console.Http.SendAsync(request, Ct);
    }

    /// <summary>The first value of a metric whose labels contain a text.</summary>
    private static double? Value(string text, string metric, string labels) =>
        text.Split('\n')
            .FirstOrDefault(line =>
                line.StartsWith($"rocketmq_console_{metric}{{", StringComparison.Ordinal) && line.Contains(labels, StringComparison.Ordinal)
            )
            is { } found
            ? double.Parse(found[(found.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture)
            : null;

    [GeneratedRegex("""^(# (HELP|TYPE) [a-z_]+ .+|[a-z_]+\{[a-z]+="[^"]*"(,[a-z]+="[^"]*")*\} [0-9.E+-]+)$""")]
    private static partial Regex Line();
}

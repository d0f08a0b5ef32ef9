using System.Diagnostics;
using System.Diagnostics.Metrics;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>
/// A cluster with 1000 topics and 500 groups on two brokers. The tests print their measurements; the limits allow for busy machines.
/// </summary>
[Collection<Alone>]
public sealed class ScaleTests
{
    private const int Topics = 1000;
    private const int Groups = 500;

    [Fact]
    public async Task A_large_cluster_gets_small_pages_and_few_requests_from_a_small_process()
    {
        await using var cluster = await LargeAsync();
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers);
        await console.ShowsAsync("/topics", "scale-0049");

        // The console sends only the visible page of a list.
        foreach (var path in (string[])["/", "/topics", "/consumers", "/dashboard"])
            Assert.InRange((await console.Http.GetStringAsync(path, Ct)).Length, 1, 200_000);

        var load = await RequestsPerSecondAsync(TimeSpan.FromSeconds(20));
        Tell($"the cluster is asked {load:0.0} times a second, {Memory(console)}");
        Assert.InRange(load, 0.1, 30);
        Assert.InRange(console.WorkingSet, 0, 200L * 1024 * 1024);
    }

    /// <summary>Twenty minutes and more with two open pages and a poll each half second; run with -explicit only.</summary>
    [Fact(Explicit = true)]
    public async Task Memory_is_steady_over_thousands_of_polls()
    {
        var minutes = int.Parse(
            Environment.GetEnvironmentVariable("SOAK_MINUTES") ?? "20",
            System.Globalization.CultureInfo.InvariantCulture
        );
        using var folder = new TemporaryFolder();
        await using var cluster = await LargeAsync();
        // Three clusters: the same one twice, and one that is down.
        await File.WriteAllTextAsync(
            folder["settings.json"],
            $$"""{"clusters":[{"name":"again","namesrv":"{{cluster.NameServers}}"},{"name":"down","namesrv":"127.0.0.1:1"}]}""",
            Ct
        );
        await using var console = await ConsoleProcess.StartAsync(
            cluster.NameServers,
            "--poll",
            "0.5",
            "--settings",
            folder["settings.json"]
        );
        await using var browser = await BrowserSession.StartAsync(console);
        var (first, second) = (await browser.NewPageAsync(), await browser.NewPageAsync());
        await BrowserSession.OpenAsync(first, "/");
        await BrowserSession.OpenAsync(second, "/dashboard");
        var watch = Stopwatch.StartNew();
        using var every = new PeriodicTimer(TimeSpan.FromMinutes(1));
        Tell($"0 min: {Memory(console)}");
        var early = 0L;
        while (watch.Elapsed < TimeSpan.FromMinutes(minutes) && await every.WaitForNextTickAsync(Ct))
        {
            if (watch.Elapsed < TimeSpan.FromMinutes(minutes / 2.0)) early = Math.Max(early, console.WorkingSet);
            Tell($"{watch.Elapsed.TotalMinutes:0} min: {Memory(console)}");
        }

        Assert.InRange(console.WorkingSet, 0, early + (20L * 1024 * 1024));
    }

    /// <summary>Counts the requests to the name server and the brokers, which run in this process.</summary>
    private static async Task<double> RequestsPerSecondAsync(TimeSpan span)
    {
        long asked = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name == "rocketmq_rpc_latency") self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, _, _, _) => Interlocked.Increment(ref asked));
        listener.Start();
        using var timer = new PeriodicTimer(span);
        await timer.WaitForNextTickAsync(Ct);
        return Interlocked.Read(ref asked) / span.TotalSeconds;
    }

    private static void Tell(string line) => TestContext.Current.SendDiagnosticMessage(line);

    private static string Memory(ConsoleProcess console) => $"{console.WorkingSet / 1024 / 1024} MB";

    private static async Task<EmbeddedCluster> LargeAsync()
    {
        var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await Parallel.ForAsync(0, Topics, new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = Ct }, async (i, cancel) =>
        {
            foreach (var broker in (string[])["broker-a", "broker-b"])
            {
                await cluster.Admin.Topics.CreateOrUpdateAsync(
                    cluster.Address(broker),
                    new TopicConfig
                    {
                        TopicName = $"scale-{i:0000}",
                        ReadQueueNums = 4,
                        WriteQueueNums = 4,
                    },
                    cancel
                );
            }
        });
        await Parallel.ForAsync(0, Groups, new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = Ct }, async (i, cancel) =>
            await cluster.Admin.Groups.CreateOrUpdateAsync(
                new SubscriptionGroupConfig { GroupName = $"group-{i:000}" },
                cancellationToken: cancel
            )
        );
        return cluster;
    }
}

[CollectionDefinition(DisableParallelization = true)]
public sealed class Alone;

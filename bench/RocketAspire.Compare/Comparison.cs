using System.Globalization;
using RocketAspire.Bench;

namespace RocketAspire.Compare;

/// <summary>Runs one server after the other, so that a busy machine is busy for both.</summary>
internal sealed class Comparison(Repository repository, string? rocketmq, Timing timing, bool combine)
{
    private const string Topic = "Comparison";

    /// <summary>The table's rows of that topology: embedded, Apache, and how many times better the first is.</summary>
    public async Task<IReadOnlyList<string>> RunAsync(string topology, CancellationToken stop)
    {
        var (embedded, apache) = (new List<Measured>(), new List<Measured>());
        for (var round = 0; round < timing.Rounds; round++)
        {
            embedded.Add(await MeasureAsync(topology, null, stop).ConfigureAwait(false));
            if (rocketmq is not null) apache.Add(await MeasureAsync(topology, rocketmq, stop).ConfigureAwait(false));
        }

        var ours = Measured.Median(embedded);
        var rows = new List<string> { Row(topology, "embedded", ours) };
        if (rocketmq is null) return rows;
        var theirs = Measured.Median(apache);
        rows.Add(Row(topology, NameOf(rocketmq), theirs));
        rows.Add(string.Create(
            CultureInfo.InvariantCulture,
            $"| {topology} | × | {ours.Sends / theirs.Sends:0.0} | {theirs.P99 / ours.P99:0.0} | {theirs.Processor / ours.Processor:0.0} | {ours.Reads / theirs.Reads:0.0} |"
        ));
        return rows;
    }

    private static string Row(string topology, string server, Measured figures) => string.Create(
        CultureInfo.InvariantCulture,
        $"| {topology} | {server} | {figures.Sends:#,0} | {figures.P99:0.0} ms | {figures.Processor:0.0} µs | {figures.Reads:#,0} |"
    );

    /// <summary>With the version in the name of its main library.</summary>
    public static string NameOf(string home)
    {
        var library = Directory.EnumerateFiles(Path.Combine(home, "lib"), "rocketmq-common-*.jar")
            .Select(Path.GetFileNameWithoutExtension).First()!;
        return "RocketMQ " + library[(library.LastIndexOf('-') + 1)..];
    }

    private async Task<Measured> MeasureAsync(string topology, string? home, CancellationToken stop)
    {
        var cluster = await Cluster.StartAsync(repository.AppHost, home, topology, stop).ConfigureAwait(false);
        await using (cluster.ConfigureAwait(false))
        {
            var options = new BenchOptions
            {
                NameServers = cluster.NameServers.Split(';'),
                Topic = Topic,
                Seconds = timing.WarmupSeconds,
                Combine = combine,
            };
            var warmup = await new BenchRun(options, progress: null).RunAsync(stop).ConfigureAwait(false);
            var before = Cost.SoFar(cluster);
            var run = new BenchRun(options with { Seconds = timing.Seconds }, progress: null);
            var result = await run.RunAsync(stop).ConfigureAwait(false);
            var send = Cost.SoFar(cluster).PerMessage(before, run.Sent);
            foreach (var error in result.Errors) Console.WriteLine($"{error.Count} sends failed, and don't count: {error.FirstMessage}");
            var backlog = new BacklogReader(cluster, Topic, warmup.Sent.Messages + run.Sent);
            var (reads, read) = await backlog.MeasureAsync(timing, stop).ConfigureAwait(false);
            var measured = new Measured(result.Sent.MessagesPerSecond, result.Sent.LatencyMs?.P99 ?? 0, send.BrokersMicroseconds, reads);
            Console.WriteLine(Row(topology, home is null ? "embedded" : NameOf(home), measured));
            Console.WriteLine($"  a sent message: {send}; a read one: {read}");
            return measured;
        }
    }
}

using System.Diagnostics;
using System.Globalization;
using RocketAspire.Bench;
using RocketAspire.Client;

namespace RocketAspire.Compare;

/// <summary>Runs our client and Apache's Java client by turns against one embedded broker, both in their default settings.</summary>
internal sealed class ClientComparison(Repository repository, string? rocketmq, Timing timing)
{
    private const string Topic = "Comparison";
    private const int Senders = 64;
    private const int BodyBytes = 1024;

    /// <summary>The table's rows: ours, Apache's, and how many times faster the first is.</summary>
    public async Task<IReadOnlyList<string>> RunAsync(CancellationToken stop)
    {
        var (ours, theirs) = (new List<Figures>(), new List<Figures>());
        for (var round = 0; round < timing.Rounds; round++)
        {
            var cluster = await Cluster.StartAsync(repository.AppHost, null, "single", stop).ConfigureAwait(false);
            await using var clusterEnds = cluster.ConfigureAwait(false);
            // The load tool creates the topic.
            var create = new BenchOptions { NameServers = cluster.NameServers.Split(';'), Topic = Topic, Seconds = 1 };
            await new BenchRun(create, progress: null).RunAsync(stop).ConfigureAwait(false);
            Console.WriteLine($"round {round + 1} of {timing.Rounds}");
            var (backlog, figures) = await MeasureOursAsync(cluster, stop).ConfigureAwait(false);
            ours.Add(figures);
            if (rocketmq is not null)
                theirs.Add(await MeasureJavaAsync(rocketmq, cluster.NameServers, backlog, stop).ConfigureAwait(false));
        }

        var we = Figures.Median(ours);
        var row = Row($"| RocketAspire.Client | {we.Sends:#,0} | {we.Reads:#,0} | {we.SendBytes:#,0} | {we.ReadBytes:#,0} |");
        if (rocketmq is null) return [row];
        var java = Figures.Median(theirs);
        return
        [
            row,
            Row($"| Java, {Comparison.NameOf(rocketmq)} | {java.Sends:#,0} | {java.Reads:#,0} | | |"),
            Row($"| × | {we.Sends / java.Sends:0.0} | {we.Reads / java.Reads:0.0} | | |"),
        ];
    }

    private static string Row(FormattableString row) => FormattableString.Invariant(row);

    private async Task<(long Backlog, Figures Figures)> MeasureOursAsync(Cluster cluster, CancellationToken stop)
    {
        var options = new RocketMQProducerOptions { NameServers = cluster.NameServers, Group = "ours" };
        var producer = await RocketMQProducer.StartAsync(options, stop).ConfigureAwait(false);
        await using var producerEnds = producer.ConfigureAwait(false);
        var warmup = await SendAsync(producer, timing.WarmupSeconds, stop).ConfigureAwait(false);
        var (began, before) = (Stopwatch.GetTimestamp(), GC.GetTotalAllocatedBytes());
        var sent = await SendAsync(producer, timing.Seconds, stop).ConfigureAwait(false);
        var (rate, bytes) = (sent / Stopwatch.GetElapsedTime(began).TotalSeconds, (double)(GC.GetTotalAllocatedBytes() - before) / sent);
        var read = await new BacklogReader(cluster, Topic, warmup + sent).MeasureAsync(timing, stop).ConfigureAwait(false);
        return (warmup + sent, new(rate, read.Rate, bytes, read.Cost.ClientBytes));
    }

    private static async Task<long> SendAsync(RocketMQProducer producer, int seconds, CancellationToken stop)
    {
        using var time = CancellationTokenSource.CreateLinkedTokenSource(stop);
        time.CancelAfter(TimeSpan.FromSeconds(seconds));
        // One message for all sends, so that only the client allocates.
        var message = new RocketMQMessage(Topic, new byte[BodyBytes]);
        var counts = await Task.WhenAll(Enumerable.Range(0, Senders).Select(async _ =>
        {
            var sent = 0L;
            while (!time.IsCancellationRequested)
            {
                if ((await producer.SendAsync(message, CancellationToken.None).ConfigureAwait(false)).IsAcknowledged) sent++;
            }

            return sent;
        })).ConfigureAwait(false);
        stop.ThrowIfCancellationRequested();
        return counts.Sum();
    }

    private async Task<Figures> MeasureJavaAsync(string home, string nameServers, long backlog, CancellationToken stop)
    {
        var logs = Directory.CreateTempSubdirectory("rocketaspire-compare-");
        long[] numbers = [Senders, BodyBytes, timing.WarmupSeconds, timing.ReadWarmupSeconds, timing.Seconds, backlog];
        string[] arguments =
        [
            $"-Duser.home={logs.FullName}", "-cp", Path.Combine(home, "lib", "*"), repository.JavaLoad, nameServers, Topic,
            .. numbers.Select(static number => number.ToString(CultureInfo.InvariantCulture)),
        ];
        using var java = Process.Start(new ProcessStartInfo("java", arguments) { RedirectStandardOutput = true })!;
        try
        {
            var said = await java.StandardOutput.ReadToEndAsync(stop).ConfigureAwait(false);
            return said.TrimEnd().Split('\n')[^1].Split(' ') is ["rates", var sends, var reads]
                ? new(double.Parse(sends, CultureInfo.InvariantCulture), double.Parse(reads, CultureInfo.InvariantCulture))
                : throw new InvalidOperationException("Apache's client gave no result; its load program needs a JDK 11 or later");
        }
        finally
        {
            java.Kill();
            await java.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
            logs.Delete(recursive: true);
        }
    }

    /// <summary>Messages per second, and bytes allocated per message.</summary>
    private sealed record Figures(double Sends, double Reads, double SendBytes = 0, double ReadBytes = 0)
    {
        public static Figures Median(List<Figures> runs) => new(
            runs.Median(static run => run.Sends), runs.Median(static run => run.Reads), runs.Median(static run => run.SendBytes),
            runs.Median(static run => run.ReadBytes));
    }
}

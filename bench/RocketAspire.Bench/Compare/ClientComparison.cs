using System.Diagnostics;
using RocketAspire.Client;

namespace RocketAspire.Bench.Compare;

/// <summary>Runs our client and Apache's Java client by turns against one embedded broker, both in their default settings.</summary>
internal sealed class ClientComparison(Repository repository, string? rocketmq, Timing timing)
{
    public const int Senders = 64;
    public const int BodyBytes = 1024;

    /// <summary>The table's rows: ours, Apache's, and how many times faster the first is.</summary>
    public async Task<IReadOnlyList<string>> RunAsync(CancellationToken stop)
    {
        await using var cluster = await Cluster.StartAsync(repository.AppHost, null, "single", stop).ConfigureAwait(false);
        // The load tool creates the topic.
        var create = new BenchOptions { NameServers = cluster.NameServers.Split(';'), Topic = Backlog.Topic, Seconds = 1 };
        await new BenchRun(create, progress: null).RunAsync(stop).ConfigureAwait(false);
        var options = new RocketMQProducerOptions { NameServers = cluster.NameServers, Group = "ours" };
        await using var producer = await RocketMQProducer.StartAsync(options, stop).ConfigureAwait(false);
        // Both consumers read the same messages.
        var backlog = new Backlog();
        await using var java = rocketmq is null ? null : new JavaClient(repository, rocketmq, cluster.NameServers, backlog);
        List<IContestant> all = [new OurClient(cluster, producer, backlog)];
        if (java is not null) all.Add(java);

        var results = await timing.RunAsync(all, stop).ConfigureAwait(false);
        var (sent, read) = results[0];
        var ours = Row($"| {all[0].Name} | {sent.Rate:#,0} | {read.Rate:#,0} | {read.Cost} |")
            + Row($" {sent.Cost.ClientBytes:#,0} | {read.Cost.ClientBytes:#,0} |");
        if (results is not [_, var (theySent, theyRead)]) return [ours];
        return
        [
            ours,
            Row($"| {all[1].Name} | {theySent.Rate:#,0} | {theyRead.Rate:#,0} | | | |"),
            Row($"| × | {sent.Rate / theySent.Rate:0.0} | {read.Rate / theyRead.Rate:0.0} | | | |"),
        ];
    }

    private static string Row(FormattableString row) => FormattableString.Invariant(row);

    private sealed class OurClient(Cluster cluster, RocketMQProducer producer, Backlog backlog) : IContestant
    {
        public string Name => "RocketAspire.Client";

        public async Task<Measured> SendAsync(int seconds, CancellationToken stop)
        {
            using var time = CancellationTokenSource.CreateLinkedTokenSource(stop);
            // One message for all sends, so that only the client allocates.
            var message = new RocketMQMessage(Backlog.Topic, new byte[BodyBytes]);
            var (before, watch) = (Cost.SoFar(cluster), Stopwatch.StartNew());
            time.CancelAfter(TimeSpan.FromSeconds(seconds));
            var counts = await Task.WhenAll(Enumerable.Range(0, Senders).Select(async _ =>
            {
                var sent = 0L;
                while (!time.IsCancellationRequested)
                {
                    await producer.SendAsync(message, CancellationToken.None).ConfigureAwait(false);
                    sent++;
                }

                return sent;
            })).ConfigureAwait(false);
            stop.ThrowIfCancellationRequested();
            backlog.Add(counts.Sum());
            return new(counts.Sum() / watch.Elapsed.TotalSeconds, Cost.SoFar(cluster).PerMessage(before, counts.Sum()));
        }

        public Task<Measured> ReadAsync(int seconds, CancellationToken stop) =>
            new BacklogReader(cluster, backlog).MeasureAsync(seconds, stop);
    }
}

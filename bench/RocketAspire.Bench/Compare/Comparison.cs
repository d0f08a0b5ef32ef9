namespace RocketAspire.Bench.Compare;

/// <summary>Runs the embedded engine and Apache RocketMQ by turns, under the same load.</summary>
internal sealed class Comparison(Repository repository, string? rocketmq, Timing timing, bool combine)
{
    /// <summary>The table's rows of that topology: embedded, Apache, and how many times better the first is.</summary>
    public async Task<IReadOnlyList<string>> RunAsync(string topology, CancellationToken stop)
    {
        Console.WriteLine($"starting {topology}");
        await using var embedded = await Cluster.StartAsync(repository.AppHost, null, topology, stop).ConfigureAwait(false);
        await using var apache =
            rocketmq is null ? null : await Cluster.StartAsync(repository.AppHost, rocketmq, topology, stop).ConfigureAwait(false);
        List<IContestant> all = [new Servers("embedded", embedded, combine)];
        if (apache is not null) all.Add(new Servers(NameOf(rocketmq!), apache, combine));
        var results = await timing.RunAsync(all, stop).ConfigureAwait(false);
        var rows = all.Zip(results, (one, result) => Row(topology, one.Name, result.Sent, result.Read)).ToList();
        if (results is not [var (weSent, weRead), var (theySent, theyRead)]) return rows;
        double[] times =
        [
            weSent.Rate / theySent.Rate, theySent.P99Ms / weSent.P99Ms, theySent.Cost.BrokersMicroseconds / weSent.Cost.BrokersMicroseconds,
            weRead.Rate / theyRead.Rate, theyRead.Cost.BrokersMicroseconds / weRead.Cost.BrokersMicroseconds,
        ];
        var cells = string.Concat(times.Select(static ratio => FormattableString.Invariant($" {ratio:0.0} |")));
        return [.. rows, $"| {topology} | × |{cells}"];
    }

    /// <summary>With the version in the name of its main library.</summary>
    public static string NameOf(string home)
    {
        var library = Directory.EnumerateFiles(Path.Combine(home, "lib"), "rocketmq-common-*.jar")
            .Select(Path.GetFileNameWithoutExtension).FirstOrDefault()
            ?? throw new InvalidOperationException($"{home} has no lib/rocketmq-common-*.jar, so it is no RocketMQ distribution");
        return "RocketMQ " + library[(library.LastIndexOf('-') + 1)..];
    }

    private static string Row(string topology, string name, Measured sent, Measured read) => FormattableString.Invariant(
        $"| {topology} | {name} | {sent.Rate:#,0} | {sent.P99Ms:0.0} ms | {sent.Cost} | {read.Rate:#,0} | {read.Cost} |");

    /// <summary>A cluster under the load tool.</summary>
    private sealed class Servers(string name, Cluster cluster, bool combine) : IContestant
    {
        private readonly Backlog _backlog = new();

        public string Name => name;

        public async Task<Measured> SendAsync(int seconds, CancellationToken stop)
        {
            var options = new BenchOptions
            {
                NameServers = cluster.NameServers.Split(';'),
                Topic = Backlog.Topic,
                Seconds = seconds,
                Combine = combine,
            };
            var (run, before) = (new BenchRun(options, progress: null), Cost.SoFar(cluster));
            var result = await run.RunAsync(stop).ConfigureAwait(false);
            foreach (var error in result.Errors) Console.WriteLine($"{error.Count} sends failed, and don't count: {error.FirstMessage}");
            _backlog.Add(run.Sent);
            return new(result.Sent.MessagesPerSecond, Cost.SoFar(cluster).PerMessage(before, run.Sent), result.Sent.LatencyMs?.P99 ?? 0);
        }

        public Task<Measured> ReadAsync(int seconds, CancellationToken stop) =>
            new BacklogReader(cluster, _backlog).MeasureAsync(seconds, stop);
    }
}

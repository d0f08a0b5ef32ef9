using System.Globalization;

namespace RocketAspire.Bench.Yardstick;

/// <summary>Compares this build's broker with that of another checkout, in alternating rounds, because a machine's speed varies.</summary>
internal static class Throughput
{
    private const int Rounds = 9;

    /// <returns>The exit code.</returns>
    public static async Task<int> CompareAsync(string checkout)
    {
        var server = new Repository(Path.GetFullPath(checkout)).Server;
        if (!File.Exists(server))
        {
            await Console.Error.WriteLineAsync($"{server} is missing: build src/RocketAspire.Server of that checkout first")
                .ConfigureAwait(false);
            return 2;
        }

        await using DefaultCluster own = new(), other = new(server);
        await Task.WhenAll(own.StartAsync(), other.StartAsync()).ConfigureAwait(false);
        // Both get their final speed only when their code has run for some seconds.
        foreach (var cluster in (DefaultCluster[])[own, other]) await MeasureAsync(cluster, seconds: 8).ConfigureAwait(false);
        List<double> rates = [], times = [];
        for (var round = 0; round < Rounds; round++)
        {
            var (now, then) = (await MeasureAsync(own, 2).ConfigureAwait(false), await MeasureAsync(other, 2).ConfigureAwait(false));
            rates.Add(now.Rate / then.Rate);
            times.Add(now.Microseconds / then.Microseconds);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"this build {now.Rate:#,0}/s, the other {then.Rate:#,0}/s"));
        }

        Console.WriteLine($"messages a second: {Describe(rates)}");
        Console.WriteLine($"processor time for each message: {Describe(times)}");
        return 0;
    }

    private static string Describe(List<double> ratios) => string.Create(
        CultureInfo.InvariantCulture,
        $"{ratios.Order().ElementAt(Rounds / 2):0.00} times the other's (rounds from {ratios.Min():0.00} to {ratios.Max():0.00})");

    private static async Task<(double Rate, double Microseconds)> MeasureAsync(DefaultCluster cluster, int seconds)
    {
        var before = cluster.BrokerUsage().ProcessorTime;
        var load = new BenchOptions { NameServers = [cluster.NameServer], Senders = 64, Seconds = seconds };
        var sent = (await new BenchRun(load, progress: null).RunAsync(CancellationToken.None).ConfigureAwait(false)).Sent;
        return (sent.MessagesPerSecond, (cluster.BrokerUsage().ProcessorTime - before).TotalMicroseconds / sent.Messages);
    }
}

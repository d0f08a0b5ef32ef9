using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Bench.TestServers;

/// <summary>Measures times that users rely on. No test asserts them, because a busy machine breaks them.</summary>
internal static class PromisedTimes
{
    private const int Runs = 5;
    private const string Topic = "orders";

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan GivingUp = TimeSpan.FromSeconds(30);

    /// <summary>Long enough for a consumer's request to wait at its broker.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(500);

    private static readonly (string What, double LimitSeconds, Func<Task<TimeSpan>> MeasureAsync)[] Times =
    [
        ("a DLedger group takes a send after its leader's kill", 1, static () => AfterKillAsync(new() { DLedgerNodes = 3 })),
        ("2M2S takes a send after a master's kill", 1, static () => AfterKillAsync(new() { Masters = 2, SlavesPerMaster = 1 })),
        ("a waiting consumer has a new message", 0.1, static () => LatenessAsync(null)),
        // A broker's timers fire at whole seconds.
        ("a consumer has a delayed message after its time", 1.1, static () => LatenessAsync(Delay)),
    ];

    /// <returns>1 if a median exceeds its limit.</returns>
    public static async Task<int> CheckAsync()
    {
        var code = 0;
        foreach (var (what, limit, measureAsync) in Times)
        {
            List<double> seconds = [];
            while (seconds.Count < Runs) seconds.Add((await measureAsync()).TotalSeconds);
            seconds.Sort();
            var median = seconds[Runs / 2];
            var verdict = median <= limit ? "within" : "ABOVE";
            Console.WriteLine(FormattableString.Invariant(
                $"{what}: {median:0.000} s (slowest of {Runs}: {seconds[^1]:0.000} s), {verdict} the limit of {limit} s"));
            if (median > limit) code = 1;
        }

        return code;
    }

    /// <summary>The time of one send to each of the topic's queues, so that a send meets the killed broker.</summary>
    private static async Task<TimeSpan> AfterKillAsync(RocketMQTestServerOptions options)
    {
        const int Queues = 2;
        await using var server = await RocketMQTestServer.StartAsync(options);
        await server.CreateTopicAsync(Topic, Queues);
        await using var producer = await StartProducerAsync(server);
        await SendToEachQueueAsync();
        // The others may have elected a leader before the kill returns.
        var killed = Stopwatch.GetTimestamp();
        await server.Brokers.First(static broker => broker.IsMaster).KillAsync();
        await SendToEachQueueAsync();
        return Stopwatch.GetElapsedTime(killed);

        async Task SendToEachQueueAsync()
        {
            for (var i = 0; i < Queues * options.Masters; i++) await producer.SendAsync(NewMessage());
        }
    }

    private static async Task<TimeSpan> LatenessAsync(TimeSpan? delay)
    {
        await using var server = await RocketMQTestServer.StartAsync();
        await server.CreateTopicAsync(Topic);
        var received = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var consumer = await RocketMQConsumer.StartAsync(
            new RocketMQConsumerOptions { NameServers = server.ConnectionString, Group = "workers", Subscriptions = [Topic] },
            (_, _) =>
            {
                received.TrySetResult(Stopwatch.GetTimestamp());
                return ValueTask.FromResult(ConsumeResult.Success);
            });
        await using var producer = await StartProducerAsync(server);
        await Task.Delay(Rest);
        var sent = Stopwatch.GetTimestamp();
        await producer.SendAsync(NewMessage() with { DeliverAfter = delay });
        return Stopwatch.GetElapsedTime(sent, await received.Task.WaitAsync(GivingUp)) - (delay ?? TimeSpan.Zero);
    }

    private static async Task<RocketMQProducer> StartProducerAsync(RocketMQTestServer server) =>
        await RocketMQProducer.StartAsync(new RocketMQProducerOptions { NameServers = server.ConnectionString, Group = "shop" });

    private static RocketMQMessage NewMessage() => new(Topic, "one"u8.ToArray());
}

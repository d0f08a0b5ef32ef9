using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.NameServer;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Bench.Yardstick;

/// <summary>
/// Counts the bytes that a broker allocates and its reads and writes of files, for each message. Unlike rates, these figures hardly depend
/// on the machine, so CI can compare them with fixed limits.
/// </summary>
internal static class MessageCosts
{
    private const int Messages = 32_000;
    private const int Batch = 32;

    /// <returns>The exit code.</returns>
    public static async Task<int> CheckAsync()
    {
        var options = new NameServerOptions { Listen = [new(IPAddress.Loopback, 0)] };
        await using var nameServer = await EmbeddedNameServer
            .StartAsync(options, NullLoggerFactory.Instance, TimeProvider.System, CancellationToken.None).ConfigureAwait(false);
        await using var broker = new MeteredBroker(nameServer.Endpoint.ToString());
        await using var client = new RemotingClient(new RemotingClientOptions(), NullLoggerFactory.Instance);
        var run = new GrowthRun(broker, await broker.StartAsync().ConfigureAwait(false), client, Messages, TimeSpan.Zero);
        await run.CreateTopicAsync(queues: 1).ConfigureAwait(false);
        Work[] kinds =
        [
            new("send, one at a time", 1, MaxBytes: 2900, MaxCalls: 2.3, SendAsync),
            new("send, 32 at a time", Batch, MaxBytes: 3300, MaxCalls: 0.15, SendManyAsync),
            new("pull of 32", Batch, MaxBytes: 650, MaxCalls: 0.08, PullAsync),
        ];
        var isGood = true;
        foreach (var work in kinds) isGood &= await CheckAsync(broker, work).ConfigureAwait(false);
        Console.WriteLine(isGood ? "All costs are within their limits." : "A message costs the broker more than it did.");
        return isGood ? 0 : 1;

        Task SendAsync(int number) => run.SendAsync(0, $"{MessageProperties.UniqKey}\u0001{number:X32}\u0002");

        Task SendManyAsync(int first)
        {
            // The requests leave in one write, as those of a busy producer do.
            using (WriteScope.Begin()) return Task.WhenAll(Enumerable.Range(first, Batch).Select(SendAsync));
        }

        Task PullAsync(int offset) => run.AskAsync(RequestCode.PullMessage, new PullMessageRequestHeader
        {
            ConsumerGroup = "costs",
            Topic = GrowthRun.Topic,
            QueueId = 0,
            QueueOffset = offset,
            MaxMsgNums = Batch,
            SysFlag = PullSysFlag.Subscription,
            Subscription = "*",
        }.ToExtFields());
    }

    private static async Task<bool> CheckAsync(MeteredBroker broker, Work work)
    {
        // The first requests create files and buffers.
        for (var i = 0; i < Messages / 10; i += work.Size) await work.StepAsync(i).ConfigureAwait(false);
        var before = await UsedAsync().ConfigureAwait(false);
        for (var i = 0; i < Messages; i += work.Size) await work.StepAsync(i).ConfigureAwait(false);
        var after = await UsedAsync().ConfigureAwait(false);
        var (bytes, calls) = ((after.Bytes - before.Bytes) / Messages, (after.Calls - before.Calls) / Messages);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{work.Name}: {bytes:0} bytes (limit {work.MaxBytes}) and {calls:0.000} reads and writes (limit {work.MaxCalls}) a message"));
        return bytes <= work.MaxBytes && calls <= work.MaxCalls;

        async Task<(double Bytes, double Calls)> UsedAsync() =>
            ((await broker.UsedAsync().ConfigureAwait(false)).Bytes, await broker.FileCallsAsync().ConfigureAwait(false));
    }

    /// <param name="Size">The messages of one step.</param>
    private sealed record Work(string Name, int Size, int MaxBytes, double MaxCalls, Func<int, Task> StepAsync);
}

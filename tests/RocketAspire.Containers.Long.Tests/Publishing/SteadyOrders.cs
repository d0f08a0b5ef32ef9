using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing;

/// <summary>A service that sends and consumes all the time. Some orders are delayed, and some fail once.</summary>
internal sealed class SteadyOrders : IAsyncDisposable
{
    public const string Topic = "Orders";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<int, bool> _handled = [];
    private readonly ConcurrentQueue<int> _acknowledged = [];
    private readonly CancellationTokenSource _stop = new();
    private RocketMQConsumer? _consumer;
    private Task _sending = Task.CompletedTask;

    public async Task StartAsync(string nameServers)
    {
        var options = new RocketMQConsumerOptions
        {
            NameServers = nameServers,
            Group = "parcels",
            Subscriptions = [TopicSubscription.Tags(Topic)],
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        _consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            var number = int.Parse(message.Body.Span, provider: null);
            // The first attempt only notes the order.
            if (number % 25 == 1 && _handled.TryAdd(number, false)) return new(ConsumeResult.RetryLater);
            _handled[number] = true;
            return new ValueTask<ConsumeResult>(ConsumeResult.Success);
        }, _stop.Token);
        _sending = SendAsync(nameServers);
    }

    public Task MoreAsync()
    {
        var wanted = _acknowledged.Count + 30;
        return Eventually.TrueAsync("more acknowledged orders", () => _acknowledged.Count >= wanted, Limit);
    }

    /// <summary>Stops sending, and waits until each acknowledged order is handled.</summary>
    public async Task AssertNoneIsLostAsync()
    {
        await _stop.CancelAsync();
        await _sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var waiting = Eventually.TrueAsync("each order", () => _acknowledged.All(_handled.GetValueOrDefault), Limit);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.Empty(_acknowledged.Except(_handled.Where(static one => one.Value).Select(static one => one.Key)));
        TestContext.Current.TestOutputHelper!.WriteLine($"{_acknowledged.Count} acknowledged orders were handled");
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_consumer is not null) await _consumer.DisposeAsync();
        _stop.Dispose();
    }

    private async Task SendAsync(string nameServers)
    {
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = nameServers, Group = "shop" }, _stop.Token);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        for (var number = 0; await pace.WaitForNextTickAsync(_stop.Token); number++)
        {
            var message = new RocketMQMessage(Topic, Encoding.UTF8.GetBytes($"{number}"));
            // Level 4 waits for 30 seconds. RocketMQ 4 has no delivery times.
            if (number % 10 == 0) message = message with { DelayLevel = 4 };
            else if (number % 10 == 5 && TestHosts.Release is not ['4', ..])
                message = message with { DeliverAt = DateTimeOffset.UtcNow.AddSeconds(20) };
            try
            {
                if ((await producer.SendAsync(message, _stop.Token)).IsAcknowledged) _acknowledged.Enqueue(number);
            }
            catch (RocketMQException)
            {
                // Only acknowledged orders count.
            }
        }
    }
}

using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Simulation.Groups;

/// <summary>Sends steadily to the queues of one master, without waiting for answers.</summary>
internal sealed class Sender(RocketMQProducer producer, Ledger ledger, GroupPlan plan, string broker) : IAsyncDisposable
{
    public const string SelectedTag = "selected";

    /// <summary>With a filter, one of so many messages matches. It shares no factor with the number of queues.</summary>
    private const int FilterPeriod = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(30);

    private readonly IReadOnlyList<MessageQueue> _queues = GroupCluster.QueuesOf(broker);
    private CancellationTokenSource? _stopping;
    private Task _running = Task.CompletedTask;
    private int _count;

    /// <summary>It tries each message once, so that a log has it once at most, and it keeps large messages large.</summary>
    public static Task<RocketMQProducer> StartProducerAsync(string nameServers)
    {
        var options = new RocketMQProducerOptions
        {
            NameServers = nameServers,
            Group = "shop",
            MaxRetries = 0,
            CompressFromBytes = int.MaxValue,
        };
        return Patiently.GetAsync("the producer starts", () => RocketMQProducer.StartAsync(options).AsTask());
    }

    /// <param name="burst">So many messages are sent at once, before the steady ones.</param>
    public void Start(int burst)
    {
        _stopping = new CancellationTokenSource();
        _running = RunAsync(burst, _stopping.Token);
    }

    /// <summary>Returns when no send is under way, so that none reaches a master before the episode has seen its queues' ends.</summary>
    public async Task StopAsync()
    {
        using var stopping = _stopping;
        _stopping = null;
        if (stopping is not null) await stopping.CancelAsync();
        await _running;
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    public async Task<Entry> SendAsync(MessageQueue queue, bool isSelected, CancellationToken cancellationToken = default)
    {
        var entry = ledger.Add(queue, isSelected);
        var message = new RocketMQMessage(queue.Topic, Ledger.BodyOf(entry)) { Tag = isSelected ? SelectedTag : "other" };
        try
        {
            entry.Result = await producer.SendAsync(message, queue, cancellationToken);
        }
        catch (Exception e) when (e is RocketMQException or OperationCanceledException)
        {
            // The group isn't owed this message.
        }

        return entry;
    }

    private async Task RunAsync(int burst, CancellationToken stopping)
    {
        List<Task> sends = [.. Enumerable.Range(0, burst).Select(_ => SendNextAsync(stopping))];
        while (!stopping.IsCancellationRequested)
        {
            sends.Add(SendNextAsync(stopping));
            await TestClock.DelayAsync(Interval);
        }

        await Task.WhenAll(sends);
    }

    private Task<Entry> SendNextAsync(CancellationToken stopping)
    {
        _count++;
        var isSelected = !plan.HasFilter || _count % FilterPeriod == 0;
        return SendAsync(_queues[_count % _queues.Count], isSelected, stopping);
    }
}

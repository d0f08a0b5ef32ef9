using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Broker.Simulation.Groups;

/// <summary>One consumer of the group, with default options, and all that it has received.</summary>
internal sealed class Member(string name, Journal journal, Ledger ledger) : IAsyncDisposable
{
    private readonly ConcurrentQueue<Placed> _received = new();
    private RocketMQConsumer? _consumer;

    public string Name => name;

    /// <summary>The broker groups of which no node ran at its start. It can't tell their offsets from the progress of others.</summary>
    public IReadOnlyList<string> UnseenBrokers { get; init; } = [];

    public IReadOnlyCollection<Placed> Received => _received;

    /// <summary>Completes when the member has joined or was stopped.</summary>
    public Task Joining { get; private set; } = Task.CompletedTask;

    /// <summary>When <see cref="RocketMQConsumer.WaitUntilAssignedAsync"/> returned; never, if it hasn't.</summary>
    public TimeSpan JoinedAt { get; private set; } = TimeSpan.MaxValue;

    /// <summary>When its stop had ended; never, if it runs.</summary>
    public TimeSpan StoppedAt { get; private set; } = TimeSpan.MaxValue;

    public bool IsRunning => StoppedAt == TimeSpan.MaxValue;

    /// <summary>The queues that it holds and has received a message from.</summary>
    public IEnumerable<MessageQueue> Reading => _consumer!.Assignment.Intersect(_received.Select(static one => one.Entry.Queue));

    public async Task StartAsync(RocketMQTestServer server, GroupPlan plan)
    {
        var options = new RocketMQConsumerOptions
        {
            NameServers = server.ConnectionString,
            Group = GroupCluster.Group,
            Subscriptions = [plan.HasFilter ? TopicSubscription.Tags(GroupCluster.Topic, Sender.SelectedTag) : GroupCluster.Topic],
            Orderly = plan.Mode == GroupMode.Ordered,
            MessageModel = plan.Mode == GroupMode.Broadcast ? MessageModel.Broadcasting : MessageModel.Clustering,
            Time = server.Time,
            LoggerFactory = journal.LogOf(name, LogLevel.Information),
        };
        _consumer = await Patiently.GetAsync($"{name} starts", () => RocketMQConsumer.StartAsync(options, HandleAsync).AsTask());
        Joining = JoinAsync(_consumer);
    }

    /// <summary>Whether it has received a message of the queue from this offset on.</summary>
    public bool HasReached(MessageQueue queue, long offset) => _received.Any(one => one.Entry.Queue == queue && one.Offset >= offset);

    /// <summary>Whether it has received a message of the queue that was sent after the time.</summary>
    public bool HasReceived(MessageQueue queue, TimeSpan sentAfter) =>
        _received.Any(one => one.Entry.Queue == queue && one.Entry.SentAt > sentAfter);

    public async ValueTask DisposeAsync()
    {
        if (!IsRunning || _consumer is null) return;
        await _consumer.DisposeAsync();
        await Joining;
        StoppedAt = journal.Now;
    }

    private ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        _received.Enqueue(ledger.Find(message));
        return new(ConsumeResult.Success);
    }

    private async Task JoinAsync(RocketMQConsumer consumer)
    {
        try
        {
            await consumer.WaitUntilAssignedAsync();
            JoinedAt = journal.Now;
            journal.Add($"  {name} has joined");
        }
        catch (OperationCanceledException)
        {
            journal.Add($"  {name} stops before it has joined");
        }
    }
}

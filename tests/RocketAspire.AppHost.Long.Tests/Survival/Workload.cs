using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Long.Tests.Survival;

/// <summary>The clients of all columns of the table. Each has unfinished work when the failure begins.</summary>
internal sealed class Workload(string nameServers, CancellationToken ct) : IAsyncDisposable
{
    public const string BacklogTopic = "Backlog";
    public const string Send = "send";
    public const int Concurrency = 4;

    // Several times what a running consumer prefetches, so it has to read from a broker during the failure.
    private const int Backlog = 16;
    private const string EventsTopic = "Events";
    private const string EventsGroup = "events";
    private const string Delayed = "delayed";
    private const string Transaction = "open transaction";

    public static readonly string[] ConsumerKinds = ["plain", "ordered", "pop"];

    /// <summary>The time of delay level 3.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(10);

    private static readonly string[] Consumers = [.. ConsumerKinds.SelectMany(static kind => new[] { $"running {kind}", $"new {kind}" })];

    private readonly ConcurrentBag<IAsyncDisposable> _clients = [];
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<string, bool> _busy = new();
    private readonly ConcurrentBag<int> _stored = [];
    private readonly ConcurrentBag<int> _received = [];
    private RocketMQProducer _producer = null!;
    private Task _commit = Task.CompletedTask;
    private int _sends;

    public static IEnumerable<string> BacklogGroups => Consumers.Select(GroupOf);

    /// <summary>By the names of <see cref="SurvivalTable.OutcomesOf"/>.</summary>
    public Dictionary<string, Arrivals> Cells { get; } = new(Consumers.ToDictionary(static name => name, static _ => new Arrivals(Backlog)))
    {
        [Delayed] = new(2),
        [Transaction] = new(2),
    };

    public bool AreHandlersBusy => _busy.Count == ConsumerKinds.Length;

    /// <summary>The acknowledged sends that no consumer has received.</summary>
    public IEnumerable<int> Missing => _stored.Except(_received);

    public string? LastSendError { get; private set; }

    public static void Declare(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        // By default a row would wait 30 s for the check of its transaction.
        cluster.WithBrokerSetting("transactionCheckInterval", "3000").WithBrokerSetting("transactionCheckMax", "1000");
        cluster.AddTopic("backlog-topic", BacklogTopic).WithQueues(1);
        cluster.AddTopic("events-topic", EventsTopic).WithQueues(1);
        foreach (var group in BacklogGroups.Append(EventsGroup)) cluster.AddConsumerGroup(group);
    }

    public async Task StartProducerAsync()
    {
        _producer = await RocketMQProducer.StartAsync(new()
        {
            // The table shows what each broker answers.
            ThrowIfUnacknowledged = false,
            NameServers = nameServers,
            Group = "shop",
            TransactionTopics = [EventsTopic],
            TransactionChecker = (_, _) => new(_failed.Task.IsCompleted ? TransactionState.Commit : TransactionState.Unknown),
        }, ct);
        _clients.Add(_producer);
    }

    /// <summary>The groups start behind message 0, so a group that receives it has lost its place.</summary>
    public async Task SendBacklogAsync() =>
        await _producer.SendBatchAsync([.. Enumerable.Range(0, Backlog + 1).Select(static n => RocketMQMessage.Of(BacklogTopic, n))], ct);

    public async Task StartRunningConsumersAsync()
    {
        await Task.WhenAll(ConsumerKinds.Select(kind => StartConsumerAsync("running", kind)));
        var options = OptionsOf(EventsGroup, EventsTopic) with { ConsumeFromWhere = ConsumeFromWhere.FirstOffset };
        _clients.Add(await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            if (message.Tag == Send) _received.Add(message.Read<int>());
            else Cells[message.Tag!].Add(message.Read<int>());
            return new(ConsumeResult.Success);
        }, ct));
    }

    /// <summary>The producer commits one transaction during the failure, and leaves the other to the broker's check.</summary>
    public async Task OpenTransactionsAsync()
    {
        await _producer.SendInTransactionAsync(Event(Transaction, 1), static (_, _) => new(TransactionState.Unknown), ct);
        var opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _commit = _producer.SendInTransactionAsync(Event(Transaction, 2), async (_, token) =>
        {
            opened.SetResult();
            await _failed.Task.WaitAsync(token);
            return TransactionState.Commit;
        }, ct).AsTask();
        await await Task.WhenAny(opened.Task, _commit);
    }

    public Task SendDelayedAsync() => Task.WhenAll(
        _producer.SendAsync(Event(Delayed, 1) with { DelayLevel = 3 }, ct).AsTask(),
        _producer.SendAsync(Event(Delayed, 2) with { DeliverAfter = Delay }, ct).AsTask());

    /// <summary>Lets the handlers and the transactions finish, and starts the new consumers.</summary>
    public Task ContinueAsync()
    {
        _failed.SetResult();
        return Task.WhenAll(ConsumerKinds.Select(kind => StartConsumerAsync("new", kind)).Append(_commit));
    }

    /// <returns>The outcome of one send, in the table's words.</returns>
    public async Task<string> SendAsync()
    {
        var number = Interlocked.Increment(ref _sends);
        try
        {
            var result = await _producer.SendAsync(Event(Send, number), ct);
            if (!result.IsAcknowledged) return SurvivalTable.Unacknowledged;
            _stored.Add(number);
            return SurvivalTable.Continues;
        }
        catch (RocketMQException e) when (e.IsTransient)
        {
            LastSendError = e.Message;
            return SurvivalTable.Throws;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _failed.TrySetResult();
        await Task.WhenAll(_clients.Select(static client => client.DisposeAsync().AsTask()));
    }

    private static string GroupOf(string consumer) => consumer.Replace(' ', '-');

    private static RocketMQMessage Event(string column, int number) => RocketMQMessage.Of(EventsTopic, number) with { Tag = column };

    private RocketMQConsumerOptions OptionsOf(string group, string topic) =>
        new() { NameServers = nameServers, Group = group, Subscriptions = [TopicSubscription.Tags(topic)] };

    private async Task StartConsumerAsync(string age, string kind)
    {
        var name = $"{age} {kind}";
        var options = OptionsOf(GroupOf(name), BacklogTopic) with
        {
            Orderly = kind == "ordered",
            Pop = kind == "pop",
            Concurrency = Concurrency,
            PrefetchCount = 2,
            PullBatchSize = 2,
        };
        _clients.Add(await RocketMQConsumer.StartAsync(options, async (message, token) =>
        {
            _busy[kind] = true;
            await _failed.Task.WaitAsync(token);
            Cells[name].Add(message.Read<int>());
            return ConsumeResult.Success;
        }, ct));
    }
}

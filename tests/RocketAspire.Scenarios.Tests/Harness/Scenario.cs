using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Scenarios.Tests.Harness;

/// <summary>
/// One run of a scenario: its own topics, groups and clients. It creates topics and groups directly, as an operator does.
/// </summary>
internal sealed class Scenario : IAsyncDisposable
{
    private readonly ConcurrentStack<IAsyncDisposable> _clients = [];

    /// <param name="address">What applications get as name servers, such as a proxy; null: the name servers.</param>
    public Scenario(Cluster cluster, string? address, CancellationToken cancellationToken)
    {
        Cluster = cluster;
        Ct = cancellationToken;
        NameServers = address ?? string.Join(';', cluster.Options.NameServers);
        IsDirect = address is null;
        Connection = new RocketMQConnection(cluster.Options);
        Admin = new RocketMQAdmin(Connection);
        Sender = new MessageSender(Connection);
    }

    /// <summary>The longest wait for one condition.</summary>
    public static TimeSpan Limit { get; } = TimeSpan.FromSeconds(60);

    public CancellationToken Ct { get; }

    public Cluster Cluster { get; }

    /// <summary>The connection string of applications.</summary>
    public string NameServers { get; }

    public bool IsDirect { get; }

    /// <summary>The warnings of the scenario's clients, which a failure shows.</summary>
    public LineLog Log { get; } = LineLog.OfWarnings();

    /// <summary>Always direct, as are <see cref="Admin"/> and <see cref="Sender"/>.</summary>
    public RocketMQConnection Connection { get; }

    public RocketMQAdmin Admin { get; }

    public MessageSender Sender { get; }

    public string Broker => Cluster.BrokerAddress;

    /// <summary>Ends a scenario that this cluster can't run; the reason is its result.</summary>
    public static void Require(bool condition, string reason)
    {
        if (!condition) throw new NotApplicableException(reason);
    }

    /// <summary>Each name of a topic or group contains such a name, by which <see cref="Leftovers"/> finds it.</summary>
    public static string NewName() => Leftovers.Mark + Guid.NewGuid().ToString("N")[8..];

    public Task UntilAsync(string what, Func<bool> condition, TimeSpan? limit = null) =>
        UntilAsync(what, () => Task.FromResult(condition()), limit);

    public Task UntilAsync(string what, Func<Task<bool>> condition, TimeSpan? limit = null) => Eventually.TrueAsync(what, () =>
    {
        Ct.ThrowIfCancellationRequested();
        return condition();
    }, limit ?? Limit);

    /// <summary>Disposes a client at the scenario's end, before the clients that came earlier.</summary>
    public T Keep<T>(T client)
        where T : IAsyncDisposable
    {
        _clients.Push(client);
        return client;
    }

    /// <summary>Another direct client, with connections of its own.</summary>
    public RocketMQConnection NewClient(params IRequestProcessor[] callbacks) =>
        Keep(new RocketMQConnection(Cluster.Options, null, callbacks));

    /// <summary>Creates or changes a topic, and waits until the name servers know it.</summary>
    /// <param name="queues">The number of queues on each of its masters.</param>
    /// <param name="perm">The topic's permission.</param>
    /// <param name="type">The attribute <c>message.type</c>, which brokers before 5.0 don't have.</param>
    /// <param name="everywhere">
    /// False: on the first master. True: on all, and then a busy machine can cause duplicates, because a producer repeats a slow send at
    /// another master. A scenario that counts the copies keeps to one master.
    /// </param>
    /// <param name="name">Null: a new name.</param>
    public async Task<string> TopicAsync(
        int queues = 1, int perm = PermName.ReadWrite, string? type = null, bool everywhere = false, string? name = null)
    {
        var topic = name ?? NewName();
        var config = new TopicConfig { TopicName = topic, ReadQueueNums = queues, WriteQueueNums = queues, Perm = perm };
        if (type is not null && Cluster.HasPop) config = config with { Attributes = new() { ["message.type"] = type } };
        var masters = Cluster.Masters.Take(everywhere ? int.MaxValue : 1).ToList();
        await ChangeRouteAsync(
            $"a route for {topic}",
            config,
            wanted => Task.WhenAll(masters.Select(async master => await Admin.Topics.CreateOrUpdateAsync(master.Address, wanted, Ct))),
            async () => (await Admin.GetRouteAsync(topic, Ct))?.QueueDatas.Count(held => held.ReadQueueNums == queues) == masters.Count);
        return topic;
    }

    /// <summary>Changes a topic, and repeats that every ten seconds until the name server shows it.</summary>
    /// <remarks>
    /// Apache's broker registers one changed topic with the version of its whole table. The name server ignores the change of a known
    /// topic when the registration of another scenario's topic has brought that version first. The broker of 5.x registers
    /// nothing for an unchanged topic, so the repetition goes by way of another setting.
    /// </remarks>
    public async Task ChangeRouteAsync(string what, TopicConfig config, Func<TopicConfig, Task> write, Func<Task<bool>> isShown)
    {
        await write(config);
        var since = Stopwatch.StartNew();
        await UntilAsync(what, async () =>
        {
            if (await isShown()) return true;
            if (since.Elapsed < TimeSpan.FromSeconds(10)) return false;
            await write(config with { ReadQueueNums = config.ReadQueueNums + 1 });
            await write(config);
            since.Restart();
            return false;
        });
    }

    public async Task<string> GroupAsync(Func<SubscriptionGroupConfig, SubscriptionGroupConfig>? change = null, string? name = null)
    {
        var config = new SubscriptionGroupConfig { GroupName = name ?? NewName() };
        await Admin.Groups.CreateOrUpdateAsync(change?.Invoke(config) ?? config, [.. Cluster.Masters.Select(static m => m.BrokerName)], Ct);
        return config.GroupName;
    }

    public Client.MessageQueue Queue(string topic, int queueId = 0) => new(topic, Cluster.BrokerName, queueId);

    /// <summary>Waits until the topic's queues hold so many messages, and insists that they hold no more.</summary>
    public async Task StoredAsync(string topic, int count)
    {
        var stored = 0L;
        await UntilAsync($"{count} messages in {topic}", async () =>
            (stored = (await Admin.Topics.GetStatusAsync(topic, Ct)).Sum(static queue => queue.Value.MaxOffset)) >= count);
        Assert.Equal(count, stored);
    }

    /// <summary>Waits until the brokers have stored that the group consumed the whole topic.</summary>
    public Task CaughtUpAsync(string group, string topic) => UntilAsync($"the progress of {group}", async () =>
        await Admin.Groups.GetProgressAsync(group, topic, Ct) is { Backlog: 0, Queues.Count: > 0 });

    public async ValueTask DisposeAsync()
    {
        await using var connection = Connection;
        while (_clients.TryPop(out var client)) await client.DisposeAsync();
    }
}

internal sealed class NotApplicableException(string reason) : Exception(reason);

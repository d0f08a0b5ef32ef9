using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Testing;
using ConsumerOffsets = RocketAspire.Protocol.Bodies.ConsumerOffsets;

namespace RocketAspire.Broker.Simulation.Groups;

internal sealed class GroupCluster(RocketMQTestServer server) : IAsyncDisposable
{
    public const string Topic = "Orders";
    public const string Group = "billing";

    private const string FillerTopic = "Filler";
    private const int QueuesPerBroker = 4;
    private const int LogFileBytes = 1 << 20;

    private readonly RemotingClient _client = new(new RemotingClientOptions(), NullLoggerFactory.Instance);

    public RocketMQTestServer Server => server;

    public static IReadOnlyList<MessageQueue> QueuesOf(string broker) =>
        [.. Enumerable.Range(0, QueuesPerBroker).Select(id => new MessageQueue(Topic, broker, id))];

    public static Task<RocketMQTestServer> StartServerAsync(GroupPlan plan, Journal journal) => RocketMQTestServer.StartAsync(new()
    {
        Masters = plan.Brokers.Count,
        SlavesPerMaster = plan.HasSlaves ? 1 : 0,
        BehaveLike = plan.BehaveLike,
        WaitTimeout = Patiently.Limit,
        LoggerFactory = journal.LogOf(name: null, LogLevel.Warning),
        BrokerSettings = new Dictionary<string, string>
        {
            ["flushDiskType"] = "ASYNC_FLUSH",
            ["flushIntervalCommitLog"] = $"{plan.LogFlushMs}",
            ["flushConsumerOffsetInterval"] = $"{plan.OffsetFlushMs}",
            ["mappedFileSizeCommitLog"] = $"{LogFileBytes}",
            ["slaveReadEnable"] = "true",
        },
    });

    /// <summary>The group's offsets in the topic by queue id, from a table of all offsets.</summary>
    public static Dictionary<int, long> OffsetsIn(ReadOnlySpan<byte> table) =>
        ConsumerOffsets.Decode(table).GetValueOrDefault((Topic, Group)) ?? [];

    public RocketMQTestBroker? Find(string name) => server.Brokers.SingleOrDefault(broker => broker.Name == name);

    public Task DeclareAsync() => Patiently.DoAsync("the topics and the group exist", async () =>
    {
        await server.CreateTopicAsync(Topic, QueuesPerBroker);
        await server.CreateTopicAsync(FillerTopic, 1);
        await server.CreateGroupAsync(Group);
    });

    /// <summary>Makes all nodes delete the messages that the topic has now.</summary>
    public async Task AgeAsync(RocketMQProducer producer, IEnumerable<string> masters)
    {
        var filler = new RocketMQMessage(FillerTopic, new byte[LogFileBytes * 3 / 10]);
        foreach (var master in masters)
        {
            var queue = new MessageQueue(FillerTopic, master, 0);
            for (var sent = 0; sent < 4; sent++)
                await Patiently.DoAsync($"{queue} takes a message", () => producer.SendAsync(filler, queue).AsTask());
        }

        await server.AdvanceAsync(TimeSpan.FromHours(80));
        foreach (var node in server.Brokers)
        {
            await Patiently.WaitAsync($"{node.Name} deletes its first log file", () => TryDeleteAsync(node));
        }

        async Task<bool> TryDeleteAsync(RocketMQTestBroker node)
        {
            await server.Admin.Brokers.DeleteExpiredLogAsync(node.Address);
            return await server.Admin.GetMinOffsetAsync(node.Address, Topic, 0) > 0;
        }
    }

    public Task<long[]> EndsAsync(RocketMQTestBroker node) => Task.WhenAll(
        Enumerable.Range(0, QueuesPerBroker).Select(id => AskAsync(node, () => server.Admin.GetMaxOffsetAsync(node.Address, Topic, id))));

    /// <summary>Reads the whole table, because a node answers a query for one young queue with 0 although it has no offset.</summary>
    public Task<Dictionary<int, long>> OffsetsAsync(RocketMQTestBroker node) => AskAsync(node, async () =>
    {
        var request = RemotingCommand.CreateRequest(RequestCode.GetAllConsumerOffset);
        var answer = await _client.InvokeAsync(node.Address, request, Patiently.Limit, CancellationToken.None);
        return OffsetsIn(answer.Body.Span);
    });

    /// <summary>Whether a running master, or the slave of an absent one, has an offset of the group in the topic.</summary>
    public async Task<bool> HasOffsetsAsync()
    {
        var serving = server.Brokers.Where(node => node.IsRunning && !IsSlaveOfRunningMaster(node));
        var tables = await Task.WhenAll(serving.Select(OffsetsAsync));
        return tables.Any(static offsets => offsets.Count > 0);
    }

    /// <summary>The node's store, and the file in it from which the node reads the offsets at its start.</summary>
    public async Task<(string Store, string OffsetsFile)> FilesOfAsync(RocketMQTestBroker node)
    {
        var settings = await AskAsync(node, () => server.Admin.Brokers.GetConfigAsync(node.Address));
        var store = settings["storePathRootDir"];
        var name = settings.GetValueOrDefault("enableLmq") == "true" ? "lmqConsumerOffset.json" : "consumerOffset.json";
        return (store, Path.Combine(store, "config", name));
    }

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    private bool IsSlaveOfRunningMaster(RocketMQTestBroker node) =>
        server.Brokers.Any(master => master.IsRunning && node.Name == $"{master.Name}-s");

    private static Task<T> AskAsync<T>(RocketMQTestBroker node, Func<Task<T>> ask) => Patiently.GetAsync($"{node.Name} answers", ask);
}

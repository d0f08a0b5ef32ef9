using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Store.Devices;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Laws;

/// <summary>Two clusters on one name server: a shop with two masters that take 64 KiB, and payments with one master.</summary>
public sealed class TwoClusters : IAsyncLifetime
{
    public const string Payments = "Payments";

    private readonly TemporaryFolder _folder = new();
    private EmbeddedBroker _payments = null!;

    public RocketMQTestServer Server { get; private set; } = null!;

    public string Shop { get; private set; } = "";

    public string PaymentsAddress => _payments.Address.Text;

    public async ValueTask InitializeAsync()
    {
        Server = await RocketMQTestServer.StartAsync(
            new() { Masters = 2, BrokerSettings = new Dictionary<string, string> { ["maxMessageSize"] = "65536" } });
        Shop = (await Server.Admin.Brokers.ListAsync())[0].Cluster;
        var options = new BrokerOptions
        {
            ClusterName = Payments,
            BrokerName = "payments-a",
            ListenPort = 0,
            NameServers = [Server.ConnectionString],
            Store = new()
            {
                RootDirectory = _folder["store"],
                CommitLogFileSizeBytes = 16 * 1024 * 1024,
                IndexSlots = 1000,
                IndexEntries = 4000
            },
        };
        _payments = await EmbeddedBroker.StartAsync(
            options, NullLoggerFactory.Instance, TimeProvider.System, new FileSystemDevice(), default);
        await Eventually.TrueAsync("the second cluster", async () => (await Server.Admin.Brokers.ListAsync()).Count == 3);
    }

    public async ValueTask DisposeAsync()
    {
        await _payments.DisposeAsync();
        await Server.DisposeAsync();
        _folder.Dispose();
    }

    public async Task<Dictionary<string, TopicConfig>> TopicsAsync(string broker, string prefix) =>
        (await Server.Admin.Topics.ListAsync(Ct))
            .Where(one => one.Name.StartsWith(prefix, StringComparison.Ordinal) && one.Configs.ContainsKey(broker))
            .ToDictionary(static one => one.Name, one => one.Configs[broker]);

    public async Task<Dictionary<string, SubscriptionGroupConfig>> GroupsAsync(string broker, string prefix) =>
        (await Server.Admin.Groups.ListAsync(Ct))
            .Where(one => one.Name.StartsWith(prefix, StringComparison.Ordinal) && one.Configs.ContainsKey(broker))
            .ToDictionary(static one => one.Name, one => one.Configs[broker]);

    public async Task<List<RocketMQReceivedMessage>> ReadAsync(string topic) =>
        (await ReadWithBrokersAsync(topic)).ConvertAll(static one => one.Message);

    /// <summary>The messages of a topic in both clusters, queue by queue.</summary>
    public async Task<List<(string Broker, RocketMQReceivedMessage Message)>> ReadWithBrokersAsync(string topic)
    {
        await using var connection = new RocketMQConnection(new() { NameServers = [Server.ConnectionString] });
        var (brokers, all) = (await Server.Admin.Brokers.ListAsync(Ct), new List<(string, RocketMQReceivedMessage)>());
        foreach (var (queue, bounds) in await Server.Admin.Topics.GetStatusAsync(topic, Ct))
        {
            for (var at = bounds.MinOffset; at < bounds.MaxOffset;)
            {
                var pulled = await new MessagePuller(connection).PullAsync(
                    brokers.First(one => one.BrokerName == queue.BrokerName).Address, topic, queue.QueueId, at, 32, cancellationToken: Ct);
                all.AddRange(pulled.Messages.Select(record => (queue.BrokerName, new StoredMessage(record).Received)));
                at = pulled.NextBeginOffset;
            }
        }

        return all;
    }

    /// <summary>Runs a command on the shop, and demands that it succeeds.</summary>
    internal Task<ToolRun> ShopAsync(params string[] args) => ToolRun.DoneAsync(Server, [.. args, "--cluster", Shop]);

    internal Task<ToolRun> WithFileAsync(string file, string cluster, params string[] args) =>
        ToolRun.PipedAsync(Server, System.Text.Encoding.UTF8.GetBytes(file), [.. args, "-", "--cluster", cluster]);
}

using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.AppHost.Tests;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.Local;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>These tests read the standard output, which all AppHosts in this process share.</summary>
[Collection<Alone>]
public sealed class ExistingClusterTests : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly TemporaryFolder _folder = new();
    private readonly TextWriter _standardOutput = System.Console.Out;
    private readonly Lines _terminal = new();
    private readonly ConcurrentDictionary<int, int> _requests = [];

    public ExistingClusterTests() => System.Console.SetOut(_terminal);

    public void Dispose()
    {
        System.Console.SetOut(_standardOutput);
        _terminal.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_cluster_with_TLS_and_other_queues_is_named_with_the_difference_and_its_tables_are_seldom_read()
    {
        var placed = PlacedCluster.InFreeBlock(TestPlans.Of([TestPlans.Master("a")]), _folder.Path);
        await using var existing = new InProcessCluster(placed, new()
        {
            Tls = new TlsSettings { Mode = TlsMode.Enforcing, UseTls = true },
            ConfigureBroker = (_, options) => options with { WrapProcessor = processor => new Counted(processor, _requests) },
        });
        await existing.StartAsync(Limit, Ct);
        await using var own =
            new RocketMQConnection(new() { NameServers = [existing.Topology.NameServerList], Tls = TlsClient.TrustingAll });
        await CreateAsync(queues: 8);
        var since = Stopwatch.StartNew();
        await using var app = await RunningApplication.StartAsync(cluster => cluster
            .RunAsExisting(cluster.ApplicationBuilder.AddParameter("servers", existing.Topology.NameServerList))
            .WithExistingTls(trustAny: true).AddTopic("orders", "Orders").WithQueues(4));

        await SaidAsync("orders is not ready, so services that wait for it don't start: topic Orders has 8 queues instead of 4 on a. ");
        // The check of the masters asks every two seconds.
        await Eventually.TrueAsync("seven checks", () => _requests.GetValueOrDefault(RequestCode.GetBrokerConfig) >= 7, Limit);
        Assert.InRange(_requests[RequestCode.GetAllTopicConfig], 1, 1 + (int)(since.Elapsed.TotalSeconds / 30));
        Assert.DoesNotContain(_terminal.All, static line => line.Contains("is ready", StringComparison.Ordinal));

        await CreateAsync(queues: 4);
        await SaidAsync("rocketmq is ready: the existing cluster has the declared topics and groups");
        await using var producer =
            await RocketMQProducer.StartAsync(new() { NameServers = await app.ConnectionStringAsync("orders"), Group = "shop" }, Ct);
        Assert.True((await producer.SendAsync(new("Orders", "lamp"u8.ToArray()), Ct)).IsAcknowledged);

        Task CreateAsync(int queues) => new RocketMQAdmin(own).CreateTopicAsync(
            existing.Brokers[0].Address, new() { TopicName = "Orders", ReadQueueNums = queues, WriteQueueNums = queues }, Ct);

        Task SaidAsync(string text) =>
            Eventually.TrueAsync(text, () => _terminal.All.Any(line => line.StartsWith(text, StringComparison.Ordinal)), Limit);
    }

    [Fact]
    public async Task A_Lite_topic_on_a_broker_without_its_settings_is_named_with_them()
    {
        await using var existing = await EmbeddedCluster.StartWithAsync("behaveLike=5.5");
        await existing.TopicAsync(topic: "Chats", type: "LITE");

        await using var app = await RunningApplication.StartAsync(cluster => cluster
            .RunAsExisting(cluster.ApplicationBuilder.AddParameter("servers", existing.NameServers))
            .AddTopic("chats", "Chats").WithKind(TopicKind.Lite));

        const string Start = "chats is not ready, so services that wait for it don't start: topic Chats: without enableLmq=true";
        await Eventually.TrueAsync(Start, () => _terminal.All.Any(static line => line.StartsWith(Start, StringComparison.Ordinal)), Limit);
        Assert.DoesNotContain(_terminal.All, static line => line.Contains("is ready", StringComparison.Ordinal));
    }

    private sealed class Lines : StringWriter
    {
        public ConcurrentQueue<string> All { get; } = [];

        public override void WriteLine(string? value) => All.Enqueue(value ?? "");
    }

    private sealed class Counted(IRequestProcessor inner, ConcurrentDictionary<int, int> requests) : IRequestProcessor
    {
        public int Code => inner.Code;

        public ValueTask<RemotingCommand?> ProcessAsync(
            RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
        {
            requests.AddOrUpdate(Code, 1, static (_, count) => count + 1);
            return inner.ProcessAsync(connection, request, cancellationToken);
        }
    }
}

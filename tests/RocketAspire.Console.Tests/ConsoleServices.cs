using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Console.Access;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Changes;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Messages;
using RocketAspire.Console.Text;
using RocketAspire.Operations;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The console's services for changes, inside the test's process.</summary>
internal sealed class ConsoleServices : IAsyncDisposable
{
    private readonly UserStore _users = UserStore.Open(null, TimeProvider.System, NullLogger.Instance);
    private readonly ResentMessages _resent = new(TimeProvider.System);
    private readonly ConsoleCluster _cluster;

    public ConsoleServices(ConsoleOptions options)
    {
        _cluster = new ConsoleCluster(ConsoleOptions.FirstCluster, options, TimeProvider.System, NullLoggerFactory.Instance);
        Audit = new AuditLog(options, TimeProvider.System, NullLogger<AuditLog>.Instance);
        Actions = new ClusterActions(
            options,
            new CurrentUser(_users, new EndedSessions()),
            Gateway,
            Poller,
            Audit,
            NullLogger<ClusterActions>.Instance
        );
    }

    public ClusterGateway Gateway => _cluster.Gateway;

    public RateHistory History => _cluster.History;

    public ClusterPoller Poller => _cluster.Poller;

    public AuditLog Audit { get; }

    public ClusterActions Actions { get; }

    public Preferences Texts { get; } = new();

    public ClusterTopicChanges Topics => new(Actions, Texts);

    public ConsumerGroupChanges Groups => new(Actions, Texts);

    public OffsetChanges Offsets => new(Actions, Texts, Audit);

    public BrokerChanges Brokers => new(Actions, Texts);

    public MessageChanges Messages => new(Actions, Texts);

    public ResendChanges Resends => new(Actions, Texts, _resent, new(Gateway, Poller, TimeProvider.System));

    public UserChanges Users => new(Actions, Texts);

    public AccountChanges Accounts => new(Actions, Texts);

    /// <summary>Starts polling and waits for the first result.</summary>
    public static async Task<ConsoleServices> StartAsync(string nameServers, string? folder = null, AclCredentials? account = null)
    {
        var services = new ConsoleServices(new() { NameServers = nameServers.Split(';'), DataFolder = folder, Credentials = account });
        await services._cluster.StartAsync();
        await Eventually.TrueAsync("the first poll", () => services.Poller.Current.Groups.Count > 0);
        return services;
    }

    /// <summary>Sends messages as an application does, and waits until the queues show those without a delay.</summary>
    public async Task SendAsync(string topic, int count, TimeSpan? delay = null)
    {
        var expected = await StoredAsync() + (delay is null ? count : 0);
        var message = new RocketMQMessage(topic, "x"u8.ToArray()) { DeliverAfter = delay };
        var send = await MessageOps.SendAsync(Gateway.Context, message);
        for (var i = 0; i < count; i++) await send.ApplyAsync();
        await Eventually.TrueAsync("the messages in their queues", async () => await StoredAsync() == expected);

        async Task<long> StoredAsync() => (await TopicOps.QueuesAsync(Gateway.Context, topic)).Sum(static one => one.To);
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.StopAsync();
        await _users.DisposeAsync();
        Audit.Dispose();
    }
}

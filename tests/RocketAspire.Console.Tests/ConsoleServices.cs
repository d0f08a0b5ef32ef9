using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Access;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Offsets;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The console's services for changes, inside the test's process.</summary>
internal sealed class ConsoleServices : IAsyncDisposable
{
    private readonly UserStore _users = UserStore.Open(null, TimeProvider.System, NullLogger.Instance);
    private readonly ConsoleCluster _cluster;

    private ConsoleServices(ConsoleOptions options)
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
        Offsets = new OffsetActions(Actions, Gateway, Audit);
    }

    public ClusterGateway Gateway => _cluster.Gateway;

    public RateHistory History => _cluster.History;

    public ClusterPoller Poller => _cluster.Poller;

    public AuditLog Audit { get; }

    public ClusterActions Actions { get; }

    public OffsetActions Offsets { get; }

    /// <summary>Starts polling and waits for the first result.</summary>
    public static async Task<ConsoleServices> StartAsync(string nameServers, string? folder = null)
    {
        var services = new ConsoleServices(new ConsoleOptions { NameServers = nameServers.Split(';'), DataFolder = folder });
        await services._cluster.StartAsync();
        await Eventually.TrueAsync("the first poll", () => services.Poller.Current.Groups.Count > 0);
        return services;
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.StopAsync();
        await _users.DisposeAsync();
    }
}

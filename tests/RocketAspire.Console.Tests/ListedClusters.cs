using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Console.Access;
using RocketAspire.Console.Alerts;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>The console's list of clusters and the actions that change it, inside the test's process.</summary>
internal sealed class ListedClusters : IAsyncDisposable
{
    private readonly ServiceProvider _services;

    private ListedClusters(ConsoleOptions options) => _services = new ServiceCollection()
        .AddLogging()
        .AddSingleton(options)
        .AddSingleton(TimeProvider.System)
        .AddSingleton<IServer, NoServer>()
        .AddAlerts(SettingsStore.Open(options.SettingsFile, TimeProvider.System, NullLogger.Instance))
        .AddSingleton(new CurrentUser(UserStore.Open(null, TimeProvider.System, NullLogger.Instance), new EndedSessions()))
        .AddSingleton<AuditLog>()
        .AddScoped<ClusterActions>()
        .AddClusters()
        .BuildServiceProvider();

    public IServiceProvider Services => _services;

    public ClusterList List => _services.GetRequiredService<ClusterList>();

    public ConnectionActions Actions => _services.GetRequiredService<ConnectionActions>();

    /// <param name="switches">As on the command line. Without --data, the console stores nothing.</param>
    public static async Task<ListedClusters> StartAsync(params string[] switches)
    {
        var args = ConsoleSwitches.Read(["--data", "off", "--poll", "0.2", .. switches], out _);
        var options = ConsoleOptions.Read(new ConfigurationBuilder().AddCommandLine(args).Build(), out var problem);
        var console = new ListedClusters(options ?? throw new ArgumentException(problem));
        await console.List.StartAsync(Ct);
        return console;
    }

    public async Task<ClusterSnapshot> PolledAsync(string name = ConsoleOptions.FirstCluster)
    {
        await Eventually.TrueAsync($"a poll of {name}", () => List.Find(name)!.Poller.Current.At != default);
        return List.Find(name)!.Poller.Current;
    }

    public Task AddAsync(string name, string nameServers, string? cluster = null) =>
        Actions.SaveAsync(new() { Name = name, Namesrv = nameServers, Cluster = cluster }, null);

    public Task ChangeAsync(string name, Func<ClusterSettings, ClusterSettings> change) =>
        Actions.SaveAsync(change(Actions.Find(name)!), Actions.Find(name));

    public Task PointAsync(string name, string nameServers) => ChangeAsync(name, entry => entry with { Namesrv = nameServers });

    public async ValueTask DisposeAsync()
    {
        await List.StopAsync(CancellationToken.None);
        await _services.GetRequiredService<SettingsStore>().DisposeAsync();
        await _services.DisposeAsync();
    }

    /// <summary>Alerts ask the web server for its address.</summary>
    private sealed class NoServer : IServer
    {
        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose()
        {
        }
    }
}

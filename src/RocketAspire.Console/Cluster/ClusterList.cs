using RocketAspire.Client;
using RocketAspire.Console.Settings;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Console.Cluster;

/// <summary>
/// The clusters of this console: first that of <c>--namesrv</c>, then those of the settings file, which pages and editors change.
/// Thread-safe.
/// </summary>
public sealed class ClusterList : IHostedService
{
    private readonly Lock _lock = new();
    private readonly ConsoleOptions _options;
    private readonly SettingsStore _settings;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _loggers;
    private volatile IReadOnlyList<ConsoleCluster> _all = [];
    private bool _isRunning;

    public ClusterList(ConsoleOptions options, SettingsStore settings, TimeProvider time, ILoggerFactory loggers)
    {
        (_options, _settings, _time, _loggers) = (options, settings, time, loggers);
        Update();
    }

    /// <summary>At least one.</summary>
    public IReadOnlyList<ConsoleCluster> All => _all;

    /// <summary>The cluster of addresses that name none.</summary>
    public ConsoleCluster First => _all[0];

    /// <summary>The name of each cluster, and its state at the last poll.</summary>
    public IReadOnlyList<(string Name, ClusterSnapshot Now)> Snapshots => [.. _all.Select(static one => (one.Name, one.Poller.Current))];

    public ConsoleCluster? Find(string? name) => _all.FirstOrDefault(one => one.Name == name);

    /// <summary>Whether the settings file contains a cluster, so that users can remove it.</summary>
    public bool IsInSettings(string name) =>
        !(_options.HasNameServers && name == ConsoleOptions.FirstCluster) && _settings.Current.Clusters.Any(one => one.Name == name);

    /// <summary>
    /// Adds a cluster to settings. The first one would replace the cluster at the default address, so that one becomes a setting too.
    /// </summary>
    public ConsoleSettings Add(ConsoleSettings settings, ClusterSettings cluster) => settings with
    {
        Clusters =
        [
            .. settings.Clusters.Count == 0 && !_options.HasNameServers
                ? [new ClusterSettings
                {
                    Name = ConsoleOptions.FirstCluster, Namesrv = string.Join(';', _options.NameServers), Cluster = _options.Cluster,
                    Tls = _options.Tls, TrustAny = _options.TrustsAny,
                }]
                : settings.Clusters,
            cluster,
        ],
    };

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<ConsoleCluster> all;
        lock (_lock) (_isRunning, all) = (true, _all);
        foreach (var cluster in all) await cluster.StartAsync().ConfigureAwait(false);
        _settings.Changed += Update;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        _settings.Changed -= Update;
        await Task.WhenAll(_all.Select(static cluster => cluster.StopAsync())).ConfigureAwait(false);
    }

    /// <summary>Starts new clusters and stops removed ones. Others keep running.</summary>
    private void Update()
    {
        lock (_lock)
        {
            var next = Wanted()
                .Select(wanted =>
                    _all.FirstOrDefault(one => one.Name == wanted.Name && one.Options.IsSameCluster(wanted.Options))
                    ?? new ConsoleCluster(wanted.Name, wanted.Options, _time, _loggers)
                )
                .ToList();
            var former = _all;
            _all = next;
            if (!_isRunning) return;
            foreach (var added in next.Except(former)) _ = added.StartAsync();
            foreach (var removed in former.Except(next)) _ = RemoveAsync(removed);
        }
    }

    private static async Task RemoveAsync(ConsoleCluster cluster)
    {
        await cluster.StopAsync().ConfigureAwait(false);
        cluster.Poller.End();
    }

    private IEnumerable<(string Name, ConsoleOptions Options)> Wanted()
    {
        var settings = _settings.Current.Clusters;
        if (_options.HasNameServers || settings.Count == 0) yield return (ConsoleOptions.FirstCluster, _options);
        foreach (var one in settings.Where(one => !_options.HasNameServers || one.Name != ConsoleOptions.FirstCluster))
        {
            yield return (
                one.Name,
                _options with
                {
                    NameServers = NameServerList.Parse(one.Namesrv),
                    Credentials = one.AccessKey is { Length: > 0 } key ? new AclCredentials(key, one.SecretKey ?? "") : null,
                    Cluster = one.Cluster is { Length: > 0 } cluster ? cluster : null,
                    ExpectedGroups = [],
                    Context = null,
                    Tls = one.Tls || one.TrustAny,
                    TrustsAny = one.TrustAny,
                    VipChannel = one.Vip,
                }
            );
        }
    }
}

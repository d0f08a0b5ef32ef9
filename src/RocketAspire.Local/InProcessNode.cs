using System.Net;
using RocketAspire.Broker;
using RocketAspire.Broker.Settings;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.NameServer;
using RocketAspire.Protocol.Config;
using RocketAspire.Remoting;

namespace RocketAspire.Local;

/// <summary>A name server or broker in this process. Each start reads the node's file, with an administrator's changes.</summary>
internal sealed class InProcessNode : ILocalNode
{
    private readonly Func<CancellationToken, Task<IAsyncDisposable>> _start;
    private readonly SemaphoreSlim _gate = new(1, 1);
    private volatile IAsyncDisposable? _running;
    private bool _isDisposed;

    internal InProcessNode(NameServerNode node, string folder, InProcessOptions options)
    {
        (Name, Address) = (node.Name, node.Address);
        _start = async token => await EmbeddedNameServer
            .StartAsync(Read(node, folder) with { Tls = options.Tls }, options.Logs(Name), options.NameServerTime, token)
            .ConfigureAwait(false);
    }

    internal InProcessNode(BrokerNode node, string folder, InProcessOptions options)
    {
        (Name, Address) = (node.Name, node.Address);
        _start = async token =>
        {
            var settings = options.ConfigureBroker(Name, Read(node, folder) with { Tls = options.Tls });
            return await EmbeddedBroker.StartAsync(settings, options.Logs(Name), options.Time, options.Device(Name), token)
                .ConfigureAwait(false);
        };
    }

    public string Name { get; }

    /// <summary><c>ip:port</c>.</summary>
    public string Address { get; }

    /// <summary>Null while the broker is stopped, and for a name server.</summary>
    public EmbeddedBroker? Broker => _running as EmbeddedBroker;

    /// <summary>Returns when the node listens. A broker registers at its name servers a moment later.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_gate, cancellationToken).ConfigureAwait(false);
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _running ??= await _start(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stops the node gracefully. Does nothing while it is stopped.</summary>
    public async Task StopAsync()
    {
        using var turn = await SemaphoreTurn.TakeAsync(_gate).ConfigureAwait(false);
        if (Interlocked.Exchange(ref _running, null) is { } running) await running.DisposeAsync().ConfigureAwait(false);
    }

    public ValueTask DisposeAsync()
    {
        _isDisposed = true;
        return new(StopAsync());
    }

    private static NameServerOptions Read(NameServerNode node, string folder)
    {
        var problems = new List<string>();
        var lines = ReadFile(DataFolder.ConfigFile(folder, node), SettingsCatalogue.NameServer).Lines;
        var options = NameServerOptions.Read(lines.Select(static line => KeyValuePair.Create(line.Key, line.Value)), problems);
        if (problems.Count > 0) throw Refused(node.Name, problems[0]);
        if (!File.Exists(options.ConfigStorePath)) return options;
        // A name server keeps an administrator's changes in a second file.
        foreach (var line in ReadFile(options.ConfigStorePath, SettingsCatalogue.NameServer).Lines)
            if (options.Settings.TryWith(line.Key, line.Value, out var changed, out _)) options = options with { Settings = changed };
        return options;
    }

    private static BrokerOptions Read(BrokerNode node, string folder)
    {
        var path = DataFolder.ConfigFile(folder, node);
        var settings = BrokerSettings.Read(ReadFile(path, SettingsCatalogue.Broker), out var problems);
        if (problems.FirstOrDefault(static found => found.Severity == ConfSeverity.Error) is { } wrong)
            throw Refused(node.Name, $"{path}: {wrong}");
        var options = BrokerOptionsReader.Read(settings, nameServers: null, path, out var problem) ?? throw Refused(node.Name, problem);
        return options.Raft is { } raft && node.LeaderAddress is { } leader
            ? options with { Raft = raft with { LeaderAddress = IPEndPoint.Parse(leader) } }
            : options;
    }

    private static PropertiesFile ReadFile(string path, SettingsCatalogue catalogue)
    {
        var file = SettingsFile.Read(File.ReadAllBytes(path), catalogue);
        return file.Failure is { } failure ? throw Refused(path, failure.ToString()) : file.Pairs;
    }

    private static RocketMQSettingException Refused(string subject, string? problem) =>
        RocketMQSettingException.OfMachine($"{subject}: {problem}");
}

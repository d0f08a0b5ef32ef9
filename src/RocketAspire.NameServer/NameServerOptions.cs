using System.Globalization;
using System.Net;
using RocketAspire.Protocol.Config;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer;

internal sealed record NameServerOptions
{
    public const int DefaultPort = 9876;

    /// <summary>Where to listen; port 0 takes any free one.</summary>
    public IReadOnlyList<IPEndPoint> Listen { get; init; } = [new(IPAddress.Any, DefaultPort)];

    /// <summary>The file that keeps the KV configuration over restarts; null keeps it in memory only.</summary>
    public string? KvConfigPath { get; init; }

    /// <summary>The node only reports it, as Apache's does with each line of its file.</summary>
    internal string? PublishedRevision { get; init; }

    /// <summary>The file to which changed settings are written, beside what else it holds; null keeps them in memory only.</summary>
    public string? ConfigStorePath { get; init; }

    public NameServerSettings Settings { get; init; } = new();

    /// <summary>A broker that says no other time of its own counts as dead after this. Apache: 120 s.</summary>
    public TimeSpan HeartbeatTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>How often dead brokers are looked for. Apache: 5 s.</summary>
    public TimeSpan ScanInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>TLS on the port and towards brokers; null: none.</summary>
    public TlsSettings? Tls { get; init; }

    /// <summary>The controller inside; null: none.</summary>
    public ControllerOptions? Controller { get; init; }

    public RemotingServerOptions Remoting { get; init; } = new();

    /// <summary>The release of Apache RocketMQ whose version it reports and whose requests it answers; null: none.</summary>
    public ImitatedRelease? BehaveLike { get; init; }

    /// <summary>
    /// Reads the keys of a namesrv properties file: listenPort, bindAddress, kvConfigPath, configStorePath, scanNotActiveBrokerInterval,
    /// behaveLike, those of <see cref="ControllerOptions"/> and the switches of <see cref="NameServerSettings"/>.
    /// </summary>
    /// <param name="problems">Takes one line for each key that can't be used; those keys are left at their defaults.</param>
    public static NameServerOptions Read(IEnumerable<KeyValuePair<string, string>> properties, ICollection<string> problems)
    {
        var options = new NameServerOptions();
        var address = IPAddress.Any;
        var port = DefaultPort;
        var controller = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in properties)
        {
            switch (key)
            {
                case "listenPort":
                    if (!int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out port) || port > ushort.MaxValue)
                    {
                        problems.Add($"listenPort = {value}: not a port (0 to 65535)");
                        port = DefaultPort;
                    }

                    break;
                case "bindAddress":
                    if (IPAddress.TryParse(value, out var parsed)) address = parsed;
                    else problems.Add($"bindAddress = {value}: not an IP address");
                    break;
                case "kvConfigPath":
                    options = options with { KvConfigPath = value };
                    break;
                case "configStorePath":
                    options = options with { ConfigStorePath = value };
                    break;
                case "behaveLike":
                    options = options with { BehaveLike = ImitatedRelease.Find(value) };
                    if (NameServerConf.BehaveLike.Check(value) is { } unknown) problems.Add($"behaveLike: {unknown}");
                    break;
                case "publishedRevision":
                    options = options with { PublishedRevision = value };
                    break;
                case "rocketmqHome":
                    break;
                case "enableControllerInNamesrv" or "controllerDLegerGroup" or "controllerDLegerPeers" or "controllerDLegerSelfId":
                    controller[key] = value;
                    break;
                case "scanNotActiveBrokerInterval":
                    if (long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var interval)
                        && interval is > 0 and <= int.MaxValue)
                    {
                        options = options with { ScanInterval = TimeSpan.FromMilliseconds(interval) };
                    }
                    else
                    {
                        problems.Add($"scanNotActiveBrokerInterval = {value}: not a number of milliseconds (1 to {int.MaxValue})");
                    }
                    break;
                default:
                    if (options.Settings.TryWith(key, value, out var changed, out var problem))
                        options = options with { Settings = changed };
                    else
                        problems.Add(problem);
                    break;
            }
        }

        options = options with { Controller = ControllerOptions.Read(controller, out var wrong), Listen = [new IPEndPoint(address, port)] };
        if (wrong is not null) problems.Add(wrong);
        foreach (var (key, value) in controller)
            if (options.BehaveLike?.WhyRefused(key, value) is { } why) problems.Add($"{key}: {why}");
        return options;
    }
}

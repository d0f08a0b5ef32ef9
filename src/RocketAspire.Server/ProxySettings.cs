using System.Net;
using RocketAspire.Protocol.Config;
using RocketAspire.Proxy;

namespace RocketAspire.Server;

/// <summary>A proxy's options from the command line, then <c>rmq-proxy.json</c>, then the environment.</summary>
internal static class ProxySettings
{
    private const int ApacheRemotingPort = 8080;
    private const int DaySeconds = 86_400;
    private const long CenturyMs = 36_500L * DaySeconds * 1000;
    private const string DefaultInvisible = "defaultInvisibleTimeMills";
    private const string LongestWait = "grpcClientConsumerMaxLongPollingTimeoutMillis";
    private const string ShortestWait = "grpcClientConsumerMinLongPollingTimeoutMillis";

    /// <exception cref="CommandException">Something is wrong, in one line.</exception>
    public static ProxyOptions Read(CommandLine line, ProxyConfigFile config)
    {
        if ((line.ProxyMode ?? config.Text("proxyMode")) is { } mode && !mode.Equals("cluster", StringComparison.OrdinalIgnoreCase))
        {
            throw new CommandException($"proxy: proxyMode: '{mode}' can't be, only cluster: brokers run by themselves");
        }
        var given = line.NameServers ?? config.Text("namesrvAddr") ?? Environment.GetEnvironmentVariable("NAMESRV_ADDR");
        if (!NameServerList.TryParse(given, out var nameServers, out var problem))
            throw new CommandException($"proxy: -n: {problem}");
        var options = new ProxyOptions { NameServers = nameServers, Tls = Tls(config) };
        if (config.Number("grpcServerPort", 1, ushort.MaxValue) is { } port)
            options = options with { Listen = new IPEndPoint(options.Listen.Address, port) };
        if (line.Listen is { } listen) options = options with { Listen = listen };
        if (line.Advertise is { } advertise) options = options with { Advertised = advertise.Split(',') };
        if (line.BehaveLike is { } name)
        {
            options = ImitatedRelease.Find(name) is { HasProxy: true } release
                ? options with { BehaveLike = release }
                : throw new CommandException($"proxy: --behave-like: '{name}' is no release with a proxy; use 5.3 or 5.5");
        }

        return WithLimits(WithRemoting(options, line, config), config);
    }

    /// <summary>Metrics as a broker's settings ask for them, under the same names.</summary>
    /// <exception cref="CommandException">An address is none.</exception>
    public static ObservabilityOptions ReadObservability(CommandLine line, ProxyConfigFile config, ProxyOptions options)
    {
        var observed = new ObservabilityOptions("proxy", line.HealthPort);
        var (host, port, target) = (
            config.Text("metricsPromExporterHost"),
            config.Number("metricsPromExporterPort", 1, ushort.MaxValue) ?? 5557,
            config.Text("metricsGrpcExporterTarget")
        );
        switch (config.Text("metricsExporterType")?.ToUpperInvariant())
        {
            case null or "DISABLE" or "0":
                return observed;
            case "LOG" or "3":
                config.Remark("metricsExporterType", "LOG has no effect here; use PROM or OTLP_GRPC");
                return observed;
            case "PROM" or "2":
                var address =
                    host is null ? options.Listen.Address
                    : IPAddress.TryParse(host, out var given) ? given
                    : throw config.Wrong("metricsPromExporterHost", $"'{host}' is no IP address");
                return observed with { Prometheus = new IPEndPoint(address, port) };
            case "OTLP_GRPC" or "1":
                var uri = ObservabilityOptions.TargetOf(target)
                    ?? throw config.Wrong("metricsGrpcExporterTarget", $"'{target}' is no address such as http://127.0.0.1:4317");
                return observed with { MetricsTarget = uri };
            case var other:
                throw config.Wrong("metricsExporterType", $"'{other}' is not DISABLE, PROM or OTLP_GRPC");
        }
    }

    /// <summary>Either setting opens the remoting port. Without them it stays closed, because applications often need port 8080.</summary>
    private static ProxyOptions WithRemoting(ProxyOptions options, CommandLine line, ProxyConfigFile config)
    {
        var (port, host) = (config.Number("remotingListenPort", 1, ushort.MaxValue), config.Text("remotingAccessAddr"));
        if (host is not null && Uri.CheckHostName(host) == UriHostNameType.Unknown)
            throw config.Wrong("remotingAccessAddr", $"'{host}' is not a host name or an IP address; the port is remotingListenPort");
        return options with
        {
            RemotingPort = line.RemotingPort ?? port ?? (host is null ? null : ApacheRemotingPort),
            RemotingAccessHost = host,
        };
    }

    private static ProxyOptions WithLimits(ProxyOptions options, ProxyConfigFile config) =>
        options with
        {
            ClusterName = config.Text("proxyClusterName") ?? config.Text("rocketMQClusterName") ?? options.ClusterName,
            Name = config.Text("proxyName") ?? options.Name,
            MaxMessageBytes = (int?)Limit(config, "maxMessageSize", int.MaxValue) ?? options.MaxMessageBytes,
            MaxRequestBytes = (int?)config.Nearest("grpcMaxInboundMessageSize", 1024, int.MaxValue) ?? options.MaxRequestBytes,
            MetadataMaxAge = Seconds(config.Nearest("topicConfigCacheRefreshSeconds", 1, DaySeconds)) ?? options.MetadataMaxAge,
            ClientTimeout = Milliseconds(config.Nearest("grpcClientIdleTimeMills", 1000, int.MaxValue)) ?? options.ClientTimeout,
            ProducerHeartbeatInterval =
                Seconds(config.Nearest("transactionHeartbeatPeriodSecond", 1, DaySeconds)) ?? options.ProducerHeartbeatInterval,
            RenewInterval = Milliseconds(config.Nearest("renewSchedulePeriodMillis", 100, 60_000)) ?? options.RenewInterval,
            ChecksMessageType = config.Flag("enableTopicMessageTypeCheck") ?? options.ChecksMessageType,
            Limits = Limits(options.Limits, config),
        };

    private static ProxyLimits Limits(ProxyLimits limits, ProxyConfigFile config)
    {
        var read = new ProxyLimits
        {
            MaxUserPropertyBytes = (int?)Limit(config, "maxUserPropertySize", int.MaxValue) ?? limits.MaxUserPropertyBytes,
            MaxUserProperties = (int?)Limit(config, "userPropertyMaxNum", int.MaxValue) ?? limits.MaxUserProperties,
            MaxMessageGroupBytes = (int?)Limit(config, "maxMessageGroupSize", int.MaxValue) ?? limits.MaxMessageGroupBytes,
            MaxDelay = Milliseconds(Limit(config, "maxDelayTimeMills", CenturyMs)) ?? limits.MaxDelay,
            DefaultInvisibleTime = Milliseconds(config.Nearest(DefaultInvisible, long.MinValue, CenturyMs)) ?? limits.DefaultInvisibleTime,
            MinReceiveInvisibleTime =
                Milliseconds(config.Nearest("minInvisibleTimeMillsForRecv", 0, CenturyMs)) ?? limits.MinReceiveInvisibleTime,
            MaxInvisibleTime = Milliseconds(Limit(config, "maxInvisibleTimeMills", CenturyMs)) ?? limits.MaxInvisibleTime,
            MinPollingTime = Milliseconds(config.Nearest(ShortestWait, 0, int.MaxValue)) ?? limits.MinPollingTime,
            MaxPollingTime = Milliseconds(config.Nearest(LongestWait, 0, int.MaxValue)) ?? limits.MaxPollingTime,
        };
        // Each message would be delivered again at once.
        if (read.DefaultInvisibleTime <= TimeSpan.Zero) throw config.Wrong(DefaultInvisible, "must be at least 1");
        if (read.MinPollingTime <= read.MaxPollingTime) return read;
        config.Remark(ShortestWait, $"is above {LongestWait}; the proxy uses that one");
        return read with { MinPollingTime = read.MaxPollingTime };
    }

    /// <summary>Zero or less is Apache's way to say that there is no limit.</summary>
    private static long? Limit(ProxyConfigFile config, string name, long highest) =>
        config.Nearest(name, long.MinValue, highest) is var limit && limit <= 0 ? highest : limit;

    private static TimeSpan? Milliseconds(long? ms) => ms is { } value ? TimeSpan.FromMilliseconds(Math.Max(0, value)) : null;

    private static TimeSpan? Seconds(long? seconds) => Milliseconds(seconds * 1000);

    /// <summary>Apache's three settings of the proxy are over those of every node.</summary>
    private static TlsSettings Tls(ProxyConfigFile config)
    {
        var common = TlsFile.Read("proxy", PropertiesFile.Empty);
        var (key, cert) = (config.Text("tlsKeyPath"), config.Text("tlsCertPath"));
        if (config.Flag("tlsTestModeEnable") is not { } isTest) return common;
        if (isTest) return common with { TestMode = true };
        if (key is null || cert is null)
            throw config.Wrong(key is null ? "tlsKeyPath" : "tlsCertPath", "is needed when tlsTestModeEnable is false");
        return common with { TestMode = false, Server = common.Server with { CertPath = cert, KeyPath = key } };
    }
}

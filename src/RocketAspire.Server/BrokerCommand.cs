using System.Net;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker;
using RocketAspire.Broker.Settings;
using RocketAspire.Faults;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;
using RocketAspire.Store.Devices;

namespace RocketAspire.Server;

internal static class BrokerCommand
{
    public static async Task<int> RunAsync(CommandLine line)
    {
        var file = ConfigFile.Read("broker", line.ConfigFile, SettingsCatalogue.Broker);
        var settings = BrokerSettings.Read(file.Pairs, out var problems);
        if (line.PrintConfig)
        {
            ConfigFile.Print(settings.InForce());
            return ExitCode.Success;
        }

        ConfigFile.ThrowOnErrors("broker", line.ConfigFile, problems);
        var nameServers = line.NameServers
            ?? (settings.IsSet(BrokerConf.NamesrvAddr) ? null : Environment.GetEnvironmentVariable("NAMESRV_ADDR"));
        var options = BrokerOptionsReader.Read(
            settings,
            nameServers,
            line.ConfigFile is { } path ? Path.GetFullPath(path) : null,
            out var problem
        );
        if (options is null)
        {
            var text = line.ConfigFile is null ? $"broker: {problem}" : $"broker: {line.ConfigFile}: {problem}";
            throw new CommandException(text);
        }
        options = WithFlags(options, line) with { Tls = TlsFile.Read("broker", settings.File) };

        ScratchFolder.Keep(options.Store.RootDirectory);
        var observed = ReadObservability(options, settings, line);
        using var stop = new StopSignal();
        await using var log = new ConsoleLog(LogLevel.Information, observed.HasOtlp);
        var logger = log.CreateLogger("Broker");
        foreach (var warning in file.Remarks.Concat(Warnings(settings, problems))) Log.Setting(logger, line.ConfigFile ?? "", warning);
        try
        {
            var faults = line.FaultControl ? new FaultSeams(new FileSystemDevice(), TimeProvider.System) : null;
            var start = faults?.StartBrokerAsync(options, log, stop.Token)
                ?? EmbeddedBroker.StartAsync(options, log, TimeProvider.System, new FileSystemDevice(), stop.Token);
            await using var node = await start.ConfigureAwait(false);
            // After the start: then the store's lock is held, and with it the socket's path.
            await using var control = faults is null
                ? null
                : FaultControl.Start(
                    line.FaultSocket ?? Path.Combine(options.Store.RootDirectory, FaultControl.SocketName),
                    faults,
                    log.CreateLogger("FaultControl")
                );
            using var metrics = observed.IsWanted ? node.Measure() : null;
            await using var observability = observed.IsWanted
                ? await Observability.StartAsync(observed, () => WhyNot(node), log, stop.Token).ConfigureAwait(false)
                : null;
            var known = options.NameServers.Count > 0 ? " and name server is " + string.Join(';', options.NameServers) : "";
            log.Say($"The broker[{options.BrokerName}, {node.Address.Text}] boot success. serializeType=JSON{known}");
            if (await Task.WhenAny(stop.Asked, node.Failed).ConfigureAwait(false) == node.Failed)
            {
                var reason = await node.Failed.ConfigureAwait(false);
                var what = node.Store.Invariants.Broken.IsCompleted ? "an internal check has failed" : "this node had to leave its group";
                throw new CommandException($"broker: {what}: {reason}", ExitCode.Runtime);
            }

            Log.Stopping(logger);
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            // A stop was requested during the start. The parts that had started are stopped.
        }

        log.Say($"The broker[{options.BrokerName}] stopped.");
        return ExitCode.Success;
    }

    private static IEnumerable<string> Warnings(BrokerSettings settings, IEnumerable<ConfProblem> problems) =>
    [
        .. problems.Concat(settings.ReleaseProblems()).Select(static problem => problem.ToString()),
        .. settings.Unhonoured().Select(static key => $"{key.Name}: has no effect here: {key.NotHonouredBecause}"),
        .. settings.File.Lines.Select(Adjustment).OfType<string>(),
    ];

    private static string? Adjustment(PropertyLine line) =>
        line.Key == BrokerConf.MetricsExporterType.Name && line.Value.Trim() == "LOG"
            ? $"line {line.Line}: {line.Key}: LOG has no effect here; use PROM or OTLP_GRPC"
            : BrokerConf.Find(line.Key)?.Adjustment(line.Value) is { } used ? $"line {line.Line}: {line.Key}: {used}" : null;

    private static string? WhyNot(EmbeddedBroker node) =>
        node.Registered.IsCompletedSuccessfully ? node.StoreProblem : "not registered at any name server yet";

    private static ObservabilityOptions ReadObservability(BrokerOptions options, BrokerSettings settings, CommandLine line)
    {
        var observed = new ObservabilityOptions(options.BrokerName, line.HealthPort);
        switch (settings.Get(BrokerConf.MetricsExporterType))
        {
            case MetricsExporterType.Prometheus:
                var host = settings.Get(BrokerConf.MetricsPromExporterHost);
                var address =
                    host.Length == 0 ? options.BindAddress
                    : IPAddress.TryParse(host, out var given) ? given
                    : throw new CommandException($"broker: metricsPromExporterHost: '{host}' is no IP address");
                return observed with { Prometheus = new IPEndPoint(address, settings.Get(BrokerConf.MetricsPromExporterPort)) };
            case MetricsExporterType.OtlpGrpc:
                var target = settings.Get(BrokerConf.MetricsGrpcExporterTarget);
                var uri = ObservabilityOptions.TargetOf(target) ?? throw new CommandException(
                    $"broker: metricsGrpcExporterTarget: '{target}' is no address such as http://127.0.0.1:4317");
                return observed with { MetricsTarget = uri };
            default:
                return observed;
        }
    }

    private static BrokerOptions WithFlags(BrokerOptions options, CommandLine line)
    {
        if (line.LeaderAddress is null && !line.ForceNewGroup) return options;
        if (options.Raft is not { } group)
        {
            throw new CommandException(
                $"broker: {(line.ForceNewGroup ? "--force-new-group" : "--leader-address")}: only for a DLedger node "
                    + $"(enableDLegerCommitLog=true)"
            );
        }

        if (line.LeaderAddress is not null && options.BehaveLike is { LeaderKeepsOwnAddress: true } release)
        {
            throw new CommandException(
                $"broker: --leader-address: with behaveLike={release} a leader registers its own address; leave the switch out");
        }

        return options with { Raft = group with { LeaderAddress = line.LeaderAddress, ForceNewGroup = line.ForceNewGroup } };
    }
}

using System.Net;
using Microsoft.Extensions.Logging;
using RocketAspire.NameServer;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Server;

internal static class NameServerCommand
{
    public static async Task<int> RunAsync(CommandLine line)
    {
        var read = ConfigFile.Read("namesrv", line.ConfigFile, SettingsCatalogue.NameServer);
        var file = read.Pairs;
        if (line.PrintConfig)
        {
            ConfigFile.Print(InForce(file));
            return ExitCode.Success;
        }

        var options = ReadOptions(line, file, out var warnings) with { Tls = TlsFile.Read("namesrv", file) };
        var told = new ObservabilityOptions("namesrv", line.HealthPort);
        using var stop = new StopSignal();
        await using var log = new ConsoleLog(LogLevel.Information, told.HasOtlp);
        var logger = log.CreateLogger("NameServer");
        foreach (var warning in read.Remarks.Concat(warnings)) Log.Setting(logger, line.ConfigFile ?? "", warning);
        try
        {
            await using var node = await EmbeddedNameServer.StartAsync(options, log, TimeProvider.System, stop.Token).ConfigureAwait(false);
            await using var observability = told.IsWanted
                ? await Observability.StartAsync(told, static () => null, log, stop.Token).ConfigureAwait(false)
                : null;
            log.Say($"The Name Server boot success. serializeType=JSON, address {node.Endpoint}");
            await stop.Asked.ConfigureAwait(false);
            Log.Stopping(logger);
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            // A stop was requested during the start. The parts that had started are stopped.
        }

        log.Say("The Name Server stopped.");
        return ExitCode.Success;
    }

    private static NameServerOptions ReadOptions(CommandLine line, PropertiesFile file, out List<string> warnings)
    {
        warnings = [];
        var known = new List<KeyValuePair<string, string>>();
        foreach (var entry in file.Lines)
        {
            if (NameServerConf.Find(entry.Key) is not { } key)
            {
                warnings.Add($"line {entry.Line}: {entry.Key}: no setting of a name server");
            }
            else if (key.Check(entry.Value) is { } wrong)
            {
                throw new CommandException($"namesrv: {line.ConfigFile}: line {entry.Line}: {entry.Key}: {wrong}");
            }
            else if ((key.IsHonoured || NameServerSettings.Has(entry.Key)) && TlsConf.Find(entry.Key) is null)
            {
                if (key.Adjustment(entry.Value) is { } used) warnings.Add($"line {entry.Line}: {entry.Key}: {used}");
                known.Add(new(entry.Key, ValueInForce(key, entry.Value)));
            }
        }

        // Loopback unless told otherwise, because a name server asks for no password.
        if (file.Get("bindAddress") is null) known.Add(new("bindAddress", IPAddress.Loopback.ToString()));
        var problems = new List<string>();
        var options = NameServerOptions.Read(known, problems);

        // Keys that Apache knows and that change nothing here are told, wrong values end it.
        foreach (var problem in problems)
        {
            if (!problem.EndsWith("no setting of this name server", StringComparison.Ordinal))
                throw new CommandException($"namesrv: {line.ConfigFile}: {problem}");
        }

        return WithChanges(options, line, warnings);
    }

    private static string ValueInForce(BrokerConfKey key, string text) => key switch
    {
        BrokerConfKey<int> number => number.Format(number.Parse(text)),
        BrokerConfKey<long> number => number.Format(number.Parse(text)),
        _ => text.Trim(),
    };

    /// <summary>
    /// Settings that admins change at run time are in force again after a restart: they come into the node's own file, unless it names
    /// another one.
    /// </summary>
    private static NameServerOptions WithChanges(NameServerOptions options, CommandLine line, List<string> warnings)
    {
        if (options.ConfigStorePath is not { Length: > 0 } path)
            return options with { ConfigStorePath = line.ConfigFile is { } own ? Path.GetFullPath(own) : null };
        if (!File.Exists(path)) return options;
        var settings = options.Settings;
        foreach (var entry in ConfigFile.Read("namesrv", path, SettingsCatalogue.NameServer).Pairs.Lines)
        {
            if (settings.TryWith(entry.Key, entry.Value, out var changed, out var problem)) settings = changed;
            else if (entry.Line > 0) warnings.Add($"{path}: line {entry.Line}: {problem}");
        }

        return options with { Settings = settings };
    }

    private static SortedDictionary<string, string> InForce(PropertiesFile file)
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var key in NameServerConf.Declared)
        {
            if (key.Default is not null) all[key.Name] = key.Default;
        }

        foreach (var entry in file.Lines) all[entry.Key] = entry.Value;
        return all;
    }
}

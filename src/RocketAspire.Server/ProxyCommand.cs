using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.AclV1;
using RocketAspire.Platform;
using RocketAspire.Proxy;

namespace RocketAspire.Server;

/// <summary>Runs a proxy until it is told to stop. This class alone touches gRPC, so that no other node loads it.</summary>
internal static class ProxyCommand
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static async Task<int> RunAsync(CommandLine line)
    {
        var config = ProxyConfigFile.Read(line.ProxyConfigFile);
        var options = ProxySettings.Read(line, config);
        var observed = ProxySettings.ReadObservability(line, config, options);
        options = options with { TracesHousekeeping = observed.TracesHousekeeping };
        var located = ProxyAccounts.Locate(line, config);
        options = ProxyAccounts.WithUsers(options with { Credentials = ProxyAccounts.Own(config, located) }, line, config);
        using var stop = new StopSignal();
        await using var log = new ConsoleLog(LogLevel.Information, observed.HasOtlp);
        var logger = log.CreateLogger("Proxy");
        if (config.Unused is { Count: > 0 } unused) Log.Setting(logger, config.Path ?? "", $"{string.Join(", ", unused)}: no effect here");
        foreach (var remark in config.Remarks) Log.Setting(logger, config.Path ?? "", remark);
        await using var accounts = located is null ? null : AclV1Accounts.Open(located, TimeProvider.System, log);
        if (accounts is not null) options = options with { Access = new PlainAccessRules(accounts) };
        try
        {
            await using var node = await EmbeddedProxy.StartAsync(options, log, stop.Token).ConfigureAwait(false);
            await using var observability = observed.IsWanted
                ? await Observability.StartAsync(observed, static () => null, log, stop.Token).ConfigureAwait(false)
                : null;
            if (node.RemotingEndpoint is { } remoting) log.Say($"The Proxy serves remoting clients at {remoting}");
            log.Say($"The Proxy boot success. address {node.Endpoint}, name server is {string.Join(';', options.NameServers)}");
            await stop.Asked.ConfigureAwait(false);
            Log.Stopping(logger);
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            // A stop was requested during the start. The parts that had started are stopped.
        }

        log.Say("The Proxy stopped.");
        return ExitCode.Success;
    }
}

using Microsoft.Extensions.Configuration;

namespace RocketAspire.Testing.Hosts;

/// <summary>The settings by which a run keeps the pauses of an outbox short.</summary>
internal static class OutboxTimers
{
    private const string Section = "Aspire:RocketMQ:Outbox";

    /// <param name="crashesInstances">Other runs keep the service's lease, because a short one can expire on a busy machine.</param>
    public static Dictionary<string, string?> For(bool crashesInstances)
    {
        var settings = new Dictionary<string, string?>
        {
            [$"{Section}:PollInterval"] = "00:00:00.100",
            [$"{Section}:MaxRetryDelay"] = "00:00:00.200",
        };
        if (crashesInstances) settings[$"{Section}:LeaseTime"] = "00:00:01";
        return settings;
    }

    /// <summary>
    /// Changes the configuration of a host that the test has built. Values from files and the environment are those of a deployment, and
    /// are replaced. Values in memory and arguments are the test's own, and stay.
    /// </summary>
    public static void Apply(Dictionary<string, string?> settings, IConfiguration? configuration)
    {
        var providers = ProvidersOf(configuration).ToList();
        if (providers.Count == 0) return;
        var own = providers.FindAll(static provider =>
            provider.GetType().Name is "MemoryConfigurationProvider" or "CommandLineConfigurationProvider");
        foreach (var (key, value) in settings.Where(setting => !own.Exists(provider => provider.TryGet(setting.Key, out _))))
            configuration![key] = value;
    }

    private static IEnumerable<IConfigurationProvider> ProvidersOf(IConfiguration? configuration) =>
        ((configuration as IConfigurationRoot)?.Providers ?? []).SelectMany(static provider =>
            provider is ChainedConfigurationProvider chained ? ProvidersOf(chained.Configuration) : [provider]);
}

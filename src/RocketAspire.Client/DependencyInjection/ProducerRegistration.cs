using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Polly;
using RocketAspire.Client.Binding;

namespace RocketAspire.Client.DependencyInjection;

internal static class ProducerRegistration
{
    private static readonly CallMerge Merge = new("the same producer", "add each with AddKeyedRocketMQProducer and a name of its own");

    public static void Add(
        IServiceCollection collection, IConfiguration configuration, string name, object? key,
        Action<RocketMQProducerSettings>? configureSettings,
        Func<IServiceProvider, RocketMQProducerOptions, RocketMQProducerOptions>? configureOptions)
    {
        var settings = new SettingsSource<RocketMQProducerSettings>(
            key is null ? "AddRocketMQProducer" : "AddKeyedRocketMQProducer", configuration, name, configureSettings,
            static (from, to) => from.Bind(to), ClientKeys.Producer);
        Registration.AddObservability(collection, settings, services => Preview(services, key));
        Registration.AddMemberServices(collection);
        collection.TryAddSingleton<RunningProducers>();
        // Only these options can contain a checker.
        if (configureOptions is not null) HostedServices.Add(collection, services => new ProducerStarter(services, name, key));
        if (ServiceCalls.Add<RocketMQProducer, Call>(collection, key, new(settings, configureOptions)))
        {
            collection.AddKeyedSingleton(key, OptionsOf);
            collection.AddKeyedSingleton(key, Start);
        }
        else
        {
            StartCheck.Add(collection, services =>
            {
                // An application that never uses its producer needs no connection string.
                if (SettingsOf([.. services.GetKeyedServices<Call>(key)]).ConnectionString is { Length: > 0 })
                    services.GetRequiredKeyedService<Merged>(key);
            });
        }

        collection.AddKeyedSingleton<IRocketMQProducer>(
            key, static (services, key) => services.GetRequiredKeyedService<RocketMQProducer>(key));
    }

    private static RocketMQProducer Start(IServiceProvider services, object? key)
    {
        var started = RocketMQProducer.StartAsync(services.GetRequiredKeyedService<Merged>(key).Options);
        // Starting a producer doesn't wait for a connection.
        var producer = started.IsCompletedSuccessfully ? started.Result : started.AsTask().GetAwaiter().GetResult();
        foreach (var name in services.GetKeyedServices<Call>(key).Select(static call => call.Settings.Name).Distinct())
            services.GetRequiredService<RunningProducers>().Add(name, producer);
        return producer;
    }

    /// <summary>A producer whose code changes its options starts with the application, and reports them then.</summary>
    private static void Preview(IServiceProvider services, object? key)
    {
        var calls = services.GetKeyedServices<Call>(key).ToList();
        if (calls.TrueForAll(static call => call.Configure is null))
            Configured(services, calls).Apply(SharedClients.Blank, SharedClients.Blank);
    }

    private static ConfiguredOptions<RocketMQProducerOptions> Configured(IServiceProvider services, List<Call> calls) =>
        new(services, calls.Select(static call => call.Settings.Reader), SharedClients.Blank);

    private static RocketMQProducerSettings SettingsOf(List<Call> calls) =>
        ServiceCalls.Merge(Merge, calls.ConvertAll(static call => call.Settings));

    private static Merged OptionsOf(IServiceProvider services, object? key)
    {
        var calls = services.GetKeyedServices<Call>(key).ToList();
        var configured = Configured(services, calls);
        var settings = SettingsOf(calls);
        var made = Make(services, settings);
        var changes = calls.ConvertAll(call => new CallChange<RocketMQProducerOptions>(
            call.Settings.Text, call.Configure, made, configured.RunCode(made, shown => call.Configure?.Invoke(services, shown))));
        var (first, options) = (changes[0].Call, changes[0].After);
        if (changes.Find(change => change.Call != first && !ClusterIdentity.AreSame(options, change.After)) is { } other)
            throw ServiceCalls.OtherCluster(Merge, first, other.Call);
        if (calls.Count > 1)
        {
            var different = changes.DistinctBy(static change => change.Code);
            options = Merge.Options(made, changes, calls.Select(static call => call.Settings.ByCode())) with
            {
                Interceptors = [.. different.SelectMany(static change => change.After.Interceptors).Distinct()],
                TransactionTopics = [.. changes.SelectMany(static change => change.After.TransactionTopics).Distinct()],
            };
        }

        if (options.TransactionChecker is not null)
        {
            // The section is shared by all producers of the connection, of which only some may have a checker.
            var topics = calls.Where((_, i) => changes[i].After.TransactionTopics is [])
                .SelectMany(static call => call.Settings.Final.TransactionTopics);
            options = options with { TransactionTopics = [.. options.TransactionTopics.Union(topics)] };
        }

        services.GetRequiredService<MemberConflicts>().Add(first, options, calls is [var only] ? only.Configure : null);
        return new(services.GetRequiredService<SharedClients>().Share(settings, configured.Overlay(made), configured.Apply(made, options)));
    }

    private static RocketMQProducerOptions Make(IServiceProvider services, RocketMQProducerSettings settings)
    {
        var application = services.GetService<IHostEnvironment>()?.ApplicationName ?? AppDomain.CurrentDomain.FriendlyName;
        var made = settings.Apply(new RocketMQProducerOptions
        {
            Group = settings.Group ?? GroupOf(application),
            Serializer = RegisteredSerializer.Of(services),
            LoggerFactory = services.GetService<ILoggerFactory>(),
        });
        return made with
        {
            SendTimeout = settings.SendTimeout ?? made.SendTimeout,
            MaxRetries = settings.MaxRetries ?? made.MaxRetries,
            // Applications may register these, as RocketAspire.ServiceDefaults does. Without them, only the client's own retries apply.
            SendPipeline = services.GetKeyedService<ResiliencePipeline>("rocketmq-send") ?? made.SendPipeline,
            BrokerPipeline = services.GetKeyedService<Func<string, ResiliencePipeline>>("rocketmq-broker") ?? made.BrokerPipeline,
        };
    }

    private static string GroupOf(string application) =>
        new([.. application.Select(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' ? c : '_')]);

    private sealed record Call(
        SettingsSource<RocketMQProducerSettings> Settings,
        Func<IServiceProvider, RocketMQProducerOptions, RocketMQProducerOptions>? Configure);

    /// <summary>A service of its own, so that the check at the start and the producer call the application's functions once.</summary>
    private sealed record Merged(RocketMQProducerOptions Options);
}

using DotNetCore.CAP;
using DotNetCore.CAP.Internal;
using DotNetCore.CAP.Transport;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using RocketAspire.Client.Binding;
using RocketAspire.Client.Common;
using RocketAspire.Client.DependencyInjection;

namespace RocketAspire.Cap;

/// <summary>Adds the transport to an application. The settings of repeated calls merge.</summary>
/// <param name="connection">A connection string's name, or name servers; null: the settings come from <paramref name="configure"/>.</param>
/// <param name="configure">Changes the settings last.</param>
internal sealed class RocketMQCapExtension(string? connection, Action<RocketMQCapOptions>? configure) : ICapOptionsExtension
{
    private static readonly CallMerge Merge =
        new("CAP's only transport", "keep one call, and use AddKeyedRocketMQProducer for another cluster");

    private bool IsAddress => connection?.Contains(':', StringComparison.Ordinal) == true;

    private string? Connection => connection;

    public void AddServices(IServiceCollection services)
    {
        services.AddSingleton(provider => ReaderOf(provider, CapKeys.Transport));
        services.AddSingleton(provider => ReaderOf(provider, CapKeys.Producer) with { Preview = PreviewProducer });
        services.AddSingleton(provider => ReaderOf(provider, CapKeys.Consumer));
        SettingsReportService.AddTo(services);
        if (!ServiceCalls.Add<SharedProducer, RocketMQCapExtension>(services, null, this)) return;
        OpenTelemetryBaggage.Enable();
        services.AddSingleton(new CapMessageQueueMakerService("RocketMQ"));
        services.AddOptions<RocketMQCapOptions>().Configure<IServiceProvider>(Configure);
        services.AddSingleton<SharedProducer>();
        services.AddSingleton<TopicSetup>();
        services.AddSingleton<ITransport, RocketMQTransport>();
        services.AddSingleton<RocketMQConsumerClientFactory>();
        services.AddSingleton<IConsumerClientFactory>(static provider => provider.GetRequiredService<RocketMQConsumerClientFactory>());
        HostedServices.AddOnce<TransportService>(services);
        if (BuildStep.IsRunning) KeepOnlyPublishing(services);
        CheckedPublisher.Register(services);
        CapServices.Wrap<ISubscribeInvoker>(services, static (inner, _) => new CancelledSubscribers(inner));
        TransportHealthCheck.Register(services);
    }

    /// <summary>CAP starts itself, and would consume and retry stored messages. Its publisher needs the dispatcher.</summary>
    private static void KeepOnlyPublishing(IServiceCollection services)
    {
        services.RemoveAll<IProcessingServer>();
        services.AddSingleton<IProcessingServer>(static provider => provider.GetRequiredService<IDispatcher>());
    }

    /// <summary>With a function of the application, the producer reports its options at its first use.</summary>
    private static void PreviewProducer(IServiceProvider provider)
    {
        if (provider.GetRequiredService<IOptions<RocketMQCapOptions>>().Value.ConfigureProducer is null)
            CapKeys.Configure(provider, CapKeys.Producer, SharedClients.Blank, null);
    }

    private static void Configure(RocketMQCapOptions options, IServiceProvider provider)
    {
        var calls = provider.GetServices<RocketMQCapExtension>().ToList();
        var configured = CapKeys.Read(provider, CapKeys.Transport, new RocketMQCapOptions());
        if (calls is [var only]) configured.RunCode(only.Read(options, provider), only.Change);
        else MergeInto(options, calls, calls.ConvertAll(call => call.ByCode(provider, configured)));
        configured.Apply(new(), options);
    }

    private static void MergeInto(
        RocketMQCapOptions options, List<RocketMQCapExtension> calls, List<CallChange<RocketMQCapOptions>> changes)
    {
        var named = calls.Zip(changes).Where(static pair => pair.First.Connection is not null)
            .DistinctBy(static pair => pair.First.Connection).Select(static pair => pair.Second).ToList();
        if (named.Find(call => !ClusterIdentity.AreSame(named[0].After, call.After)) is { } other)
            throw ServiceCalls.OtherCluster(Merge, named[0].Call, other.Call);
        Merge.Settings(options, changes);
    }

    private SectionReader ReaderOf(IServiceProvider provider, ClientKeys keys) =>
        new(provider.GetService<IConfiguration>() ?? new ConfigurationBuilder().Build(), IsAddress ? null : connection, keys);

    private CallChange<RocketMQCapOptions> ByCode(IServiceProvider provider, ConfiguredOptions<RocketMQCapOptions> configured)
    {
        // A connection string with keys can contain a secret.
        var argument = connection is null || connection.Contains('=', StringComparison.Ordinal) ? "…" : $"\"{connection}\"";
        return new($"UseRocketMQ({argument})", configure, Read(new(), provider), configured.RunCode(Read(new(), provider), Change));
    }

    private RocketMQCapOptions Read(RocketMQCapOptions options, IServiceProvider provider)
    {
        if (IsAddress) options.ConnectionString = connection;
        else if (connection is not null) options.ReadFrom(provider.GetRequiredService<IConfiguration>(), connection);
        return options;
    }

    private RocketMQCapOptions Change(RocketMQCapOptions options)
    {
        configure?.Invoke(options);
        return options;
    }
}

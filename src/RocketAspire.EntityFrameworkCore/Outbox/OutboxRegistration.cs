using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Binding;
using RocketAspire.Client.DependencyInjection;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>One call that adds an outbox. It is also the key of that outbox's services.</summary>
/// <param name="Key">The key of the producer; null: the application's default one.</param>
internal sealed record OutboxRegistration(Type Context, string Connection, string? Key)
{
    private const string Section = "Aspire:RocketMQ:Outbox";

    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the outboxes of a context. A derived context has those of its base, unless it has its own.</summary>
    public static OutboxTarget[] TargetsOf(IServiceProvider services, Type context)
    {
        var calls = services.GetServices<OutboxRegistration>().Where(call => call.Context.IsAssignableFrom(context)).ToList();
        if (calls.Exists(call => call.Context == context)) calls.RemoveAll(call => call.Context != context);
        return [.. calls.Select(call => call.TargetIn(services))];
    }

    public static void Add<TContext>(
        IServiceCollection collection, IConfiguration configuration, string connection, string? key, RocketMQOutboxSettings settings)
        where TContext : DbContext
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(connection.Length, RocketMQModelBuilderExtensions.MaxConnectionLength);
        var call = new OutboxRegistration(typeof(TContext), connection, key);
        call.RefuseRepetition(collection);
        collection.AddSingleton(call);
        SettingsReportService.AddTo(collection);
        collection.AddKeyedSingleton(call, (services, _) =>
            call.CreateTarget(services, Configured(settings, configuration, services), typeof(RocketMQOutbox<TContext>)));
        collection.AddKeyedSingleton(key, (services, _) => new RocketMQOutbox<TContext>(call.TargetIn(services)));
        HostedServices.Add(collection, services => new OutboxMonitor(call.TargetIn(services), services));
        HostedServices.Add(collection, services => new OutboxRelay(call.TargetIn(services)));
        collection.AddOpenTelemetry().WithMetrics(static metrics => metrics.AddMeter(OutboxMonitor.MeterName));
        if (settings.DisableHealthChecks) return;
        collection.AddHealthChecks();
        collection.AddOptions<HealthCheckServiceOptions>().Configure<IServiceProvider>(call.AddHealthCheck);
    }

    /// <summary>The configuration wins over the code, so that a test or one instance can differ. Tests add their sources late.</summary>
    private static RocketMQOutboxSettings Configured(RocketMQOutboxSettings settings, IConfiguration given, IServiceProvider services)
    {
        try
        {
            foreach (var configuration in (IConfiguration?[])[given, services.GetService<IConfiguration>()])
            {
                if (configuration?.GetSection(Section) is not { } section) continue;
                var known = settings.GetType().GetProperties();
                PlainValues.Bind(section, known, () => section.Bind(settings));
                SectionCheck.CheckPlain(section, known, services.GetRequiredService<SettingsReport>());
            }

            return settings;
        }
        catch (TargetInvocationException e) when (e.InnerException is ArgumentException refusal)
        {
            throw new InvalidOperationException($"{Section}: {refusal.Message}", refusal);
        }
    }

    private void RefuseRepetition(IServiceCollection collection)
    {
        var same = collection.Where(static service => service.ServiceType == typeof(OutboxRegistration))
            .Select(static service => (OutboxRegistration)service.ImplementationInstance!)
            .Where(other => other.Context == Context)
            .FirstOrDefault(other => other.Key == Key || other.Connection.Equals(Connection, StringComparison.OrdinalIgnoreCase));
        if (same is null) return;
        throw new InvalidOperationException(
            $"{Context.Name} already has an outbox for the connection {same.Connection}: keep one call for each connection, and add a "
            + "further cluster with AddKeyedRocketMQOutbox");
    }

    private OutboxTarget CreateTarget(IServiceProvider services, RocketMQOutboxSettings settings, Type category) =>
        new(services, new ContextSource(services, Context), Connection, Key, settings)
        {
            IsDefault = Key is null || services.GetServices<OutboxRegistration>().Count(other => other.Context == Context) == 1,
            Logger = services.GetRequiredService<ILoggerFactory>().CreateLogger(category),
        };

    private void AddHealthCheck(HealthCheckServiceOptions options, IServiceProvider services)
    {
        var target = TargetIn(services);
        if (target.Settings.DisableHealthChecks) return;
        options.Registrations.Add(new(
            $"RocketMQ_outbox_{Context.Name}_{Connection}", new OutboxHealthCheck(target), null, [OutboxHealthCheck.Tag], HealthTimeout));
    }

    private OutboxTarget TargetIn(IServiceProvider services) => services.GetRequiredKeyedService<OutboxTarget>(this);
}

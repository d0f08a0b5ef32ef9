using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Binding;

internal sealed class SettingsReportService(IServiceProvider services, SettingsReport report) : LifecycleService
{
    public static void AddTo(IServiceCollection collection)
    {
        collection.TryAddSingleton(SettingsReport.Create);
        if (!BuildStep.IsRunning) collection.AddHostedService<SettingsReportService>();
    }

    /// <summary>Without a host, the application starts its services itself and calls only this method.</summary>
    public override Task StartAsync(CancellationToken cancellationToken) =>
        services.GetService<IHostApplicationLifetime>() is null ? StartedAsync(cancellationToken) : Task.CompletedTask;

    public override Task StartedAsync(CancellationToken cancellationToken)
    {
        foreach (var reader in services.GetServices<SectionReader>()) reader.Preview?.Invoke(services);
        report.Started();
        return Task.CompletedTask;
    }
}

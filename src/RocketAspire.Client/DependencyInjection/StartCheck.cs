using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>Fails the application's start for a fault that would otherwise show only at a client's first use.</summary>
internal sealed class StartCheck(IServiceProvider services, Action<IServiceProvider> check) : IHostedService
{
    public static void Add(IServiceCollection collection, Action<IServiceProvider> check) =>
        HostedServices.Add(collection, services => new StartCheck(services, check));

    public Task StartAsync(CancellationToken cancellationToken)
    {
        check(services);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}

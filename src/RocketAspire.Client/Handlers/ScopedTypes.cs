using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.Client.Handlers;

/// <summary>Lists the services of which each handler call gets its own instance, without creating any.</summary>
internal sealed class ScopedTypes(IServiceCollection services)
{
    public IEnumerable<Type> All => services.Where(static service => !service.IsKeyedService).Reverse()
        .DistinctBy(static service => service.ServiceType)
        .Where(static service => service.Lifetime == ServiceLifetime.Scoped).Select(static service => service.ServiceType);
}

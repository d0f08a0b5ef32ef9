using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.Cap;

internal static class CapServices
{
    public static void Wrap<T>(IServiceCollection services, Func<T, IServiceProvider, T> wrap)
        where T : class
    {
        if (services.LastOrDefault(static one => one.ServiceType == typeof(T) && !one.IsKeyedService) is not { } registered) return;
        // The container still creates the inner service, and so disposes of it.
        var key = new object();
        services.Add(registered switch
        {
            { ImplementationType: { } type } => new ServiceDescriptor(typeof(T), key, type, registered.Lifetime),
            { ImplementationFactory: { } create } => new(typeof(T), key, (provider, _) => create(provider), registered.Lifetime),
            _ => new(typeof(T), key, registered.ImplementationInstance!),
        });
        services[services.IndexOf(registered)] =
            new(typeof(T), provider => wrap(provider.GetRequiredKeyedService<T>(key), provider), registered.Lifetime);
    }
}

using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.EntityFrameworkCore.Publishing;

internal static class ReplacedServices
{
    private static readonly ConditionalWeakTable<IModelSource, ServiceCollection> ByProvider = [];

    /// <summary>A provider that is configured after the outbox doesn't register its service, so this asks it again.</summary>
    public static T Create<T>(IServiceProvider services, IDbContextOptions options)
    {
        // The source of models is a singleton, and so stands for EF's container.
        var others = ByProvider.GetValue(services.GetRequiredService<IModelSource>(), _ => ServicesOf(options));
        var service = others.Last(static one => one.ServiceType == typeof(T));
        return (T)(service.ImplementationInstance
            ?? service.ImplementationFactory?.Invoke(services)
            ?? ActivatorUtilities.CreateInstance(services, service.ImplementationType!));
    }

    private static ServiceCollection ServicesOf(IDbContextOptions options)
    {
        var others = new ServiceCollection();
        foreach (var extension in options.Extensions.Where(static one => one is not OutboxExtension)) extension.ApplyServices(others);
        return others;
    }
}

using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>Registers the hosted services of the client, the outbox, the inbox and CAP's transport. A build step gets none.</summary>
internal static class HostedServices
{
    public static void Add(IServiceCollection collection, Func<IServiceProvider, IHostedService> create) =>
        Add(collection, ServiceDescriptor.Singleton(create));

    public static void Add(IServiceCollection collection, ServiceDescriptor service)
    {
        if (!BuildStep.IsRunning) collection.Add(service);
    }

    public static void AddOnce<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        IServiceCollection collection)
        where T : class, IHostedService
    {
        if (!BuildStep.IsRunning) collection.AddHostedService<T>();
    }
}

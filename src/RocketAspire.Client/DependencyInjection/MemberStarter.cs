using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>
/// The registration of the hosted service of a receiver or consumer. Neighbours may join their groups together, but the last one waits for
/// all of them: the application's next service may send messages, which a new group misses before it has joined.
/// </summary>
internal sealed class MemberStarter(Func<IServiceProvider, object> create)
    : ServiceDescriptor(typeof(IHostedService), create, ServiceLifetime.Singleton)
{
    /// <param name="create">Also receives whether this is the last of its neighbours.</param>
    public static void AddTo(IServiceCollection collection, Func<IServiceProvider, bool, IHostedService> create)
    {
        MemberStarter? own = null;
        own = new(services =>
        {
            var next = collection.Where(static one => one.ServiceType == typeof(IHostedService)).SkipWhile(one => one != own).Skip(1);
            return create(services, next.FirstOrDefault() is not MemberStarter);
        });
        HostedServices.Add(collection, own);
    }
}

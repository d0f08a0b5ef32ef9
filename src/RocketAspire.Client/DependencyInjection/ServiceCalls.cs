using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>Collects the calls that add the same producer or admin client, of which an application has one for each key.</summary>
internal static class ServiceCalls
{
    /// <summary>Adds the call as a service with the key. True: it is the first one, or the application has removed the service.</summary>
    public static bool Add<TService, TCall>(IServiceCollection collection, object? key, TCall call)
        where TCall : class
    {
        var isFirst = !Has<TCall>(collection, key) || !Has<TService>(collection, key);
        if (isFirst) collection.RemoveAllKeyed<TCall>(key);
        collection.AddKeyedSingleton(key, call);
        return isFirst;
    }

    public static bool Has<T>(IServiceCollection collection, object? key) =>
        collection.Any(service => service.ServiceType == typeof(T) && Equals(service.ServiceKey, key));

    public static T Merge<[DynamicallyAccessedMembers(PublicProperties)] T>(CallMerge merge, IReadOnlyList<SettingsSource<T>> calls)
        where T : RocketMQClientSettings, new()
    {
        var first = calls[0];
        if (calls.Count == 1) return first.Final;
        // Under the same name, code may redirect the connection, as tests do.
        if (calls.FirstOrDefault(call => call.Name != first.Name && !ClusterIdentity.AreSame(first.Final, call.Final)) is { } other)
            throw OtherCluster(merge, first.Text, other.Text);
        var merged = merge.Settings(new T(), [.. calls.Select(static call => call.ByCode())]);
        foreach (var call in calls) call.Merged = merged;
        return merged;
    }

    public static InvalidOperationException OtherCluster(CallMerge merge, string first, string second) =>
        merge.Conflict(first, second, "they lead to different clusters or namespaces");
}

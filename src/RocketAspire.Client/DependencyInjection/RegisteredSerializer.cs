using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>The application's serializer, or JSON. Clients outlive a scoped serializer, so each call of one has its own scope.</summary>
internal sealed class RegisteredSerializer(IServiceProvider services, IServiceCollection collection) : IPayloadSerializer
{
    private readonly bool _needsScope =
        collection.LastOrDefault(static service => service.ServiceType == typeof(IPayloadSerializer) && !service.IsKeyedService)
            is { Lifetime: not ServiceLifetime.Singleton };

    /// <summary>The serializer for a client's options.</summary>
    public static IPayloadSerializer Of(IServiceProvider services) =>
        services.GetRequiredService<RegisteredSerializer>() is { _needsScope: true } scoped ? scoped : Resolve(services);

    /// <summary>The serializer that a client's options mean within a scope.</summary>
    public static IPayloadSerializer In(IServiceProvider scope, IPayloadSerializer ofOptions) =>
        ofOptions is RegisteredSerializer ? Resolve(scope) : ofOptions;

    public ReadOnlyMemory<byte> Serialize<T>(T payload)
    {
        using var scope = services.CreateScope();
        return Resolve(scope.ServiceProvider).Serialize(payload);
    }

    public T Deserialize<T>(ReadOnlyMemory<byte> body)
    {
        using var scope = services.CreateScope();
        return Resolve(scope.ServiceProvider).Deserialize<T>(body);
    }

    private static IPayloadSerializer Resolve(IServiceProvider scope) =>
        scope.GetService<IPayloadSerializer>() ?? JsonPayloadSerializer.Default;
}

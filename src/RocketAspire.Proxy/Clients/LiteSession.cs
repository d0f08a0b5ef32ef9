using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Clients;

internal sealed class LiteSession
{
    /// <summary>Held while subscriptions are sent to brokers, so that they receive the changes in order.</summary>
    public SemaphoreSlim Turn { get; } = new(1, 1);

    public string Group { get; set; } = "";

    /// <summary>The parent topic.</summary>
    public string Topic { get; set; } = "";

    public HashSet<string> LiteTopics { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the client has sent its subscriptions. Until then there is nothing to repeat.</summary>
    public bool IsSynced { get; set; }

    public static bool IsLite(ClientType type) => type is ClientType.LitePushConsumer or ClientType.LiteSimpleConsumer;
}

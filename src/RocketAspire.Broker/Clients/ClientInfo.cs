using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

/// <summary>A client on one connection, as its last heartbeat describes it.</summary>
internal sealed class ClientInfo(RemotingConnection connection, string clientId, LanguageCode language, int version, long seenAt)
{
    public RemotingConnection Connection => connection;

    public string ClientId => clientId;

    public LanguageCode Language => language;

    /// <summary>Ordinal of its release.</summary>
    public int Version => version;

    /// <summary>Timestamp of <see cref="TimeProvider.GetTimestamp"/>.</summary>
    public long SeenAt
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = seenAt;

    /// <summary>What its last heartbeat said about its consumer group; null for a producer.</summary>
    public ConsumerData? LastHeartbeat { get; set; }

    public ClientConnection Describe() => new(clientId, connection.RemoteAddress, LanguageNames.Of(language), version);
}

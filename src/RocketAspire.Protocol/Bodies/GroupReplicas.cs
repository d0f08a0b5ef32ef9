using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client;

/// <summary>The copies of one group's log.</summary>
public sealed record GroupReplicas : IFastJsonObject
{
    /// <summary>Null while the group has no master.</summary>
    public long? MasterBrokerId { get; init; }

    public string? MasterAddress { get; init; }

    /// <summary>Grows with each new master; null when no node told it.</summary>
    public int? MasterEpoch { get; init; }

    /// <summary>Grows when another set of copies is in sync.</summary>
    public int? SyncStateSetEpoch { get; init; }

    /// <summary>Copies that hold what was acknowledged, the master among them.</summary>
    public IReadOnlyList<ReplicaIdentity> InSync { get; init; } = [];

    public IReadOnlyList<ReplicaIdentity> NotInSync { get; init; } = [];

    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("inSyncReplicas", InSync);
        json.Property("masterAddress", MasterAddress);
        if (MasterBrokerId is { } master) json.Property("masterBrokerId", master);
        if (MasterEpoch is { } epoch) json.Property("masterEpoch", epoch);
        json.Property("notInSyncReplicas", NotInSync);
        if (SyncStateSetEpoch is { } setEpoch) json.Property("syncStateSetEpoch", setEpoch);
    }

    internal static GroupReplicas Read(FastJsonElement json) => new()
    {
        MasterBrokerId = json["masterBrokerId"] is { IsAbsent: false } master ? master.AsInt64() : null,
        MasterAddress = json["masterAddress"].AsString(),
        MasterEpoch = json["masterEpoch"] is { IsAbsent: false } epoch ? epoch.AsInt32() : null,
        SyncStateSetEpoch = json["syncStateSetEpoch"] is { IsAbsent: false } setEpoch ? setEpoch.AsInt32() : null,
        InSync = json["inSyncReplicas"].AsList(ReplicaIdentity.Read),
        NotInSync = json["notInSyncReplicas"].AsList(ReplicaIdentity.Read),
    };
}

/// <summary>One copy.</summary>
/// <param name="BrokerId">Its number, which it keeps when it becomes the master; from 1 on.</param>
/// <param name="Address"><c>ip:port</c>.</param>
/// <param name="IsAlive">Whether its master, or a controller, hears it.</param>
public sealed record ReplicaIdentity(string BrokerName, long BrokerId, string Address, bool IsAlive) : IFastJsonObject
{
    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("alive", IsAlive);
        json.Property("brokerAddress", Address);
        json.Property("brokerId", BrokerId);
        json.Property("brokerName", BrokerName);
    }

    internal static ReplicaIdentity Read(FastJsonElement json) =>
        new(
            json["brokerName"].AsString() ?? "",
            json["brokerId"].AsInt64(),
            json["brokerAddress"].AsString() ?? "",
            json["alive"].AsBoolean()
        );
}

namespace RocketAspire.Protocol.Bodies;

/// <summary>
/// How the groups stand whose masters controllers appoint, by brokerName: answer to CONTROLLER_GET_SYNC_STATE_DATA (1006), which mqadmin
/// getSyncStateSet shows.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/BrokerReplicasInfo.java
/// </remarks>
internal sealed record BrokerReplicasInfo(SortedDictionary<string, GroupReplicas> Groups)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Map("replicasInfoTable", Groups);
        return json.EndBody();
    }

    public static BrokerReplicasInfo Decode(ReadOnlySpan<byte> body)
    {
        var groups = new SortedDictionary<string, GroupReplicas>(StringComparer.Ordinal);
        foreach (var (name, group) in FastJson.Parse(body)["replicasInfoTable"].Properties)
            if (name.AsString() is { } text) groups[text] = GroupReplicas.Read(group);
        return new(groups);
    }
}

using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client;

/// <summary>
/// Under which masters a broker's log was written: answer to GET_BROKER_EPOCH_CACHE (1007), which mqadmin getBrokerEpoch shows.
/// </summary>
/// <param name="BrokerId">0 for the master.</param>
/// <param name="Epochs">The oldest first.</param>
/// <param name="MaxOffset">End of the log.</param>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/remoting/src/main/java/org/apache/rocketmq/remoting/protocol/body/EpochEntryCache.java
/// </remarks>
public sealed record BrokerEpochs(string ClusterName, string BrokerName, long BrokerId, IReadOnlyList<BrokerEpoch> Epochs, long MaxOffset)
{
    internal byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("brokerId", BrokerId);
        json.Property("brokerName", BrokerName);
        json.Property("clusterName", ClusterName);
        json.StartArray("epochList");
        for (var i = 0; i < Epochs.Count; i++)
        {
            json.StartObject();
            // The value that Apache's broker reports for the current epoch.
            json.Property("endOffset", i + 1 < Epochs.Count ? Epochs[i + 1].StartOffset : long.MaxValue);
            json.Property("epoch", Epochs[i].Epoch);
            json.Property("startOffset", Epochs[i].StartOffset);
            json.EndObject();
        }

        json.EndArray();
        json.Property("maxOffset", MaxOffset);
        return json.EndBody();
    }

    internal static BrokerEpochs Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        var epochs = json["epochList"].AsList(static item => new BrokerEpoch(item["epoch"].AsInt32(), item["startOffset"].AsInt64()));
        return new(
            json["clusterName"].AsString() ?? "",
            json["brokerName"].AsString() ?? "",
            json["brokerId"].AsInt64(),
            epochs,
            json["maxOffset"].AsInt64()
        );
    }
}

/// <summary>The time of one master.</summary>
/// <param name="StartOffset">Where its part of the log begins.</param>
public sealed record BrokerEpoch(int Epoch, long StartOffset);

namespace RocketAspire.Protocol.Bodies;

/// <summary>Offsets by queue id: answer to QUERY_CORRECTION_OFFSET (308).</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/body/QueryCorrectionOffsetBody.java
/// </remarks>
internal sealed record CorrectionOffsets(SortedDictionary<int, long> Offsets)
{
    public byte[] Encode(bool quoteKeys)
    {
        var json = FastJsonWriter.StartBody(quoteKeys);
        json.Map("correctionOffsets", Offsets);
        return json.EndBody();
    }
}

namespace RocketAspire.Protocol.Bodies;

/// <summary>
/// Progress of the delay levels: answer to GET_ALL_DELAY_OFFSET (45) and content of delayOffset.json: <c>{"offsetTable":{"1":12}}</c>.
/// </summary>
internal static class DelayOffsets
{
    public static byte[] Encode(IEnumerable<KeyValuePair<int, long>> offsets)
    {
        var json = FastJsonWriter.StartBody(quoteKeys: true);
        json.Map("offsetTable", offsets);
        return json.EndBody();
    }

    public static SortedDictionary<int, long> Decode(ReadOnlySpan<byte> body)
    {
        var offsets = new SortedDictionary<int, long>();
        foreach (var (key, value) in FastJson.Parse(body)["offsetTable"].Properties)
        {
            var level = key.AsInt32(-1);
            var offset = value.AsInt64(-1);
            if (level > 0 && offset >= 0) offsets[level] = offset;
        }

        return offsets;
    }
}

namespace RocketAspire.Protocol.Bodies;

/// <summary>
/// All groups with the table's version: answer to GET_ALL_SUBSCRIPTIONGROUP_CONFIG (201) and content of subscriptionGroup.json.
/// </summary>
internal sealed record SubscriptionGroupAndVersion(DataVersion DataVersion, IReadOnlyDictionary<string, SubscriptionGroupConfig> Groups)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("dataVersion", DataVersion);
        json.Map("subscriptionGroupTable", Groups);
        return json.EndBody();
    }

    public static SubscriptionGroupAndVersion Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        var groups = new SortedDictionary<string, SubscriptionGroupConfig>(StringComparer.Ordinal);
        foreach (var (key, value) in json["subscriptionGroupTable"].Properties)
        {
            if (key.AsString() is not { Length: > 0 } name || value.Kind != FastJsonKind.Object) continue;
            groups[name] = SubscriptionGroupConfig.Read(value, name);
        }

        return new(DataVersion.Read(json["dataVersion"]), groups);
    }
}

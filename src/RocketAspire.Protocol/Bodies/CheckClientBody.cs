namespace RocketAspire.Protocol.Bodies;

/// <summary>Body of CHECK_CLIENT_CONFIG (46): may this subscription be made?</summary>
internal sealed record CheckClientBody(string ClientId, string Group, SubscriptionData? Subscription)
{
    public byte[] Encode()
    {
        var json = FastJsonWriter.StartBody();
        json.Property("clientId", ClientId);
        json.Property("group", Group);
        json.Property("subscriptionData", Subscription);
        return json.EndBody();
    }

    public static CheckClientBody Decode(ReadOnlySpan<byte> body)
    {
        var json = FastJson.Parse(body);
        var subscription = json["subscriptionData"];
        return new(
            json["clientId"].AsString() ?? "",
            json["group"].AsString() ?? "",
            subscription.IsAbsent ? null : SubscriptionData.Read(subscription));
    }
}

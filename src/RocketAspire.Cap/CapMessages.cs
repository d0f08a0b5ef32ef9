using System.Text.Json;
using DotNetCore.CAP.Messages;
using RocketAspire.Client;

namespace RocketAspire.Cap;

/// <summary>Converts CAP's messages to those of RocketMQ and back. Headers become properties, which other clients can read.</summary>
internal static class CapMessages
{
    /// <summary>
    /// As JSON, the headers that can't be properties. Most messages have one, because CAP adds the name of a callback, which is null.
    /// </summary>
    private const string OtherHeaders = "cap-rocketmq-headers";

    /// <summary>Marks a message whose body is empty in CAP. RocketMQ needs one, so it contains JSON's null.</summary>
    private const string EmptyBody = "cap-rocketmq-empty";

    public static RocketMQMessage Write(TransportMessage message, string topic)
    {
        var properties = new Dictionary<string, string>(StringComparer.Ordinal);
        var others = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var (name, value) in message.Headers)
        {
            if (value is not null && CanBeProperty(name, value)) properties[name] = value;
            else others[name] = value;
        }

        if (others.Count > 0) properties[OtherHeaders] = JsonSerializer.Serialize(others);
        if (message.Body.IsEmpty) properties[EmptyBody] = "true";
        return new RocketMQMessage(topic, message.Body.IsEmpty ? "null"u8.ToArray() : message.Body)
        {
            Properties = properties,
            // Consoles find the message by it. A space would separate two keys.
            Keys = message.GetId() is { Length: > 0 } id && !id.Contains(' ', StringComparison.Ordinal) ? [id] : [],
            ShardingKey = message.Headers.TryGetValue(RocketMQCapHeaders.ShardingKey, out var key) && key is { Length: > 0 } ? key : null,
        };
    }

    /// <param name="name">The name of the subscription, for a message that has none.</param>
    /// <exception cref="InvalidDataException">The compressed body is damaged.</exception>
    /// <exception cref="JsonException">The property with the other headers is damaged.</exception>
    public static TransportMessage Read(RocketMQReceivedMessage message, string name, string group)
    {
        var headers = message.UserProperties.ToDictionary(static one => one.Key, static one => (string?)one.Value, StringComparer.Ordinal);
        if (headers.Remove(OtherHeaders, out var others))
        {
            foreach (var (header, value) in JsonSerializer.Deserialize<Dictionary<string, string?>>(others!)!) headers[header] = value;
        }

        // The client adds its span when CAP has none.
        if (message.Property(Headers.TraceParent) is { } parent) headers[Headers.TraceParent] = parent;
        headers.TryAdd(Headers.MessageId, message.MessageId);
        headers.TryAdd(Headers.MessageName, name);
        headers[Headers.Group] = group;
        return new TransportMessage(headers, headers.Remove(EmptyBody) ? default : message.Body);
    }

    /// <summary>Brokers drop empty values, two characters separate properties, and RocketMQ's own names are in capitals.</summary>
    private static bool CanBeProperty(string name, string value) =>
        value.Length > 0 && !value.AsSpan().ContainsAny('\u0001', '\u0002')
        && name.AsSpan().ContainsAnyInRange('a', 'z') && !name.AsSpan().ContainsAny('\u0001', '\u0002');
}

using System.Buffers.Binary;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Converts a message to its row and back. All that depends on the time or the caller is fixed when the row is written.</summary>
/// <remarks>
/// Every attempt so sends the same id, properties, trace context, baggage and delivery time. If the application's clock differs from the
/// brokers', the rest of a <c>DeliverAfter</c> is sent as a delay instead of a date. A <c>DeliverAt</c> reaches the broker unchanged.
/// </remarks>
internal static partial class OutboxCodec
{
    // So that the number after each hash fits into a long.
    private const long HashMask = long.MaxValue >> 1;

    public static OutboxRow Write(
        RocketMQMessage published, string id, string connection, TimeProvider clock, RocketMQMessage? intercepted = null)
    {
        var message = intercepted ?? published;
        if (!message.WaitUntilStored)
        {
            throw new ArgumentException(
                "the outbox deletes a message only when a broker has stored it: leave WaitUntilStored true", nameof(published));
        }

        var now = clock.GetUtcNow();
        if (message.DeliverAfter > DateTimeOffset.MaxValue - now)
            throw new ArgumentException($"a delay of {message.DeliverAfter} ends after the year 9999: shorten it", nameof(published));
        var wire = MessageRules.PropertiesOf(message, id);
        var count = wire.Count;
        TelemetryObserver.Inject(Activity.Current, wire);
        // Throws for properties that are too large.
        MessageRules.Text(wire);
        var properties = message.Properties.Concat(wire.Skip(count)).ToDictionary(StringComparer.Ordinal);
        var isOwnDate = message.DeliverAfter is not null && !BrokerClocks.AgreeWith(clock, now);
        var headers = HeadersOf(message, properties, message.DeliverAt ?? now + message.DeliverAfter, isOwnDate);
        var own = wire.Count == count && message.DeliverAfter is null && ReferenceEquals(message, published)
            ? headers
            : HeadersOf(published, published.Properties.ToDictionary(StringComparer.Ordinal), message.DeliverAt);
        return new OutboxRow
        {
            Connection = connection,
            KeyHash = HashOf(message),
            MessageId = id,
            Topic = message.Topic,
            Headers = headers,
            Body = message.Body.ToArray(),
            SizeBytes = (headers.Length * sizeof(char)) + message.Body.Length,
            CreatedAtMs = now.ToUnixTimeMilliseconds(),
            Fingerprint = message.MessageId + own + message.DeliverAfter,
        };
    }

    /// <param name="clock">The application's clock, if the message is for a broker.</param>
    public static RocketMQMessage Read(string id, string topic, string headers, byte[] body, TimeProvider? clock = null)
    {
        var read = JsonSerializer.Deserialize(headers, Json.Default.Headers) ?? throw new JsonException("the headers are null");
        var message = new RocketMQMessage(topic, body)
        {
            MessageId = id,
            Tag = read.Tag,
            Keys = read.Keys ?? [],
            Flag = read.Flag,
            Properties = read is { Properties: { } all, Fixed: { } names } ? new FixedProperties(all, names) : read.Properties ?? [],
            ShardingKey = read.ShardingKey,
            LiteTopic = read.LiteTopic,
            DelayLevel = read.DelayLevel,
            DeliverAt = read.DeliverAt,
            Priority = read.Priority,
        };
        if (clock is null || !read.IsOwnDate) return message;
        var left = read.DeliverAt - clock.GetUtcNow();
        return left >= TimeSpan.FromMilliseconds(1)
            ? message with { DeliverAt = null, DeliverAfter = left }
            : message with { DeliverAt = SystemClock.Current.GetUtcNow() };
    }

    /// <summary>Null also for damaged headers, so that an operator can list such a row.</summary>
    public static string? ShardingKeyOf(string headers)
    {
        try
        {
            return JsonSerializer.Deserialize(headers, Json.Default.Headers)?.ShardingKey;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static bool HasKey(long keyHash) => long.IsOddInteger(keyHash);

    private static string HeadersOf(
        RocketMQMessage message, Dictionary<string, string> properties, DateTimeOffset? deliverAt, bool isOwnDate = false) =>
        JsonSerializer.Serialize(
            new Headers(
                message.Tag, message.Keys.Count == 0 ? null : message.Keys, message.Flag, properties.Count == 0 ? null : properties,
                message.ShardingKey, message.LiteTopic, message.DelayLevel, deliverAt, message.Priority, isOwnDate,
                (message.Properties as FixedProperties)?.Names),
            Json.Default.Headers);

    /// <summary>Two keys with the same hash only wait for each other. A lite topic is ordered like a sharding key.</summary>
    private static long HashOf(RocketMQMessage message)
    {
        if ((message.ShardingKey ?? message.LiteTopic) is not { } key) return Random.Shared.NextInt64(2, HashMask) & ~1;
        return (BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{message.Topic} {key}"))) & HashMask) | 1;
    }

    /// <param name="IsOwnDate">DeliverAt ends a delay on a clock that brokers don't share, so they get the rest of the delay.</param>
    /// <param name="Fixed">The properties that interceptors have set at Publish.</param>
    private sealed record Headers(
        string? Tag, IReadOnlyList<string>? Keys, int Flag, Dictionary<string, string>? Properties, string? ShardingKey, string? LiteTopic,
        int? DelayLevel, DateTimeOffset? DeliverAt, int? Priority, bool IsOwnDate, IReadOnlyCollection<string>? Fixed);

    [JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
    [JsonSerializable(typeof(Headers))]
    private sealed partial class Json : JsonSerializerContext;
}

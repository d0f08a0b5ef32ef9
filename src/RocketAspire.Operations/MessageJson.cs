using System.Globalization;
using System.Text.Json;
using RocketAspire.Client;

namespace RocketAspire.Operations;

/// <summary>Writes a message for the exports of the tool and the console. <c>rocketmq message import</c> reads it.</summary>
internal static class MessageJson
{
    /// <param name="broker">The broker group's name; null when it is unknown.</param>
    public static void Write(Utf8JsonWriter json, MessageRecord record, string? broker)
    {
        var message = new StoredMessage(record);
        json.WriteStartObject();
        json.WriteString("messageId", message.Id);
        json.WriteString("offsetMessageId", message.Received.OffsetMessageId);
        json.WriteString("topic", record.Topic);
        json.WriteString("originalTopic", message.OriginalTopic);
        if (broker is not null) json.WriteString("broker", broker);
        json.WriteNumber("queueId", record.QueueId);
        json.WriteNumber("queueOffset", record.QueueOffset);
        json.WriteString("bornTime", Time(message.Received.BornAt));
        json.WriteString("storeTime", Time(message.Received.StoredAt));
        json.WriteString("bornHost", record.BornHost.ToString());
        json.WriteString("storeHost", record.StoreHost.ToString());
        json.WriteNumber("reconsumeTimes", record.ReconsumeTimes);
        if (record.Flag != 0) json.WriteNumber("flag", record.Flag);
        if (message.IsCompressed) json.WriteBoolean("compressed", true);
        json.WriteString("tags", message.Received.Tag);
        json.WriteStartArray("keys");
        foreach (var key in message.Received.Keys) json.WriteStringValue(key);
        json.WriteEndArray();
        json.WriteStartObject("properties");
        foreach (var (name, value) in message.Received.Properties) json.WriteString(name, value);
        json.WriteEndObject();
        if (message.Problem is { } problem) json.WriteString("problem", problem);
        var body = message.Body.Span;
        var isText = BodyText.IsText(body);
        json.WriteNumber("bodyBytes", body.Length);
        json.WriteString("bodyEncoding", isText ? "utf-8" : "base64");
        if (isText) json.WriteString("body", body);
        else json.WriteBase64String("body", body);
        json.WriteEndObject();
    }

    public static string Time(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}

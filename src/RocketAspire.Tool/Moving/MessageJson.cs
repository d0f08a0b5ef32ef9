using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using RocketAspire.Operations;

namespace RocketAspire.Tool.Moving;

/// <summary>Writes one message a line, with the fields of the console's exports.</summary>
internal sealed class MessageJson : IDisposable
{
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private readonly Utf8JsonWriter _json;

    public MessageJson(bool onlyAscii) =>
        _json = new(_buffer, new() { Encoder = onlyAscii ? JavaScriptEncoder.Default : JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    /// <summary>The lines since the last <see cref="Clear"/>.</summary>
    public ReadOnlyMemory<byte> Lines => _buffer.WrittenMemory;

    public void Clear() => _buffer.ResetWrittenCount();

    public void Add(ExportedRecord read)
    {
        var (record, message) = (read.Record, new StoredMessage(read.Record));
        var properties = message.Received.Properties;
        _json.Reset();
        _json.WriteStartObject();
        _json.WriteString("messageId", message.Id);
        _json.WriteString("topic", record.Topic);
        _json.WriteString("originalTopic", message.OriginalTopic);
        _json.WriteString("broker", read.Broker);
        _json.WriteNumber("queueId", record.QueueId);
        _json.WriteNumber("queueOffset", record.QueueOffset);
        _json.WriteString("bornTime", message.Received.BornAt.UtcDateTime);
        _json.WriteString("storeTime", message.Received.StoredAt.UtcDateTime);
        _json.WriteNumber("reconsumeTimes", record.ReconsumeTimes);
        if (record.Flag != 0) _json.WriteNumber("flag", record.Flag);
        _json.WriteString("tags", message.Received.Tag);
        _json.WriteStartArray("keys");
        foreach (var key in message.Received.Keys) _json.WriteStringValue(key);
        _json.WriteEndArray();
        _json.WriteStartObject("properties");
        foreach (var (name, value) in properties) _json.WriteString(name, value);
        _json.WriteEndObject();
        if (message.Problem is { } problem) _json.WriteString("problem", problem);
        var body = message.Body.Span;
        var isText = Utf8.IsValid(body) && !body.ContainsAnyInRange<byte>(0, 8);
        _json.WriteString("bodyEncoding", isText ? "utf-8" : "base64");
        if (isText) _json.WriteString("body", body);
        else _json.WriteBase64String("body", body);
        _json.WriteEndObject();
        _json.Flush();
        _buffer.Write("\n"u8);
    }

    public void Dispose() => _json.Dispose();
}

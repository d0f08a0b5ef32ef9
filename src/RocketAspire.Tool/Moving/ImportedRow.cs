using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Moving;

/// <summary>
/// A message as a file has it: from <c>message export</c>, from the console, from <c>message tail</c>, or written by hand.
/// </summary>
internal sealed record ImportedRow
{
    public string? MessageId { get; init; }

    public string? Broker { get; init; }

    /// <summary>The console's exports name the broker only by this address.</summary>
    public string? StoreHost { get; init; }

    public int? QueueId { get; init; }

    public int Flag { get; init; }

    public bool Compressed { get; init; }

    public string? Problem { get; init; }

    /// <summary>Tag, keys and id win over the properties, so that users can edit them where they see them.</summary>
    public string? Tags { get; init; }

    /// <summary>The name in the output of <c>message tail</c>.</summary>
    public string? Tag { get; init; }

    public string[]? Keys { get; init; }

    public Dictionary<string, string?>? Properties { get; init; }

    /// <summary>Null: text, or a data URI as <c>message tail</c> writes it.</summary>
    public string? BodyEncoding { get; init; }

    public string? Body { get; init; }

    public string? Id { get; init; }

    // Exports also say where and when a message was stored. The reader knows these fields, so that it can refuse a mistyped one.
    public string? Topic { get; init; }
    public string? OriginalTopic { get; init; }
    public string? OffsetMessageId { get; init; }
    public string? BornTime { get; init; }
    public string? BornHost { get; init; }
    public string? StoreTime { get; init; }
    public string? StoredAt { get; init; }
    public long? Queue { get; init; }
    public long? Offset { get; init; }
    public long? QueueOffset { get; init; }
    public long? ReconsumeTimes { get; init; }
    public long? BodyBytes { get; init; }

    /// <param name="number">Its place in the input, from 1.</param>
    public MovedMessage ToMessage(long number, Action pass)
    {
        var body = (BodyEncoding, Body) switch
        {
            (_, null) => throw new FormatException("it has no body"),
            ("base64", _) => Base64(Body),
            (null, _) when Body.StartsWith(MessageText.DataPrefix, StringComparison.Ordinal) =>
                Base64(Body[MessageText.DataPrefix.Length..]),
            (null or "utf-8", _) => Encoding.UTF8.GetBytes(Body),
            _ => throw new FormatException($"its bodyEncoding is '{BodyEncoding}'; allowed: utf-8, base64"),
        };
        var properties = Properties ?? [];
        if ((Tags ?? Tag) is { } tag) properties[MessageProperties.Tags] = tag;
        if (Keys is not null) properties[MessageProperties.Keys] = string.Join(' ', Keys);
        if ((MessageId ?? Id) is { } id) properties[MessageProperties.UniqKey] = id;
        var own = MovedMessage.Own(properties.Select(static one => KeyValuePair.Create(one.Key, one.Value ?? "")));
        if (own.Find(static one => one.Key.Length == 0 || $"{one.Key}{one.Value}".AsSpan().ContainsAny('\u0001', '\u0002')).Key is { } name)
            throw new FormatException($"its property '{name}' is empty or contains a separator (U+0001, U+0002)");
        return new(body, own, Flag)
        {
            Problem = Problem,
            IsCompressed = Compressed,
            Broker = QueueId is null ? null : Broker ?? StoreHost ?? "",
            // Messages without a queue have no order to keep, but neighbours share a request.
            QueueId = (QueueId ?? (int)(number / 32)) & int.MaxValue,
            Number = number,
            Pass = pass,
        };
    }

    private static byte[] Base64(string text) =>
        System.Buffers.Text.Base64.IsValid(text) ? Convert.FromBase64String(text) : throw new FormatException("its body is no base64");
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultBufferSize = 256 * 1024, AllowDuplicateProperties = false,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(ImportedRow))]
internal sealed partial class ImportedRowJson : JsonSerializerContext;

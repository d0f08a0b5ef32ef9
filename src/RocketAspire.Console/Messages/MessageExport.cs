using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using RocketAspire.Client;
using RocketAspire.Operations;

namespace RocketAspire.Console.Messages;

/// <summary>Writes messages as CSV or JSON while it reads them, so that only one message at a time is in memory.</summary>
public static class MessageExport
{
    private static readonly (string Name, Func<CsvMessage, string> Of)[] Columns =
    [
        ("messageId", static message => message.Id),
        ("offsetMessageId", static message => message.Received.OffsetMessageId),
        ("topic", static message => message.Record.Topic),
        ("originalTopic", static message => message.OriginalTopic),
        ("queueId", static message => Number(message.Record.QueueId)),
        ("queueOffset", static message => Number(message.Record.QueueOffset)),
        ("bornTime", static message => MessageJson.Time(message.Received.BornAt)),
        ("storeTime", static message => MessageJson.Time(message.Received.StoredAt)),
        ("bornHost", static message => message.Record.BornHost.ToString()),
        ("storeHost", static message => message.Record.StoreHost.ToString()),
        ("reconsumeTimes", static message => Number(message.Record.ReconsumeTimes)),
        ("tags", static message => message.Received.Tag ?? ""),
        ("keys", static message => string.Join(' ', message.Received.Keys)),
        ("properties", static message => JsonSerializer.Serialize(message.Received.Properties, Relaxed)),
        ("bodyBytes", static message => Number(message.Body.Length)),
        ("bodyEncoding", static message => message.Encoded.Encoding),
        ("body", static message => message.Encoded.Text),
        ("flag", static message => Number(message.Record.Flag)),
        ("compressed", static message => message.IsCompressed ? "true" : "false"),
        ("problem", static message => message.Problem ?? ""),
    ];

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string ContentType(ExportFormat format) =>
        format == ExportFormat.Csv ? "text/csv; charset=utf-8" : "application/json; charset=utf-8";

    /// <param name="format">CSV begins with a byte order mark, by which spreadsheets recognize UTF-8.</param>
    /// <param name="to">The output, which the caller completes.</param>
    /// <param name="written">Called after each message.</param>
    /// <param name="cancellationToken">Stops after the current message.</param>
    public static async Task WriteAsync(
        IAsyncEnumerable<MessageRecord> messages,
        ExportFormat format,
        PipeWriter to,
        Action written,
        CancellationToken cancellationToken
    )
    {
        var isCsv = format == ExportFormat.Csv;
        Put(to, isCsv ? "\uFEFF" + string.Join(',', Columns.Select(static column => column.Name)) + "\r\n" : "[");
        var isFirst = true;
        await foreach (var record in messages.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            if (isCsv) PutCsv(to, record);
            else PutJson(to, record, isFirst);
            isFirst = false;
            await to.FlushAsync(cancellationToken).ConfigureAwait(false);
            written();
        }

        if (!isCsv) Put(to, "\n]\n");
        await to.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Quotes a cell. An apostrophe precedes values that spreadsheets would run as formulas: those that begin with = + - @, a tab or a
    /// line end.
    /// </summary>
    public static string Cell(string value)
    {
        var isFormula = value.Length > 0 && value[0] is '=' or '+' or '-' or '@' or '\t' or '\r' or '\n' or '＝' or '＋' or '－' or '＠';
        return $"\"{(isFormula ? "'" : "")}{value.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }

    public static (string Encoding, string Text) BodyOf(ReadOnlySpan<byte> body) =>
        BodyText.IsText(body) ? ("utf-8", Encoding.UTF8.GetString(body)) : ("base64", Convert.ToBase64String(body));

    private static void PutCsv(PipeWriter to, MessageRecord record)
    {
        var message = new CsvMessage(record);
        Put(to, string.Join(',', Columns.Select(column => Cell(column.Of(message)))) + "\r\n");
    }

    private static void PutJson(PipeWriter to, MessageRecord record, bool isFirst)
    {
        Put(to, isFirst ? "\n" : ",\n");
        using var json = new Utf8JsonWriter(to, Options);
        MessageJson.Write(json, record, broker: null);
    }

    private static JsonSerializerOptions Relaxed { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static void Put(PipeWriter to, string text) => Encoding.UTF8.GetBytes(text.AsSpan(), to);

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);

    private sealed class CsvMessage : StoredMessage
    {
        public CsvMessage(MessageRecord record) : base(record) => Encoded = BodyOf(Body.Span);

        public (string Encoding, string Text) Encoded { get; }
    }
}

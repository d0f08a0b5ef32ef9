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
    private static readonly string[] Columns =
    [
        "messageId",
        "offsetMessageId",
        "topic",
        "originalTopic",
        "queueId",
        "queueOffset",
        "bornTime",
        "storeTime",
        "bornHost",
        "storeHost",
        "reconsumeTimes",
        "tags",
        "keys",
        "properties",
        "bodyBytes",
        "bodyEncoding",
        "body",
        "flag",
        "compressed",
        "problem",
    ];

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string ContentType(ExportFormat format) =>
        format == ExportFormat.Csv ? "text/csv; charset=utf-8" : "application/json; charset=utf-8";

    /// <param name="format">CSV begins with a byte order mark, by which spreadsheets recognize UTF-8.</param>
    /// <param name="to">The output, which the caller completes.</param>
    /// <param name="written">Called after each message.</param>
    /// <param name="cancellationToken">Stops after the current message.</param>
    public static Task WriteAsync(
        IAsyncEnumerable<MessageRecord> messages,
        ExportFormat format,
        PipeWriter to,
        Action written,
        CancellationToken cancellationToken
    ) =>
        format == ExportFormat.Csv
            ? WriteCsvAsync(messages, to, written, cancellationToken)
            : WriteJsonAsync(messages, to, written, cancellationToken);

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

    private static async Task WriteCsvAsync(
        IAsyncEnumerable<MessageRecord> messages,
        PipeWriter to,
        Action written,
        CancellationToken cancellationToken
    )
    {
        Put(to, "\uFEFF" + string.Join(',', Columns) + "\r\n");
        await foreach (var record in messages.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            var message = new DecodedMessage(record);
            var (encoding, body) = BodyOf(message.Body.Span);
            var properties = JsonSerializer.Serialize(message.Received.Properties, Relaxed);
            string[] cells =
            [
                message.Id,
                message.Received.OffsetMessageId,
                record.Topic,
                message.OriginalTopic,
                Number(record.QueueId),
                Number(record.QueueOffset),
                MessageJson.Time(message.Received.BornAt),
                MessageJson.Time(message.Received.StoredAt),
                record.BornHost.ToString(),
                record.StoreHost.ToString(),
                Number(record.ReconsumeTimes),
                message.Received.Tag ?? "",
                string.Join(' ', message.Received.Keys),
                properties,
                Number(message.Body.Length),
                encoding,
                body,
                Number(record.Flag),
                message.IsCompressed ? "true" : "false",
                message.Problem ?? "",
            ];
            Put(to, string.Join(',', cells.Select(Cell)) + "\r\n");
            await to.FlushAsync(cancellationToken).ConfigureAwait(false);
            written();
        }

        await to.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private static async Task WriteJsonAsync(
        IAsyncEnumerable<MessageRecord> messages,
        PipeWriter to,
        Action written,
        CancellationToken cancellationToken
    )
    {
        Put(to, "[");
        var first = true;
        await foreach (var record in messages.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            Put(to, first ? "\n" : ",\n");
            first = false;
            using (var json = new Utf8JsonWriter(to, Options)) MessageJson.Write(json, record, broker: null);
            await to.FlushAsync(cancellationToken).ConfigureAwait(false);
            written();
        }

        Put(to, "\n]\n");
        await to.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private static JsonSerializerOptions Relaxed { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static void Put(PipeWriter to, string text) => Encoding.UTF8.GetBytes(text.AsSpan(), to);

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);
}

using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace RocketAspire.Tool.Output;

/// <summary>How many rows of each table and how many characters of each long text are written.</summary>
internal sealed record JsonLimits(int Rows, int Characters);

/// <summary>Answers as JSON, for scripts and assistants.</summary>
internal static class JsonText
{
    /// <param name="limits">Null: nothing is left out.</param>
    public static string Of(IAnswer answer, JsonLimits? limits = null) => Write(isIndented: true, writer =>
    {
        if (answer is AnswerTable table) Rows(writer, table, limits);
        else Facts(writer, (AnswerFacts)answer, limits);
    });

    /// <summary>One row of a stream, without line breaks.</summary>
    public static string Of(IReadOnlyList<string> columns, IReadOnlyList<object?> cells) =>
        Write(isIndented: false, writer => Row(writer, columns, cells, null));

    private static string Write(bool isIndented, Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        // Nothing here goes into a page, so texts in Chinese stay readable.
        var options = new JsonWriterOptions { Indented = isIndented, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using (var writer = new Utf8JsonWriter(buffer, options)) write(writer);
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static void Facts(Utf8JsonWriter writer, AnswerFacts facts, JsonLimits? limits)
    {
        writer.WriteStartObject();
        if (facts.Headline is { } headline) writer.WriteString("message", headline);
        foreach (var (name, value) in facts.Values)
        {
            writer.WritePropertyName(name);
            Value(writer, value, limits);
        }

        if (facts.Next is { } next) writer.WriteString("next", next);
        writer.WriteEndObject();
    }

    private static void Rows(Utf8JsonWriter writer, AnswerTable table, JsonLimits? limits)
    {
        writer.WriteStartArray();
        foreach (var row in table.Rows.Take(limits?.Rows ?? int.MaxValue)) Row(writer, table.Columns, row, limits);
        writer.WriteEndArray();
    }

    private static void Row(Utf8JsonWriter writer, IReadOnlyList<string> columns, IReadOnlyList<object?> cells, JsonLimits? limits)
    {
        writer.WriteStartObject();
        for (var i = 0; i < columns.Count; i++)
        {
            writer.WritePropertyName(columns[i]);
            Value(writer, cells[i], limits);
        }

        writer.WriteEndObject();
    }

    private static void Value(Utf8JsonWriter writer, object? value, JsonLimits? limits)
    {
        switch (value)
        {
            case null: writer.WriteNullValue(); break;
            case bool truth: writer.WriteBooleanValue(truth); break;
            case int number: writer.WriteNumberValue(number); break;
            case long number: writer.WriteNumberValue(number); break;
            case double number: writer.WriteNumberValue(number); break;
            case DateTimeOffset time: writer.WriteStringValue(time); break;
            case AtLeast sum: Value(writer, sum.Value == 0 ? null : sum.Value, limits); break;
            case LongText text: writer.WriteStringValue(CellText.Cut(text, limits?.Characters ?? int.MaxValue).Text); break;
            case AnswerTable table: Rows(writer, table, limits); break;
            case IReadOnlyDictionary<string, string> pairs:
                writer.WriteStartObject();
                foreach (var (name, text) in pairs) writer.WriteString(name, text);
                writer.WriteEndObject();
                break;
            case IEnumerable<string> texts:
                writer.WriteStartArray();
                foreach (var text in texts) writer.WriteStringValue(text);
                writer.WriteEndArray();
                break;
            default: writer.WriteStringValue(value.ToString()); break;
        }
    }
}

using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;

namespace RocketAspire.Tool.Moving;

/// <summary>Reads the CSV files of the console's exports.</summary>
internal static class CsvRows
{
    /// <summary>Far more than an export has.</summary>
    private const int MostCells = 1000;

    public static async IAsyncEnumerable<ImportedRow?> ReadAsync(Stream input, [EnumeratorCancellation] CancellationToken stop)
    {
        using var reader = new StreamReader(input, new UTF8Encoding(false, throwOnInvalidBytes: true));
        var columns = await Task.Run(() => ReadRow(reader), stop) ?? [];
        if (((string[])["properties", "bodyBytes", "bodyEncoding", "body"]).Except(columns).FirstOrDefault() is { } missing)
            throw new FormatException($"the input is neither JSON nor a CSV export of the console, which has the column {missing}");
        while (await Task.Run(() => ReadRow(reader), stop) is { } cells)
        {
            if (cells is [""]) continue;
            if (cells.Count != columns.Count) throw new FormatException($"it has {cells.Count} cells instead of {columns.Count}");
            yield return RowOf(columns.Zip(cells).DistinctBy(static one => one.First).ToDictionary());
        }
    }

    private static ImportedRow RowOf(Dictionary<string, string> cells)
    {
        var (body, encoding) = (cells["body"], cells["bodyEncoding"]);
        // The console puts an apostrophe before what a spreadsheet would run. The size tells it from one that belongs to the body.
        if (body.StartsWith('\'') && (encoding == "base64" || $"{Encoding.UTF8.GetByteCount(body) - 1}" == cells["bodyBytes"]))
            body = body[1..];
        try
        {
            return new()
            {
                StoreHost = cells.GetValueOrDefault("storeHost"),
                QueueId = int.TryParse(cells.GetValueOrDefault("queueId"), CultureInfo.InvariantCulture, out var queue) ? queue : null,
                Properties = JsonSerializer.Deserialize(cells["properties"], ImportedRowJson.Default.DictionaryStringString)!,
                // A negative number has the apostrophe too.
                Flag = int.TryParse(cells.GetValueOrDefault("flag")?.TrimStart('\''), CultureInfo.InvariantCulture, out var flag) ? flag
                    : 0,
                Compressed = cells.GetValueOrDefault("compressed") == "true",
                Problem = cells.GetValueOrDefault("problem") is { Length: > 0 } problem ? problem : null,
                BodyEncoding = encoding,
                Body = body,
            };
        }
        catch (JsonException e)
        {
            throw new FormatException("its properties are no JSON object of texts", e);
        }
    }

    /// <summary>Line breaks inside quotes belong to the cell and stay as they are.</summary>
    private static List<string>? ReadRow(StreamReader reader)
    {
        if (reader.Peek() < 0 && reader.EndOfStream) return null;
        var (cells, cell, isQuoted, wasQuote) = (new List<string>(), new StringBuilder(), false, false);
        while (reader.Read() is >= 0 and var read && (isQuoted || read != '\n'))
        {
            if (read == '"')
            {
                if (wasQuote && !isQuoted) cell.Append('"');
                isQuoted = !isQuoted;
            }
            else if (!isQuoted && read == ',')
            {
                cells.Add(cell.ToString());
                cell.Clear();
            }
            else if (isQuoted || read != '\r')
            {
                cell.Append((char)read);
            }

            wasQuote = read == '"';
            if (cells.Count >= MostCells) throw new FormatException($"a row may have at most {MostCells} cells");
        }

        return isQuoted ? throw new FormatException("the input ends inside a cell") : [.. cells, cell.ToString()];
    }
}

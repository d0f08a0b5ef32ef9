using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Tool.Moving;

/// <summary>Reads messages from a stream: one JSON object after the other, a JSON array, or the console's CSV.</summary>
/// <param name="skip">So many messages at the beginning are passed over.</param>
/// <param name="fingerprint">What an interrupted command has computed of those messages; null: they are not checked.</param>
internal sealed class ImportInput(long skip, string? fingerprint)
{
    private (long Count, uint Fingerprint)? _passed;

    /// <summary>
    /// The options by which a later command continues; null: none. A second export may begin with other messages than the first, so the
    /// fingerprint keeps <c>--skip</c> from passing over messages that were never stored.
    /// </summary>
    public string? Position => _passed is var (count, sum) ? $"--skip {count} --fingerprint {sum:x8}"
        : skip == 0 ? null
        : $"--skip {skip}{(fingerprint is null ? "" : " --fingerprint " + fingerprint)}";

    public async IAsyncEnumerable<MovedMessage> ReadAsync(Stream input, [EnumeratorCancellation] CancellationToken stop)
    {
        var limited = new LimitedInput(input);
        var (stream, first) = await OpenAsync(limited, stop);
        var rows = first switch
        {
            null => AsyncEnumerable.Empty<ImportedRow?>(),
            'm' => CsvRows.ReadAsync(stream, stop),
            _ => JsonSerializer.DeserializeAsyncEnumerable(stream, ImportedRowJson.Default.ImportedRow, topLevelValues: first != '[', stop),
        };
        var (number, sum) = (0L, 0U);
        await using var reader = rows.GetAsyncEnumerator(stop);
        while (await NextAsync() is { } message)
        {
            yield return message;
        }

        if (number < skip) throw ToolException.WrongArgument($"--skip {skip}: the input has only {number} messages");

        async ValueTask<MovedMessage?> NextAsync()
        {
            try
            {
                while (await reader.MoveNextAsync())
                {
                    limited.EndMessage();
                    var row = reader.Current;
                    sum = unchecked((sum * 31) + (uint)JavaString.HashCode(row?.MessageId ?? row?.Id ?? row?.Body ?? ""));
                    var passed = (number + 1, sum);
                    var message = number < skip ? null
                        : (row ?? throw new FormatException("it is null")).ToMessage(number + 1, () => _passed = passed);
                    if (++number == skip && fingerprint is not null && fingerprint != $"{sum:x8}")
                    {
                        throw ToolException.WrongArgument($"--skip {skip}: the input begins with other messages than before, so none was "
                            + "stored; give the same input, or leave out --skip and --fingerprint, which stores some messages twice");
                    }

                    if (message is not null) return message;
                }

                return null;
            }
            catch (JsonException e)
            {
                var field = e.Path?.Split('.') is [_, var name, ..] ? name.Split('[')[0] : null;
                var what = field is null || e.InnerException is JsonException ? "it is no JSON object in UTF-8"
                    : field == "body"
                    ? """its body is repeated or no text; save the file as UTF-8, and write JSON in quotes: {"body":"{\"id\":1}"}"""
                    : ImportedRowJson.Default.ImportedRow.Properties.Any(one => one.Name.Equals(field, StringComparison.OrdinalIgnoreCase))
                    ? $"its {field} is repeated, not in UTF-8, or of another type than in an export"
                    : $"its field {field} is unknown; messages have body, bodyEncoding, tags, keys and properties";
                throw new FormatException($"line {e.LineNumber + 1} of the input is no message: {what}", e);
            }
            catch (Exception e) when (e is FormatException or DecoderFallbackException)
            {
                throw new FormatException($"message {number + 1} of the input is wrong: {e.Message}", e);
            }
        }
    }

    /// <summary>Returns the input as UTF-8 without a mark, and its first character. Windows PowerShell saves output as UTF-16.</summary>
    private static async Task<(Stream Utf8, char? First)> OpenAsync(Stream input, CancellationToken stop)
    {
        var pipe = PipeReader.Create(input, new(bufferSize: 64 * 1024));
        var read = await pipe.ReadAtLeastAsync(3, stop);
        var head = read.Buffer.Slice(0, Math.Min(3, read.Buffer.Length)).ToArray();
        if (head is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..])
        {
            pipe.AdvanceTo(read.Buffer.GetPosition(2));
            var utf16 = new UnicodeEncoding(bigEndian: head[0] == 0xFE, byteOrderMark: false, throwOnInvalidBytes: true);
            try
            {
                return await OpenAsync(Encoding.CreateTranscodingStream(pipe.AsStream(), utf16, Encoding.UTF8), stop);
            }
            catch (DecoderFallbackException e)
            {
                throw new FormatException("the input begins as UTF-16, but is damaged or cut off", e);
            }
        }

        pipe.AdvanceTo(read.Buffer.GetPosition(head is [0xEF, 0xBB, 0xBF] ? 3 : 0));
        for (var seen = 0; ; seen = (int)read.Buffer.Length)
        {
            read = await pipe.ReadAtLeastAsync(seen + 1, stop);
            var first = read.Buffer.Slice(seen).ToArray().AsSpan().TrimStart(" \t\r\n"u8) is [var letter, ..] ? (char?)letter : null;
            pipe.AdvanceTo(read.Buffer.Start);
            if (first is not null || read.IsCompleted) return (pipe.AsStream(), first);
        }
    }
}

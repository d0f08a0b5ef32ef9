using System.IO.Pipelines;
using System.Net;
using System.Text;
using System.Text.Json;
using RocketAspire.Client;
using RocketAspire.Console.Messages;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

public sealed class MessageExportTests
{
    [Theory]
    [InlineData("plain", "\"plain\"")]
    [InlineData("with \"quotes\", commas\r\nand lines", "\"with \"\"quotes\"\", commas\r\nand lines\"")]
    [InlineData("=1+1", "\"'=1+1\"")]
    [InlineData("+1", "\"'+1\"")]
    [InlineData("-1", "\"'-1\"")]
    [InlineData("@SUM(A1)", "\"'@SUM(A1)\"")]
    [InlineData("\t=1", "\"'\t=1\"")]
    [InlineData("\r=1", "\"'\r=1\"")]
    [InlineData("＝1", "\"'＝1\"")]
    [InlineData("", "\"\"")]
    public void Cells_never_contain_formulas(string value, string cell) => Assert.Equal(cell, MessageExport.Cell(value));

    [Fact]
    public void A_binary_body_is_exported_as_base64()
    {
        Assert.Equal(("utf-8", "火箭\n"), MessageExport.BodyOf(Encoding.UTF8.GetBytes("火箭\n")));
        Assert.Equal(("base64", "AAE="), MessageExport.BodyOf([0, 1]));
        Assert.Equal(("base64", "/w=="), MessageExport.BodyOf([0xFF]));
        Assert.Equal(("utf-8", ""), MessageExport.BodyOf([]));
    }

    [Fact]
    public async Task Json_contains_each_message_unchanged()
    {
        var json = await WriteAsync(ExportFormat.Json, Message("=HYPERLINK(\"http://x\")", "<k>"), Message("\0", "k"));

        using var document = JsonDocument.Parse(json);
        var first = document.RootElement[0];
        Assert.Equal("=HYPERLINK(\"http://x\")", first.GetProperty("body").GetString());
        Assert.Equal("<k>", first.GetProperty("keys")[0].GetString());
        Assert.Equal("orders", first.GetProperty("originalTopic").GetString());
        Assert.Equal("base64", document.RootElement[1].GetProperty("bodyEncoding").GetString());
        Assert.Equal(2, document.RootElement.GetArrayLength());
        Assert.Equal(JsonValueKind.Array, JsonDocument.Parse(await WriteAsync(ExportFormat.Json)).RootElement.ValueKind);
    }

    [Fact]
    public async Task Csv_has_a_header_and_one_row_per_message()
    {
        var csv = await WriteAsync(ExportFormat.Csv, Message("=1+1", "k"), Message("two", "k"));

        string[] lines = csv.TrimStart('\uFEFF').Split("\r\n");
        Assert.Equal(4, lines.Length);
        Assert.StartsWith("messageId,offsetMessageId,topic,originalTopic", lines[0], StringComparison.Ordinal);
        Assert.EndsWith(",\"utf-8\",\"'=1+1\",\"0\",\"false\",\"\"", lines[1], StringComparison.Ordinal);
        Assert.Contains("\"%DLQ%billing\",\"orders\"", lines[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_export_reads_only_as_fast_as_it_writes()
    {
        // 10,000 messages of 100 KB are 1 GB, so the export must not read ahead of the output.
        var pipe = new Pipe();
        var read = 0;
        async IAsyncEnumerable<MessageRecord> Many()
        {
            for (var i = 0; i < 10_000; i++)
            {
                read++;
                await Task.Yield();
                yield return Message(new string('x', 100_000), "k");
            }
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        var writing = MessageExport.WriteAsync(Many(), ExportFormat.Csv, pipe.Writer, static () => { }, stop.Token);
        var first = await pipe.Reader.ReadAtLeastAsync(150_000, Ct);
        Assert.InRange(read, 1, 10);
        pipe.Reader.AdvanceTo(first.Buffer.Start, first.Buffer.End);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writing);
    }

    [Fact]
    public void An_export_can_be_fetched_once_and_expires()
    {
        var time = new ManualTimeProvider();
        var exports = new PendingExports(time);
        var export = new PendingExport("a.csv", ExportFormat.Csv, static _ => AsyncEnumerable.Empty<MessageRecord>(), new BackgroundWork());

        var address = exports.Add(export);
        Assert.Same(export, exports.Take(address.Split('/')[^1]));
        Assert.Null(exports.Take(address.Split('/')[^1]));
        var late = exports.Add(export);
        time.Advance(TimeSpan.FromMinutes(3));
        Assert.Null(exports.Take(late.Split('/')[^1]));
    }

    [Fact]
    public async Task Background_work_records_its_result()
    {
        using var done = new BackgroundWork();
        await done.RunAsync(static _ => Task.CompletedTask, static _ => null);
        using var failed = new BackgroundWork();
        await failed.RunAsync(static _ => throw new IOException("disk"), static e => e.Message);
        using var cancelled = new BackgroundWork();
        var running = cancelled.RunAsync(static stop => Task.Delay(Timeout.Infinite, stop), static _ => null);
        cancelled.Cancel();
        await running;

        Assert.Equal([WorkState.Done, WorkState.Failed, WorkState.Cancelled], [done.State, failed.State, cancelled.State]);
        Assert.Equal("disk", failed.Problem);
        using var unexpected = new BackgroundWork();
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            unexpected.RunAsync(static _ => throw new InvalidOperationException(), static _ => null)
        );
        Assert.Equal(WorkState.Failed, unexpected.State);
    }

    [Fact]
    public async Task A_message_is_reserved_for_sending_only_once_unless_the_user_asks_for_more()
    {
        var resent = new ResentMessages(TimeProvider.System);

        Assert.True(resent.TryReserve("a", again: false));
        Assert.False(resent.TryReserve("a", again: true));
        resent.SetSent("a");
        Assert.False(resent.TryReserve("a", again: false));
        await FailAsync("a", again: true, Refusals.MayBeStored);
        Assert.Equal(ResentState.Uncertain, resent.Find("a")?.State);
        Assert.False(resent.TryReserve("a", again: false));
        await FailAsync("b", again: false, Refusals.NotWritable);
        Assert.True(resent.TryReserve("b", again: false));

        Task FailAsync(string key, bool again, string refusal) => Assert.ThrowsAsync<OperationException>(
            () => resent.OnceAsync(key, again, () => throw new OperationException(refusal, "orders", "broker-a")));
    }

    [Theory]
    [InlineData(null, null, null, "24")]
    [InlineData("1", null, null, "1")]
    [InlineData("9999999", null, null, "24")]
    [InlineData("all", "nonsense", "-4", "all")]
    [InlineData("1", "1700000000000", null, "custom")]
    [InlineData(null, null, "99999999999999999999", "24")]
    public void A_time_range_is_read_from_an_address(string? hours, string? from, string? to, string choice)
    {
        var range = TimeRange.Parse(hours, from, to, TimeRange.Day);

        Assert.Equal(choice, range.Choice);
        // An end would keep the messages that arrive while a page is open out of its resends and exports.
        Assert.Null(range.At(DateTimeOffset.UtcNow).To);
    }

    private static async Task<string> WriteAsync(ExportFormat format, params MessageRecord[] messages)
    {
        using var stream = new MemoryStream();
        var writer = PipeWriter.Create(stream, new(leaveOpen: true));
        await MessageExport.WriteAsync(messages.ToAsyncEnumerable(), format, writer, static () => { }, Ct);
        await writer.CompleteAsync();
        return Encoding.UTF8.GetString(stream.ToArray());
    }

    private static MessageRecord Message(string body, string key) => new()
    {
        Topic = "%DLQ%billing",
        BornHost = new IPEndPoint(IPAddress.Loopback, 4711),
        StoreHost = new IPEndPoint(IPAddress.Loopback, 10911),
        Body = Encoding.UTF8.GetBytes(body),
        Properties = MessageProperties.Encode([new(MessageProperties.Keys, key), new(MessageProperties.RetryTopic, "orders")]),
    };
}

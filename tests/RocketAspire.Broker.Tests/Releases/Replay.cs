using System.Globalization;
using System.Text;
using System.Text.Json;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests.Releases;

/// <summary>Sends the requests of a file in <c>Recorded</c> to a broker, and insists on the answers that Apache's broker gave.</summary>
internal sealed class Replay(TestBroker broker)
{
    // Apache's positions in the log and times of pops, with those of this broker, because later requests refer to them.
    private readonly Dictionary<string, string> _own = [];
    private string? _halfOffset;

    public async Task RunAsync(string name)
    {
        var path = Path.Combine(AppContext.BaseDirectory, "Releases", "Recorded", name + ".jsonl");
        foreach (var line in File.ReadLines(path).Where(static line => !line.StartsWith('#')))
        {
            var exchange = JsonSerializer.Deserialize<Exchange>(line, JsonSerializerOptions.Web)!;
            var answer = await AskAsync(exchange);
            Assert.True(answer.Code == exchange.Answer, $"{answer.Code} ({answer.Remark}) for {line}");
            if (exchange.MsgId is { } id) _own[PositionIn(id)] = PositionIn(answer.ExtFields["msgId"]!);
            if (exchange.QueueOffset is not null) _halfOffset = answer.ExtFields["queueOffset"];
            if (exchange.Messages is not null) Compare(exchange, answer);
        }
    }

    private static string PositionIn(string messageId) => Text(Convert.ToInt64(messageId[^16..], 16));

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string NamesOf(MessageRecord record) => string.Join(
        ' ',
        Encoding.UTF8.GetString(record.Properties.Span).Split('\u0002', StringSplitOptions.RemoveEmptyEntries)
            .Select(static pair => pair.Split('\u0001')[0]).Order(StringComparer.Ordinal));

    /// <summary>Lets time pass until a read finds messages, if the recording has waited for some.</summary>
    private async Task<RemotingCommand> AskAsync(Exchange exchange)
    {
        var body = exchange.Body is { } text ? Encoding.UTF8.GetBytes(text) : exchange.BodyBase64;
        var deadline = broker.NowMs + (long)TestBroker.Long.TotalMilliseconds;
        while (true)
        {
            var answer = await broker.InvokeAsync(exchange.Code, FieldsOf(exchange), body);
            if (exchange.Messages is null || !answer.Body.IsEmpty || broker.NowMs > deadline) return answer;
            await broker.AdvanceAsync(ms: 500);
        }
    }

    private ExtFields FieldsOf(Exchange exchange)
    {
        var fields = (exchange.Fields ?? []).ToDictionary(
            static pair => pair.Key, pair => string.Join(' ', pair.Value.Split(' ').Select(word => _own.GetValueOrDefault(word, word))));
        if (exchange.Code is RequestCode.PopMessage or RequestCode.PopLiteMessage)
            (fields["pollTime"], fields["bornTime"]) = ("0", Text(broker.NowMs));
        if (exchange.Code == RequestCode.EndTransaction) fields["tranStateTableOffset"] = _halfOffset!;
        // The engine's offsets in a lite topic are positions in the log, which the recorded receipts have too.
        if (fields.ContainsKey("liteTopic")) fields["offset"] = fields["extraInfo"].Split(' ')[8];
        var result = new ExtFields();
        foreach (var (key, value) in fields) result.Add(key, value);
        return result;
    }

    private void Compare(Exchange exchange, RemotingCommand answer)
    {
        var records = MessageRecordCodec.DecodeAll(answer.Body);
        Assert.Equal(
            exchange.Messages!.Select(static message => (message.Body, message.ReconsumeTimes, message.Properties)),
            records.Select(static record => (TestBroker.Text(record), record.ReconsumeTimes, NamesOf(record))));
        foreach (var (message, record) in exchange.Messages!.Zip(records)) _own[Text(message.PhysicalOffset)] = Text(record.PhysicalOffset);
        if (exchange.PopTime is { } popTime) _own[popTime] = answer.ExtFields["popTime"]!;
        if (exchange.OrderCountInfo is { } counts) Assert.Equal(counts, answer.ExtFields["orderCountInfo"]);
    }

    /// <param name="Properties">The names, sorted.</param>
    private sealed record Message(string Body, long PhysicalOffset, int ReconsumeTimes, string Properties);

    /// <param name="Answer">The response code. The members in braces are parts of the response too.</param>
    private sealed record Exchange(int Code, Dictionary<string, string>? Fields, string? Body, byte[]? BodyBase64, int Answer)
    {
        public string? MsgId { get; init; }

        /// <summary>Only of a half message.</summary>
        public string? QueueOffset { get; init; }

        public string? PopTime { get; init; }

        public string? OrderCountInfo { get; init; }

        public List<Message>? Messages { get; init; }
    }
}

using System.Diagnostics;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Client.Messages;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal static class SendOperation
{
    private static readonly Input<string> Topic = Inputs.Target("topic", "the topic", InputSubject.Topic);
    private static readonly Input<string> Body =
        Inputs.Target("body", "the body as text; - or nothing reads standard input") with { TakesInput = true };

    private static readonly Input<string> FromFile = Inputs.Text("file", "send the bytes of this file as the body") with { IsLocal = true };
    private static readonly Input<string> Tag = Inputs.Text("tag", "the tag");
    private static readonly Input<string> Keys = Inputs.Many("key", "a key for searching the message; repeat it for several");
    private static readonly Input<KeyValuePair<string, string>> Properties =
        Inputs.Pairs("property", "a property of the application, name=value; repeat it for several");

    private static readonly Input<string> ShardingKey = Inputs.Text("sharding-key", "messages with the same sharding key stay in order");
    private static readonly Input<TimeSpan?> Delay =
        new("delay", "deliver it after this time, such as 30s, 10m or 2h; needs RocketMQ 5", static text => Durations.TryParse(text)
            ?? throw new FormatException($"'{text}' is not allowed; allowed: a number with s, m, h or d, such as 30s"));

    private static readonly Input<long?> DelayLevel =
        Inputs.Number("delay-level", "deliver it after this level of the broker's delays; by default 1 is 1 s and 18 is 2 h", 1);

    private static readonly Input<long?> Priority = Inputs.Number("priority", "for a topic of the kind priority; needs RocketMQ 5.4");
    private static readonly Input<string> LiteTopic = Inputs.Text("lite-topic", "for a topic of the kind lite; needs RocketMQ 5.5");
    private static readonly Input<long?> Count =
        Inputs.Number("count", "send it this many times and show how long each send took", 1, 10_000);

    public static Operation Instance { get; } = new("message", "send", "Sends a message.", SendAsync)
    {
        Inputs = [Topic, Body, Tag, Keys, Properties, ShardingKey, Delay, DelayLevel, Priority, LiteTopic, Count, FromFile],
    };

    public static AnswerFacts Sent(string headline, SendResult sent) =>
        new AnswerFacts(headline).With("id", sent.MessageId).With("broker", sent.Queue.BrokerName).With("queue", sent.Queue.QueueId)
            .With("offset", sent.QueueOffset);

    private static async Task<Proposal> SendAsync(OperationCall call)
    {
        var topic = call.Need(Topic);
        var properties = call.Table(Properties);
        if (properties.FirstOrDefault(static one => one.Value.Length == 0).Key is { } empty)
            throw ToolException.WrongArgument($"the property {empty} is empty, and consumers don't get empty properties");
        var message = new RocketMQMessage(topic, await BodyAsync(call))
        {
            Tag = call.Get(Tag),
            Keys = call.All(Keys),
            ShardingKey = call.Get(ShardingKey),
            DeliverAfter = call.Get(Delay),
            DelayLevel = (int?)call.Get(DelayLevel),
            Priority = (int?)call.Get(Priority),
            LiteTopic = call.Get(LiteTopic),
        };
        // The properties come after the check, because operators may set those that the client reserves.
        MessageRules.CheckForProducer(message, call.Connection.Options.MaxMessageBytes);
        if (call.Get(Inputs.Namespace) is { } space) properties[MessageProperties.InstanceId] = space;
        if (call.Has(LiteTopic)) await CheckLiteAsync(call);
        var send = await MessageOps.SendAsync(call, message with { Properties = properties });
        var proposal = send.Present(
            groups => new AnswerFacts($"would send {call.Get(Count) ?? 1} message(s) of {message.Body.Length} bytes to topic {topic}")
                .With("groups", groups),
            sent => Sent($"sent to topic {topic}", sent));
        return call.Get(Count) is { } count ? proposal with { ApplyAsync = () => SendManyAsync(send.ApplyAsync, count) } : proposal;
    }

    private static async Task CheckLiteAsync(OperationCall call)
    {
        var topic = call.Need(Topic);
        if (TopicSummary.KindOf(await TopicOps.SettingsAsync(call, topic)) != TopicKind.Lite)
            throw new ToolException(ToolExit.Failed, $"topic {topic} is not of the kind lite, so brokers would ignore --lite-topic");
    }

    private static async Task<ReadOnlyMemory<byte>> BodyAsync(OperationCall call)
    {
        if (call.Has(FromFile) && call.Has(Body)) throw ToolException.WrongArgument("give a body or --file, not both");
        if (call.Host is not { } host || call.Get(Body) is not (null or "-")) return Encoding.UTF8.GetBytes(call.Need(Body));
        if (!call.Has(FromFile) && !call.Has(Body) && !host.IsInputRedirected) throw ToolException.WrongArgument("body is missing");
        var body = call.Has(FromFile) || host.IsInputRedirected
            ? await ReadAsync(call, host)
            : Encoding.UTF8.GetBytes(host.ReadKeyboard());
        if (body.Span is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..]) call.Note("the body begins like UTF-16 text; its bytes are sent unchanged");
        if (!call.Has(FromFile) && BodyText.IsText(body.Span))
        {
            // echo and editors end a text with a line break, and PowerShell may begin it with a mark. Neither is part of the message.
            if (body.Span.StartsWith(Encoding.UTF8.Preamble)) body = body[3..];
            body = body.Span.EndsWith("\r\n"u8) ? body[..^2] : body.Span.EndsWith("\n"u8) ? body[..^1] : body;
        }

        return body.IsEmpty ? throw ToolException.WrongArgument("body is missing") : body;
    }

    private static async Task<ReadOnlyMemory<byte>> ReadAsync(OperationCall call, ToolHost host)
    {
        var most = call.Connection.Options.MaxMessageBytes;
        // A text may have a mark and a line break beside the largest body.
        var buffer = GC.AllocateUninitializedArray<byte>(most + 6);
        using var input = host.OpenInput(call.Get(FromFile));
        var length = await input.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, call.Token).AsTask()
            .WaitAsync(call.Token);
        return length < buffer.Length
            ? buffer.AsMemory(0, length)
            : throw ToolException.WrongArgument($"the body is larger than {most} bytes");
    }

    private static async Task<IAnswer> SendManyAsync(Func<Task<SendResult>> send, long count)
    {
        var table = new AnswerTable("nothing was sent", "id", "broker", "queue", "offset", "status", "milliseconds");
        try
        {
            while (table.Rows.Count < count)
            {
                var begin = Stopwatch.GetTimestamp();
                var sent = await send();
                table.Add(sent.MessageId, sent.Queue.BrokerName, sent.Queue.QueueId, sent.QueueOffset, sent.Status.ToString(),
                    Math.Round(Stopwatch.GetElapsedTime(begin).TotalMilliseconds, 2));
            }
        }
        catch (Exception e) when (table.Rows.Count > 0 && FailureText.Of(e) is { } failure)
        {
            throw new ToolException(failure.ExitCode, $"after {table.Rows.Count} of {count} messages: {failure.Message}", e);
        }

        return table;
    }
}

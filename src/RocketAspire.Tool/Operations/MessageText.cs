using System.Text;
using System.Text.Unicode;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Platform;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal sealed class MessageText(MessageRecord record) : StoredMessage(record)
{
    public const string DataPrefix = "data:;base64,";

    public static readonly string[] Columns = ["storedAt", "queue", "offset", "tag", "keys", "id", "body"];
    public static readonly string[] DeadLetterColumns = [.. Columns[..^1], "reason", Columns[^1]];

    /// <summary>The body as text; one that isn't UTF-8 as a data URI.</summary>
    public LongText Text =>
        new(IsText ? Encoding.UTF8.GetString(Body.Span) : DataPrefix + Convert.ToBase64String(Body.Span), Body.Length);

    public bool IsText => Utf8.IsValid(Body.Span);

    public object?[] Row() => [Received.StoredAt, Record.QueueId, Record.QueueOffset, Received.Tag, Received.Keys, Id, Text];

    public object?[] DeadLetterRow() => [.. Row()[..^1], Received.DeadLetterReason, Text];

    /// <param name="topic">A producer's id needs it; with null the id is a broker's.</param>
    public static async Task<MessageText> FindAsync(OperationCall call, string id, string? topic)
    {
        if (topic is not null) await Lookup.TopicAsync(call, topic);
        var view = await call.ViewAsync();
        // The oldest one is the message; later copies come from the producer's retries.
        var copies = (await MessageFinder.FindAsync(call, topic, id, ReplicasOf))
            .Read(() => call.Note($"message {id} has as many copies as one search returns, so an older one may exist"));
        if (copies is [.., var oldest]) return new(oldest);
        var isKnown = MessageId.TryParse(id, out var host, out _) && view.Nodes.Any(one => one.Address == host.ToString());
        // The id may be that of a broker which is down.
        if (host is not null && !isKnown && topic is null) view.DemandMasters();
        throw isKnown
            ? ToolException.NotFound($"{host} no longer has message {id}; brokers delete messages after their retention time")
            : topic is null
            ? ToolException.WrongArgument($"'{id}' is no id of a broker of this cluster; with a producer's id also give --topic")
            : ToolException.NotFound($"topic {topic} has no message {id}; look for it with rocketmq message find {Shell.Word(topic)}");

        // Any group may have a copy of the log of a broker that is no longer registered.
        IEnumerable<string> ReplicasOf(string address) => view.Nodes.GroupBy(static one => one.BrokerName, static one => one.Address)
            .FirstOrDefault(group => group.Contains(address))
            ?? (topic is null ? call.Admin.Calls.Serving(view).Select(static one => one.Address) : []);
    }
}

using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal static class MessageOperations
{
    private const string Noun = "message";
    private const string IndexCut = "a broker has returned as many messages as one search allows";
    private const int MostFound = 10_000;
    private const int UsuallyFound = 20;

    private static readonly Input<string> Topic = Inputs.Target("topic", "the topic", InputSubject.Topic);
    private static readonly Input<DateTimeOffset?> Since = Inputs.Time("since", "begin at this time instead of now");
    private static readonly Input<string> OnlyTag = Inputs.Text("tag", "only messages with this tag");
    private static readonly Input<string> Key = Inputs.Text("key", "only messages with this key");
    private static readonly Input<DateTimeOffset?> From = Inputs.Time("from", "stored at this time or later");
    private static readonly Input<DateTimeOffset?> Until = Inputs.Time("to", "stored at this time or earlier");
    private static readonly Input<string> OnlyBroker = Inputs.Text("broker", "only this broker group; needs --queue", InputSubject.Broker);
    private static readonly Input<long?> OnlyQueue = Inputs.Number("queue", "only this queue; with --broker and --offset exactly one message");
    private static readonly Input<long?> AtOffset = Inputs.Number("offset", "from this position in the queue on", 0, long.MaxValue);
    private static readonly Input<long?> Max = Inputs.Number("max", $"at most this many messages ({UsuallyFound})", 1, MostFound);
    private static readonly Input<string> Id = Inputs.Target("id", "the message's id");
    private static readonly Input<string> OfTopic = Inputs.Text(
        "topic", "the message's topic; required for an id from the producer", InputSubject.Topic);
    private static readonly Input<string> IdOrKey = Inputs.Target("id", "the id that the producer created, or a key");
    private static readonly Input<string> TraceTopic = Inputs.Text("trace-topic", "where clients record traces (RMQ_SYS_TRACE_TOPIC)", InputSubject.Topic);

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "tail", "Follows a topic until Ctrl+C, without a consumer group.", TailAsync) { Inputs = [Topic, Since, OnlyTag], IsEndless = true },
        new(Noun, "find", "Finds a topic's messages by key, time or queue, the newest first.", FindAsync)
        {
            Inputs = [Topic, Key, From, Until, OnlyTag, OnlyBroker, OnlyQueue, AtOffset, Max],
        },
        new(Noun, "show", "Shows a message with its properties, and which groups have consumed it.", ShowAsync) { Inputs = [Id, OfTopic] },
        new(Noun, "trace", "Shows who sent and consumed a message, as its clients recorded it.", TraceAsync) { Inputs = [IdOrKey, From, Until, TraceTopic] },
    ];

    private static Task<IAnswer> TailAsync(OperationCall call)
    {
        var tag = call.Get(OnlyTag);
        return Task.FromResult<IAnswer>(new AnswerStream(MessageText.Columns, RowsAsync()));

        async IAsyncEnumerable<IReadOnlyList<object?>> RowsAsync()
        {
            await foreach (var record in new MessageTail(call, call.Need(Topic)).ReadAsync(call.Get(Since), call.Token))
            {
                if (new MessageText(record) is var message && (tag is null || message.Received.Tag == tag)) yield return message.Row();
            }
        }
    }

    private static async Task<IAnswer> FindAsync(OperationCall call)
    {
        var topic = call.Need(Topic);
        await Lookup.TopicAsync(call, topic);
        var (max, tag, key) = ((int)(call.Get(Max) ?? UsuallyFound), call.Get(OnlyTag), call.Get(Key));
        var (from, to) = (call.Get(From) ?? DateTimeOffset.MinValue, call.Get(Until) ?? DateTimeOffset.MaxValue);
        TimeText.CheckRange(from, to);
        var hasReasons = topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal);
        var table = new AnswerTable("there is no such message", hasReasons ? MessageText.DeadLetterColumns : MessageText.Columns);
        await foreach (var record in (await SearchAsync(call, topic, max)))
        {
            var message = new MessageText(record);
            // A queue is read in ascending order.
            if (message.Received.StoredAt > to && call.Has(OnlyQueue)) break;
            if (message.Received.StoredAt < from || message.Received.StoredAt > to) continue;
            if ((tag is not null && message.Received.Tag != tag) || (key is not null && !message.Received.Keys.Contains(key))) continue;
            if (table.Rows.Count < max)
            {
                table.Add(hasReasons ? message.DeadLetterRow() : message.Row());
                if (message.WaitsFor == topic) call.Note($"message {message.Id} still waits for its time or its transaction");
                continue;
            }

            var isOnePosition = max == 1 && call.Has(AtOffset);
            if (!isOnePosition) call.Note($"more than {max} messages match; raise --max, or use rocketmq message export");
            break;
        }

        return table;
    }

    private static async Task<IAsyncEnumerable<MessageRecord>> SearchAsync(OperationCall call, string topic, int max)
    {
        var (from, to) = (call.Get(From), call.Get(Until));
        if (call.Has(OnlyQueue) || call.Has(OnlyBroker) || call.Has(AtOffset))
        {
            if ((int?)call.Get(OnlyQueue) is not { } queue || call.Get(OnlyBroker) is not { } name)
                throw ToolException.WrongArgument("a queue needs both --broker and --queue; rocketmq topic show lists them");
            var broker = await Lookup.BrokerAsync(call, name);
            var queues = await call.Reader.Topics.GetStatusAsync(topic, call.Token);
            var bounds = queues.FirstOrDefault(one => (one.Key.BrokerName, one.Key.QueueId) == (broker.BrokerName, queue)).Value
                ?? throw new OperationException(Refusals.NoQueue, topic, $"{queue}", broker.BrokerName);
            var at = call.Get(AtOffset) ?? (from is { } time
                ? await call.Admin.Topics.SearchOffsetAsync(broker.Address, topic, queue, time, call.Token)
                : bounds.MinOffset);
            return MessageFinder.ReadQueueAsync(call, broker.Address, (topic, queue), at, Math.Min(max + 1, 32));
        }

        if (call.Get(Key) is not { } key)
            return call.Reader.Messages.ScanAsync(new TopicScan { Topic = topic, From = from, To = to, NewestFirst = true }, call.Token);
        var index = new KeyLookup(call, key, isId: false) { Stored = (from, to), Most = Math.Max(max + 1, MessageAdmin.MostByKey) };
        var found = await index.FindAsync(topic);
        return found.Read(() => call.Note($"{IndexCut}, so messages may be missing; rocketmq message export --key finds all"))
            .ToAsyncEnumerable();
    }

    private static async Task<IAnswer> ShowAsync(OperationCall call)
    {
        var message = await MessageText.FindAsync(call, call.Need(Id), call.Get(OfTopic));
        var (record, received) = (message.Record, message.Received);
        var facts = new AnswerFacts()
            .With("topic", record.Topic)
            .With("id", message.Id)
            .With("brokerId", received.OffsetMessageId)
            .With("tag", received.Tag)
            .With("keys", received.Keys)
            .With("queue", record.QueueId)
            .With("offset", record.QueueOffset)
            .With("sentAt", received.BornAt)
            .With("sentFrom", record.BornHost.ToString())
            .With("storedAt", received.StoredAt)
            .With("storedOn", record.StoreHost.ToString())
            .With("retries", record.ReconsumeTimes)
            .With("body", message.Text)
            .With("bodyEncoding", message.IsText ? "utf-8" : "base64")
            .With("properties", received.Properties);
        if (message.DeadLetterGroup is not null)
            facts = facts.With("originalTopic", message.OriginalTopic).With("reason", received.DeadLetterReason);
        if (message.WaitsFor is not null)
        {
            var place = await MessagePlaces.ReadAsync(call, message);
            if (place.IsWaiting) facts = facts.With("waitsFor", message.OriginalTopic);
            if (place.DueAt is { } due) facts = facts.With("dueAt", due);
            return facts.With("groups", new AnswerTable(PlaceText(place), "group", "state"));
        }

        var groups = new AnswerTable("no group has consumed its topic", "group", "state");
        foreach (var (group, state) in await call.Reader.Messages.TrackAsync(record, call.Token))
            groups.Add(group, StateText(state));
        return facts.With("groups", groups);
    }

    private static string PlaceText(MessagePlace place) => place switch
    {
        { Kind: PlaceKind.Delayed } => "none has it before its time",
        { Kind: PlaceKind.GivenUp } => "none has it: the broker has given up asking about its transaction",
        { Kind: PlaceKind.Recalled } => "none gets it: its producer has recalled it",
        { Kind: PlaceKind.RolledBack } => "none gets it: its transaction was rolled back",
        { Copy: { } copy } => $"its wait is over; they get its copy {MessageId.Create(copy.StoreHost, copy.PhysicalOffset)}",
        _ => "none has it before its transaction commits",
    };

    public static string StateText(TrackState state) => state switch
    {
        TrackState.Consumed => "consumed",
        TrackState.FilteredOut => "excluded by its filter",
        TrackState.NotConsumed => "not consumed",
        TrackState.NotOnline => "not consumed, no client is connected",
        TrackState.Broadcast => "unknown: each client receives all messages",
        TrackState.DeadLetter => "given up: it is a dead letter",
        TrackState.Retried => "failed and was retried; rocketmq message trace shows the result",
        _ => "unknown: it pulls or pops messages",
    };

    private static async Task<IAnswer> TraceAsync(OperationCall call)
    {
        var id = call.Need(IdOrKey);
        var topic = call.Get(TraceTopic) ?? Protocol.Messages.TopicNames.TraceTopic;
        var found = await call.Reader.Traces.SearchAsync(id, call.Get(From), call.Get(Until), topic, call.Token);
        var traces = found.Read(() => call.Note($"{IndexCut}, so events may be missing; choose a shorter time with --from and --to"));
        if (traces.Count == 0)
            throw ToolException.NotFound($"no trace of {id} is recorded; producers and consumers must record traces, and some seconds pass until they send them");
        var table = new AnswerTable("no trace", "time", "event", "group", "client", "milliseconds", "result", "id");
        foreach (var trace in traces)
        {
            foreach (var send in trace.Sends)
            {
                table.Add(TimeOf(send.Time), "sent", send.Group, send.ClientHost, send.Took.TotalMilliseconds,
                    send.IsSuccess ? "stored" : "failed", trace.MessageId);
            }
            foreach (var end in trace.TransactionEnds)
            {
                table.Add(TimeOf(end.Time), "transaction ended", end.Group, end.ClientHost, end.Took.TotalMilliseconds, end.State?.ToString(),
                    trace.MessageId);
            }
            foreach (var delivery in trace.Deliveries)
            {
                table.Add(TimeOf(delivery.Start), delivery.Retries == 0 ? "delivered" : $"delivered, retry {delivery.Retries}", delivery.Group,
                    delivery.ClientHost, delivery.Took?.TotalMilliseconds,
                    delivery.Took is null ? "no end recorded" : delivery.Outcome.ToString(), trace.MessageId);
            }
        }

        return table;
    }

    private static DateTimeOffset? TimeOf(long? milliseconds) =>
        milliseconds is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null;
}

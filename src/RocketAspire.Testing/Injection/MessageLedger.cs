using System.Diagnostics;
using System.Security.Cryptography;
using RocketAspire.Client;
using RocketAspire.Clusters.Waits;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Testing.Injection;

/// <summary>
/// Knows the messages of a server and records what happens to them. Copies have the same id or the same name. Where the run doesn't know a
/// message's cause, equal body, tag and keys make one message.
/// </summary>
/// <remarks>Such messages, as those of background work, are numbered by topic and tag as they arrive.</remarks>
internal sealed class MessageLedger(string? ns)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, TrackedMessage> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Topic, string Id), TrackedMessage> _byId = [];
    private readonly Dictionary<(string Topic, string Content), TrackedMessage> _byContent = [];
    private readonly Dictionary<string, string> _reserved = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (TrackedMessage, MessageRecord)> _transactions = new(StringComparer.Ordinal);
    private readonly MessageCause _unknown = new("~");
    private readonly long _started = Stopwatch.GetTimestamp();
    private long _changedAt = Stopwatch.GetTimestamp();

    /// <summary>The timestamp at which anything was last sent, delivered or handled.</summary>
    public long ChangedAt => Volatile.Read(ref _changedAt);

    public static bool IsOfApplication(string topic) =>
        !TopicNames.IsSystem(topic) && !PopTopics.IsRetry(topic) && !topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal);

    public List<TrackedMessage> All()
    {
        lock (_gate) return [.. _byName.Values];
    }

    /// <summary>Adds a call of the test, or the background work of a service.</summary>
    public TrackedMessage AddCall(string name, string type, string line)
    {
        lock (_gate) return _byName[name] = new(name, "", type, line);
    }

    /// <summary>Keeps the name of a message that an outbox will send.</summary>
    public void Reserve(string id, string name)
    {
        lock (_gate) _reserved[id] = name;
    }

    /// <summary>Tracks a message before its client sends it.</summary>
    /// <param name="topic">With its namespace.</param>
    /// <param name="name">Null: its cause is unknown, unless its name was reserved.</param>
    public TrackedMessage Announce(string topic, string id, RocketMQMessage message, string? name)
    {
        var content = ContentOf(message.Body.Span, message.Tag, message.Keys.Count == 0 ? null : string.Join(' ', message.Keys));
        lock (_gate)
        {
            return _byId[(topic, id)] = Find(
                topic, id, content, _reserved.GetValueOrDefault(id) ?? name, message.Tag,
                () => MessageLine.Of(message.Body.Span, message.Tag, message.Keys));
        }
    }

    /// <summary>Null for the topics of retries, dead letters and RocketMQ itself.</summary>
    /// <param name="topic">The topic that the message was sent to.</param>
    public TrackedMessage? Track(string topic, MessageRecord record)
    {
        if (!IsOfApplication(topic)) return null;
        var (id, content) = (Get(record, MessageProperties.UniqKey) ?? "", ContentOf(record));
        lock (_gate)
        {
            var message = Find(
                topic, id, content, null, Get(record, MessageProperties.Tags),
                () => MessageLine.Of(new RocketMQReceivedMessage(record, "", ns)));
            message.IsSent = true;
            message.Properties ??= MessageProperties.Parse(record.Properties.Span);
            if (Get(record, MessageProperties.TransactionPrepared) != "true") return message;
            message.IsInTransaction = true;
            _transactions.TryAdd(id, (message, record));
            return message;
        }
    }

    /// <summary>Finds the message of which this is a dead letter.</summary>
    public TrackedMessage? Identify(MessageRecord letter)
    {
        var (id, content) = (Get(letter, MessageProperties.UniqKey), ContentOf(letter));
        lock (_gate)
        {
            return _byId.FirstOrDefault(pair => pair.Key.Id == id).Value
                ?? _byContent.FirstOrDefault(pair => pair.Key.Content == content).Value;
        }
    }

    /// <summary>Finds a message that was sent in a transaction.</summary>
    public (TrackedMessage Message, MessageRecord Record)? Find(string id)
    {
        lock (_gate) return _transactions.TryGetValue(id, out var found) ? found : null;
    }

    public void Note(TrackedMessage message, string what)
    {
        message.History.Enqueue(FormattableString.Invariant($"{Stopwatch.GetElapsedTime(_started).TotalMilliseconds,5:0} ms  {what}"));
        Touch();
    }

    public void Touch() => Volatile.Write(ref _changedAt, Stopwatch.GetTimestamp());

    private static string? Get(MessageRecord record, string name) => MessageProperties.Get(record.Properties.Span, name);

    private static string ContentOf(MessageRecord record) =>
        ContentOf(record.Body.Span, Get(record, MessageProperties.Tags), Get(record, MessageProperties.Keys));

    private static string ContentOf(ReadOnlySpan<byte> body, string? tag, string? keys) =>
        $"{Convert.ToHexString(SHA256.HashData(body))}\n{tag}\n{keys}";

    private TrackedMessage Find(string topic, string id, string content, string? name, string? tag, Func<string> describe)
    {
        var message = _byId.GetValueOrDefault((topic, id))
            ?? (name is null ? _byContent.GetValueOrDefault((topic, content)) : _byName.GetValueOrDefault(name));
        if (message is null)
        {
            var type = TrackedMessage.TypeOf(topic, tag);
            name ??= _unknown.NextName(type);
            _byName[name] = message = new(name, topic, type, describe());
        }

        _byContent.TryAdd((topic, content), message);
        return message;
    }
}

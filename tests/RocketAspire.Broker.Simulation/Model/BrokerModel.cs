using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Simulation.Model;

/// <summary>Says what each group must and may receive, from the answers that clients got and the faults that happened.</summary>
/// <remarks>
/// Each group must receive each acknowledged message, unless retention, expiry, a reset or damage has taken it, and the log must name a
/// damaged body. A message may come again only after its invisible time, a reset, or a fault that can lose this progress. A queue assigns
/// each offset once.
/// </remarks>
/// <param name="now">Unix milliseconds of the brokers' clock.</param>
internal sealed class BrokerModel(Func<long> now, Func<SentMessage, bool> isDeleted)
{
    public const string NoteProperty = "note";

    // Timers fire in whole seconds.
    private const int TimerPrecisionMs = 1000;

    private readonly List<SentMessage> _messages = [];
    private readonly Dictionary<(string Topic, int QueueId), SentMessage> _lastOfQueue = [];

    // Acknowledged messages that the log may have lost with its end.
    private readonly HashSet<SentMessage> _doubted = [];
    private string? _deleting;

    public Subscription[] Subscriptions { get; } = Names.Subscriptions();

    public IReadOnlyList<SentMessage> Messages => _messages;

    public int NextId => _messages.Count;

    public long Deliveries { get; private set; }

    /// <summary>How often the log may have lost its end, so that other messages have those places.</summary>
    public int Cuts { get; private set; }

    public void Sending(SentMessage message)
    {
        _messages.Add(message);
        if (message.Topic == _deleting) MakeOptional(message);
    }

    public void Acknowledged(SentMessage message, long queueOffset, long position)
    {
        (message.IsAcknowledged, message.QueueOffset, message.Position) = (true, queueOffset, position);
        if (message.Kind != SendKind.Plain || message.IsOptional) return;
        if (_lastOfQueue.GetValueOrDefault((message.Topic, message.QueueId)) is { } last && last.QueueOffset >= queueOffset)
            throw new ViolationException(Rule.OffsetsRise, $"{message} got offset {queueOffset}, after {last} had {last.QueueOffset}");
        _lastOfQueue[(message.Topic, message.QueueId)] = message;
    }

    /// <summary>Judges a message that a consumer got.</summary>
    /// <param name="invisibleUntil">Unix milliseconds until which the answer promises it to this consumer alone.</param>
    /// <returns>Null for a damaged message that can't be told any more.</returns>
    public SentMessage? Delivered(Subscription reader, MessageRecord record, long invisibleUntil)
    {
        Deliveries++;
        var message = Identify(reader, record);
        if (message is null) return null;
        var progress = reader[message];
        if (progress is { WasDelivered: true, MayRepeat: false } && reader is { MayRepeatAll: false, HasRenewedLost: false }
            && (progress.IsDone || now() < progress.InvisibleUntil))
        {
            var when = progress.IsDone ? "after it was done" : $"{progress.InvisibleUntil - now()} ms before its invisible time ends";
            throw new ViolationException(Rule.NothingTwice, $"{reader} got {message} again, {when}");
        }

        if (reader.Reading != Reading.Pop) CheckOrder(reader, message);
        progress.WasRepeated |= progress.WasDelivered;
        (progress.WasDelivered, progress.IsRewound, progress.InvisibleUntil) = (true, false, invisibleUntil);
        return message;
    }

    /// <summary>The messages that the group must still receive and acknowledge.</summary>
    public IEnumerable<SentMessage> Owed(Subscription reader) => Of(reader).Where(message => IsPromised(message) && reader[message].IsOwed);

    /// <summary>The messages that the group would be owed if damage hadn't hit their bodies.</summary>
    public IEnumerable<SentMessage> LostToDamage(Subscription reader) => Of(reader).Where(message =>
        message is { IsAcknowledged: true, Ban: null, IsOptional: false, Damage.IsEvident: true }
        && reader[message] is { WasDelivered: false, IsDone: false } && !isDeleted(message));

    public IEnumerable<SentMessage> Of(Subscription reader) => _messages.Where(message => message.Topic == reader.Topic);

    /// <summary>The topic's messages may be gone, also those that are sent until <see cref="Deleted"/>.</summary>
    public void Deleting(string topic)
    {
        _deleting = topic;
        foreach (var message in _messages.Where(message => message.Topic == topic)) MakeOptional(message);
        for (var queueId = 0; queueId < Names.Queues; queueId++) _lastOfQueue.Remove((topic, queueId));
    }

    /// <summary>The deletion has ended, and these messages must be gone.</summary>
    public void Deleted(IEnumerable<SentMessage> gone)
    {
        _deleting = null;
        foreach (var message in gone) message.Ban = "its topic was deleted";
    }

    /// <summary>Call before the clock goes back: what has become due stays due.</summary>
    public void ClockGoesBack()
    {
        foreach (var message in _messages)
        {
            // As Apache's broker does, the broker delivers a delayed message at once when it was stored in the future.
            if (message.HasLevel || message.DueAt - TimerPrecisionMs <= now()) message.DueAt = 0;
            foreach (var progress in Subscriptions.Select(reader => reader[message]))
                progress.MayRepeat |= progress is { WasDelivered: true, IsDone: false } && progress.InvisibleUntil <= now();
        }
    }

    /// <summary>A node has ended without notice, or another one leads: the broker may have forgotten recent progress.</summary>
    /// <param name="keepsLog">Whether all that the broker has written to its log is still there, as acknowledgements of pops are.</param>
    public void ProgressForgotten(bool keepsLog)
    {
        foreach (var reader in Subscriptions)
        {
            foreach (var message in Of(reader))
            {
                var progress = reader[message];
                progress.IsRewound = false;
                var isInLog = keepsLog && reader.Reading == Reading.Pop && progress is { IsDone: true, WasRepeated: false };
                progress.MayRepeat |= message.Kind != SendKind.Plain || reader.HasLostAnswer || (progress.WasDelivered && !isInLog);
            }
        }
    }

    /// <summary>The record that rolled back, recalled or deleted a message may be lost.</summary>
    public void BansForgotten()
    {
        foreach (var message in _messages.Where(static message => message.Ban is not null))
            (message.Ban, message.IsOptional) = (null, true);
    }

    /// <summary>The log may have lost its end. That excuses no message before <see cref="LogReopened"/> misses it.</summary>
    /// <param name="keepsAcknowledged">Whether a slave has each acknowledged message.</param>
    public void LogCut(bool keepsAcknowledged)
    {
        Cuts++;
        foreach (var message in _messages.Where(static message => message.IsOverruled)) (message.Ban, message.IsOptional) = (null, true);
        if (!keepsAcknowledged) _doubted.UnionWith(_messages.Where(static message => message.IsAcknowledged));
    }

    /// <summary>The master takes writes, so its log has all that it will get back. Returns the messages that it has lost.</summary>
    public List<SentMessage> LogReopened(Func<SentMessage, bool> isInLog)
    {
        List<SentMessage> lost = [.. _doubted.Where(message => !isInLog(message))];
        _doubted.Clear();
        foreach (var message in lost)
        {
            MakeOptional(message);
            var queue = (message.Topic, message.QueueId);
            if (_lastOfQueue.GetValueOrDefault(queue) == message) _lastOfQueue.Remove(queue);
        }

        return lost;
    }

    private void MakeOptional(SentMessage message)
    {
        message.IsOptional = true;
        foreach (var reader in Subscriptions) reader[message].MayRepeat = true;
    }

    private bool IsPromised(SentMessage message) =>
        message is { IsAcknowledged: true, Ban: null, IsOptional: false, Damage: null } && !isDeleted(message);

    private SentMessage? Identify(Subscription reader, MessageRecord record)
    {
        if (SentMessage.IdOf(record.Body.Span) is not { } id || id >= _messages.Count)
            throw new ViolationException(Rule.NothingWrong, $"{reader} got an unknown message from {record.PhysicalOffset}");
        var message = _messages[id];
        // No checksum covers its topic and properties.
        if (message.Damage is not null) return message.Topic == reader.Topic ? Excused(reader, message) : null;
        var wrong = message.Topic != reader.Topic ? $"it was sent to {message.Topic}"
            : message.Ban is { } ban ? ban
            : now() < message.DueAt - TimerPrecisionMs ? $"it is due in {message.DueAt - now()} ms"
            : !record.Body.Span.SequenceEqual(message.Body()) ? "its body has changed"
            : (MessageProperties.Get(record.Properties.Span, NoteProperty) ?? "") != message.Note ? "its properties have changed"
            : reader.Reading == Reading.Pull && message is { Kind: SendKind.Plain, IsAcknowledged: true, IsOptional: false }
                && record.QueueOffset != message.QueueOffset ? $"it has offset {record.QueueOffset} instead of {message.QueueOffset}"
            : null;
        return wrong is null ? message : throw new ViolationException(Rule.NothingWrong, $"{reader} got {message}, but {wrong}");
    }

    private static SentMessage Excused(Subscription reader, SentMessage message)
    {
        reader[message].MayRepeat = true;
        return message;
    }

    private void CheckOrder(Subscription reader, SentMessage message)
    {
        if (message is not { Kind: SendKind.Plain, IsAcknowledged: true, IsOptional: false, Damage: null }) return;
        var skipped = Owed(reader).FirstOrDefault(earlier =>
            earlier.Id < message.Id && earlier.Kind == SendKind.Plain && !reader[earlier].WasDelivered && !reader[earlier].IsDone
            && (reader.Reading == Reading.Lite ? earlier.LiteTopic == message.LiteTopic : earlier.QueueId == message.QueueId));
        if (skipped is not null) throw new ViolationException(Rule.NothingLost, $"{reader} got {message}, and not {skipped} before it");
    }
}

using RocketAspire.Client;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>
/// Tells where the messages of one broker are now. Brokers never change a record: they move a message by storing a copy with the same id,
/// and their index still finds the old record, as it finds those of deleted topics.
/// </summary>
internal sealed class MessagePlaces(OperationContext call, string address)
{
    /// <summary>The internal topics in which messages wait. Brokers index a waiting message only under these names.</summary>
    public static readonly IReadOnlyList<string> WaitingTopics =
        [TopicNames.Schedule, TopicNames.Timer, TopicNames.TransHalf, TopicNames.TransCheckMaxTime];

    private readonly BrokerReader _broker = new(call, address);
    private Task<Predicate<IReadOnlyList<MessageRecord>>>? _openTest;
    private bool _wasRefused;

    /// <summary>Asks the broker that now serves the message's group.</summary>
    public static async Task<MessagePlace> ReadAsync(OperationContext call, StoredMessage message)
    {
        var holder = await call.Reader.Messages.HolderOfAsync(message.Record, call.Token).ConfigureAwait(false);
        return await new MessagePlaces(call, holder.Address).OfAsync(message).ConfigureAwait(false);
    }

    public async Task<MessagePlace> OfAsync(StoredMessage message)
    {
        if (message.WaitsFor is null)
        {
            var isDeleted = await IsDeletedAsync(message.Record).ConfigureAwait(false);
            return new(isDeleted ? PlaceKind.Deleted : PlaceKind.InTopic);
        }

        if (await DeliveredAsync(message).ConfigureAwait(false) is { } delivered) return delivered;
        var isOfTransaction = message.Record.Topic is TopicNames.TransHalf or TopicNames.TransCheckMaxTime;
        return await (isOfTransaction ? OfHalfAsync(message) : OfDelayedAsync(message)).ConfigureAwait(false);
    }

    /// <summary>Whether the record's queue was emptied after it. False also when the broker doesn't tell.</summary>
    public async Task<bool> IsDeletedAsync(MessageRecord record)
    {
        var pulled = await new MessagePuller(call.Connection, GroupNames.Tools)
            .PullAsync(address, record.Topic, record.QueueId, record.QueueOffset, 1, cancellationToken: call.Token)
            .AsTask().UnlessRefusedAsync().ConfigureAwait(false);
        // The account may not read the topic, or the topic has lost this queue.
        if (pulled is null) return false;
        if (pulled.Messages is not [var current, ..]) return pulled.MaxOffset <= record.QueueOffset;
        return current.QueueOffset == record.QueueOffset && current.PhysicalOffset > record.PhysicalOffset;
    }

    private async Task<MessagePlace?> DeliveredAsync(StoredMessage message)
    {
        var copies = await CopiesAsync(message.WaitsFor!, message).ConfigureAwait(false);
        var next = copies.Where(copy => copy.PhysicalOffset > message.Record.PhysicalOffset).MinBy(static copy => copy.PhysicalOffset);
        return next is null ? null : new(PlaceKind.Delivered, Copy: next);
    }

    private async Task<MessagePlace> OfDelayedAsync(StoredMessage message)
    {
        if (message.Record.Topic == TopicNames.Schedule)
        {
            var delay = await DelayOfQueueAsync(message.Record.QueueId).ConfigureAwait(false);
            return new(PlaceKind.Delayed, message.Received.StoredAt + delay);
        }

        // A recall is a record in the timer's topic with the id of its message.
        var timers = await CopiesAsync(TopicNames.Timer, message).ConfigureAwait(false);
        if (timers.Exists(static one => MessageProperties.Get(one.Properties.Span, MessageProperties.TimerDeleteUniqKey) is not null))
            return new(PlaceKind.Recalled);
        var dueMs = WaitingQueues.TimerDueOf(message.Received);
        return new(PlaceKind.Delayed, dueMs is { } due ? DateTimeOffset.FromUnixTimeMilliseconds(due) : null);
    }

    private async Task<MessagePlace> OfHalfAsync(StoredMessage message)
    {
        var halves = await CopiesAsync(TopicNames.TransHalf, message).ConfigureAwait(false);
        var givenUp = await CopiesAsync(TopicNames.TransCheckMaxTime, message).ConfigureAwait(false);
        var newest = halves.Concat(givenUp).Append(message.Record).MaxBy(static copy => copy.PhysicalOffset)!;
        if (newest.Topic == TopicNames.TransCheckMaxTime) return new(PlaceKind.GivenUp);
        if (halves.Count == 0) return new(PlaceKind.Unknown);
        var isOpen = await (_openTest ??= WaitingQueues.OpenTestAsync(_broker)).UnlessRefusedAsync().ConfigureAwait(false);
        // The account may not read internal topics.
        if (isOpen is null) return new(PlaceKind.Unknown);
        if (isOpen(halves)) return new(PlaceKind.Undecided);

        // The commit may have come during these requests.
        return await DeliveredAsync(message).ConfigureAwait(false) ?? new(_wasRefused ? PlaceKind.Unknown : PlaceKind.RolledBack);
    }

    private async Task<TimeSpan?> DelayOfQueueAsync(int queueId)
    {
        var setup = await _broker.Setup.UnlessRefusedAsync().ConfigureAwait(false);
        if (setup is null) return null;
        return WaitingQueues.Levels(setup.Settings.GetValueOrDefault("messageDelayLevel")).ElementAtOrDefault(queueId);
    }

    private async Task<List<MessageRecord>> CopiesAsync(string topic, StoredMessage message)
    {
        var copies = await call.Admin.Messages.FindAtAsync(address, topic, message.Id, call.Token)
            .UnlessRefusedAsync().ConfigureAwait(false);
        if (copies is null) _wasRefused = true;
        return copies ?? [];
    }
}

using Aspire.Hosting.ApplicationModel;
using RocketAspire.Operations;

namespace RocketAspire.Hosting.Survival;

/// <summary>Follows one service's send to a topic, from the hold of its answer to its repetition after the crash.</summary>
internal sealed class UnansweredSend(SurvivalStage stage, IResource service, string topic)
{
    private TopicEnds _mark = new();
    private List<StoredMessage> _unanswered = [];
    private int _earlierOrders;

    public string Topic => topic;

    public bool IsStored { get; private set; }

    /// <summary>Whether the send is known to be of this service.</summary>
    public bool IsCertain => stage.Roles.IsSureSender(service, topic);

    /// <summary>Our brokers name the held sends, so the mark must miss none. On the others, each send behind the mark counts.</summary>
    public async Task HoldAsync(CancellationToken token)
    {
        _earlierOrders = stage.Ledger.Orders.Count;
        if (stage.Answers.HasFault) _mark = await stage.Traffic.ReadEndsAsync([topic], token).ConfigureAwait(false);
        await stage.Answers.HoldAsync(topic).ConfigureAwait(false);
        if (!stage.Answers.HasFault) _mark = await stage.Traffic.ReadEndsAsync([topic], token).ConfigureAwait(false);
    }

    /// <summary>Sets <see cref="IsStored"/> when a broker has a send of the service.</summary>
    public async Task ReadAsync(CancellationToken token)
    {
        // This also knows of a delayed or transactional message, which is in no topic yet.
        var needsNoMessage = stage.Roles.IsOnlySender(service, topic) && stage.Answers.HasFault;
        if (needsNoMessage) IsStored = (await stage.Answers.ReadUnansweredAsync().ConfigureAwait(false)).Count > 0;
        else IsStored = (await ReadUnansweredAsync(token).ConfigureAwait(false)).Count > 0;
    }

    /// <summary>Notes the sends that the service has died with. Call it before the brokers answer again.</summary>
    public async Task CloseAsync(CancellationToken token)
    {
        var end = await stage.Traffic.ReadEndsAsync([topic], token).ConfigureAwait(false);
        if (IsCertain) _unanswered = await ReadUnansweredAsync(token).ConfigureAwait(false);
        _mark = end;
    }

    /// <summary>
    /// A service that has accepted an order can't know that the message is stored, so it sends it again. A relay may first wait for its
    /// lease, and the second effect would then come after the round.
    /// </summary>
    /// <returns>Null when each such message has come again.</returns>
    public async Task<string?> WhyNotRepeatedAsync(CancellationToken token)
    {
        if (_unanswered.Count == 0) return null;
        var messages = await ReadBehindMarkAsync(token).ConfigureAwait(false);
        var later = messages.FindAll(MayBeRepetition);
        var isSettled = _unanswered.TrueForAll(message => IsSettled(message, later));
        return isSettled ? null : $"{service.Name} hasn't repeated its unanswered send to topic {topic}";
    }

    /// <summary>A restarted process may still be unknown, and services that share an outbox table send each other's messages.</summary>
    private bool MayBeRepetition(StoredMessage message) =>
        (stage.Origins.OfMessage(message) ?? service) == service || _unanswered.Exists(one => one.Id == message.Id);

    /// <summary>A service owes nothing for an order that it hasn't accepted.</summary>
    private bool IsSettled(StoredMessage message, List<StoredMessage> later)
    {
        var text = OrderMark.TextOf(message);
        if (stage.Ledger.Orders.Find(one => one.Mark.IsIn(text)) is { } order)
        {
            // Another tag is another step of the order.
            var ofSameStep = later.Where(one => one.Received.Tag == message.Received.Tag);
            return !order.IsAccepted || ofSameStep.Any(one => order.Mark.IsIn(OrderMark.TextOf(one)));
        }

        var refused = stage.Ledger.Orders.Skip(_earlierOrders)
            .Where(static one => one is { Moment: OrderMoment.AroundCrash, IsAccepted: false });
        var mayBeRefused = topic == stage.Traffic.Topics[0] && refused.Any();
        return mayBeRefused || later.Exists(one => one.Id == message.Id || one.Body.Span.SequenceEqual(message.Body.Span));
    }

    private async Task<List<StoredMessage>> ReadUnansweredAsync(CancellationToken token)
    {
        var messages = await ReadBehindMarkAsync(token).ConfigureAwait(false);
        var own = messages.FindAll(message => stage.Roles.MayHaveSent(service, topic, message));
        if (!stage.Answers.HasFault) return own;
        var held = await stage.Answers.ReadUnansweredAsync().ConfigureAwait(false);
        return own.FindAll(message => held.Contains(message.Received.OffsetMessageId));
    }

    private Task<List<StoredMessage>> ReadBehindMarkAsync(CancellationToken token) =>
        stage.Traffic.ReadMessagesAsync(topic, _mark, static message => message, token);
}

namespace RocketAspire.Client.Consuming;

/// <summary>Knows how often a message may come again. Brokers check this only when a message enters the group's retry topic.</summary>
/// <remarks>
/// When <c>MaxReconsumeTimes</c> isn't set and the client can't read the group's limit, as behind a proxy, the dead letter appears only
/// after the last delay. The warning about a group without retry queues needs RocketMQ 5, a direct connection, and the permission to read
/// the group.
/// </remarks>
/// <param name="configured">Null: the group's setting at the message's broker.</param>
internal sealed class RetryLimit(RocketMQClient client, string group, int? configured)
{
    public const int Default = 16;

    private readonly GroupSettings _groups = new(client, group);

    /// <summary>Null while the broker doesn't answer: the message then gets another attempt.</summary>
    public async ValueTask<int?> OfAsync(MessageQueue queue) =>
        configured ?? (await _groups.OfAsync(queue).ConfigureAwait(false))?.RetryMaxTimes;

    /// <summary>Null unless the consumer's options or the broker name the limit.</summary>
    public async ValueTask<int?> KnownAsync(MessageQueue queue)
    {
        if (configured is not null) return configured;
        var settings = await _groups.OfAsync(queue).ConfigureAwait(false);
        return ReferenceEquals(settings, GroupSettings.Hidden) ? null : settings?.RetryMaxTimes;
    }

    /// <summary>
    /// The limit of a member that consumes in order. Null: it has none, or doesn't know it. For a broadcast, the default replaces a
    /// limit that the broker hides.
    /// </summary>
    public ValueTask<int?> InOrderAsync(MessageQueue queue, GroupOrder order, MessageModel model)
    {
        if (!order.IsDeclared) return new(configured);
        return model == MessageModel.Broadcasting ? OfAsync(queue) : KnownAsync(queue);
    }

    /// <summary>The broker doesn't tell this client the group's limit, so <see cref="OfAsync"/> returns the default.</summary>
    public async ValueTask<bool> IsHiddenAsync(MessageQueue queue) =>
        configured is null && ReferenceEquals(await _groups.OfAsync(queue).ConfigureAwait(false), GroupSettings.Hidden);

    /// <summary>The group has no retry queues, so the broker answers a dead letter with success and stores nothing.</summary>
    /// <returns>Null while the broker doesn't answer.</returns>
    public async ValueTask<bool?> DiscardsAsync(MessageQueue queue) =>
        await _groups.OfAsync(queue).ConfigureAwait(false) is { } known ? known.RetryQueueNums <= 0 : null;
}

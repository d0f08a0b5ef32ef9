using RocketAspire.Store.Log;

namespace RocketAspire.Store;

/// <remarks><see cref="MessageStore.AppendCombined"/> combines several of these into one write.</remarks>
internal class PendingAppend
{
    private readonly MessageRecord[] _messages;

    public PendingAppend(MessageRecord message) => _messages = [message];

    /// <exception cref="ArgumentException">The batch is empty, or not of one topic, queue and sysFlag.</exception>
    public PendingAppend(IReadOnlyList<MessageRecord> batch) => _messages = AppendRules.OneQueue(batch);

    /// <summary>All of the messages are in the log, or none is.</summary>
    public AppendResult Result { get; internal set; } = AppendResult.Failed(AppendStatus.WriteFailed);

    public int Count => _messages.Length;

    internal ReadOnlySpan<MessageRecord> Messages => _messages;

    /// <summary>The others are of the same topic and queue.</summary>
    public MessageRecord First => _messages[0];

    /// <inheritdoc cref="MessageStore.AppendAccepted"/>
    internal bool IsAccepted { get; init; }

    internal int Size { get; set; }
}

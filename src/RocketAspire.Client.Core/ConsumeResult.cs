using RocketAspire.Client.Consuming;
using RocketAspire.Client.Messages;

namespace RocketAspire.Client;

/// <summary>
/// The result of a message handler, which decides whether the message is finished, retried or moved to the dead letter topic. An exception
/// from the handler counts as <see cref="RetryLater"/>, or as <see cref="Suspend"/> in an orderly consumer. A broadcasting consumer
/// retries the message itself, ignores delay levels, and drops what would become a dead letter.
/// </summary>
public readonly record struct ConsumeResult
{
    private ConsumeResult(ConsumeAction action, int delayLevel = 0, TimeSpan? suspendFor = null)
    {
        Action = action;
        DelayLevel = delayLevel;
        SuspendFor = suspendFor;
    }

    /// <summary>Reports that the message was handled, so the group moves on. This is the default value of the struct.</summary>
    public static ConsumeResult Success => default;

    /// <summary>
    /// Asks the broker to deliver the message again later. The delay grows with each retry, from 10 seconds to 2 hours. After the last
    /// retry, the message moves to the dead letter topic. An orderly consumer treats this result as <see cref="Suspend"/>.
    /// </summary>
    public static ConsumeResult RetryLater => new(ConsumeAction.RetryLater);

    /// <summary>
    /// Pauses the message's queue in an orderly consumer, for 1 to 30 seconds by default, and then delivers the same message again.
    /// Other consumers treat this result as <see cref="RetryLater"/>.
    /// </summary>
    public static ConsumeResult Suspend => new(ConsumeAction.Suspend);

    /// <summary>
    /// Moves the message to the group's dead letter topic (<c>%DLQ%group</c>) without further retries. A broadcasting consumer drops the
    /// message instead, and so does the broker if the group has no retry queues.
    /// </summary>
    public static ConsumeResult DeadLetter => new(ConsumeAction.DeadLetter);

    /// <summary>
    /// For a consumer that is about to stop: the message stays in its queue for the next consumer, and this one delivers no more messages.
    /// </summary>
    internal static ConsumeResult Unfinished => new(ConsumeAction.Suspend) { IsUnfinished = true };

    /// <summary>What the consumer does with the message.</summary>
    public ConsumeAction Action { get; }

    internal bool IsUnfinished { get; private init; }

    /// <summary>
    /// The delay level that was passed to <see cref="RetryAtLevel"/>. Otherwise it is 0, and the broker derives the level from the number
    /// of retries.
    /// </summary>
    public int DelayLevel { get; }

    /// <summary>The delay that was passed to <see cref="RetryAfter(TimeSpan)"/>, or null for other results.</summary>
    public TimeSpan? RetryDelay { get; private init; }

    /// <summary>
    /// The pause that <see cref="SuspendAfter"/> set. If it is null, the consumer uses <see cref="RocketMQConsumerOptions.SuspendTime"/>.
    /// </summary>
    public TimeSpan? SuspendFor { get; }

    /// <summary>The reason that was passed to <see cref="DeadLetterBecause"/>, or null if there is none.</summary>
    public string? DeadLetterReason { get; private init; }

    /// <summary>Every message of the call is consumed. Otherwise <see cref="For"/> says what happens to each.</summary>
    internal bool IsSuccessForAll => Action == ConsumeAction.Success && Unreadable is null;

    /// <summary>The messages of a batch that the handler didn't get, with the reasons; null: none.</summary>
    internal IReadOnlyDictionary<RocketMQReceivedMessage, string>? Unreadable { get; init; }

    /// <summary>
    /// Moves the message to the dead letter topic with a reason, which readers find in
    /// <see cref="RocketMQReceivedMessage.DeadLetterReason"/>. If the broker refuses the message with the reason, it is moved without it.
    /// </summary>
    /// <param name="reason">The reason. It is cut to 512 characters, and line breaks and other control characters become spaces.</param>
    /// <exception cref="ArgumentNullException"><paramref name="reason"/> is null.</exception>
    public static ConsumeResult DeadLetterBecause(string reason)
    {
        ArgumentNullException.ThrowIfNull(reason);
        // A blank reason, such as an empty text of another service, must not turn the result into an exception and so into a retry.
        var text = DeadLetters.Fit(reason);
        return new(ConsumeAction.DeadLetter) { DeadLetterReason = string.IsNullOrWhiteSpace(text) ? null : text };
    }

    /// <summary>
    /// Retries the message like <see cref="RetryLater"/>, but after the given delay. RocketMQ 4 rounds the delay up to a delay level. An
    /// orderly consumer pauses the queue for this time.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The delay is negative or longer than 12 hours.</exception>
    public static ConsumeResult RetryAfter(TimeSpan delay) => delay < TimeSpan.Zero || delay > InvisibleTimes.Longest
        ? throw new ArgumentOutOfRangeException(nameof(delay), delay, "must be from 0 to 12 h")
        : new(ConsumeAction.RetryLater) { RetryDelay = delay };

    /// <summary>
    /// Retries the message like <see cref="RetryLater"/>, but after the delay of the given level. With the broker's default table, level 1
    /// is 1 second and level 18 is 2 hours. An orderly consumer ignores the level.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The level is less than 1.</exception>
    public static ConsumeResult RetryAtLevel(int delayLevel)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delayLevel, 1);
        return new(ConsumeAction.RetryLater, delayLevel);
    }

    /// <summary>
    /// Pauses the queue like <see cref="Suspend"/>, but for the given time. The time is clamped to between 10 milliseconds and 30 seconds.
    /// </summary>
    public static ConsumeResult SuspendAfter(TimeSpan time) => new(
        ConsumeAction.Suspend, suspendFor: TimeSpan.FromMilliseconds(Math.Clamp(time.TotalMilliseconds, 10, 30_000)));

    /// <summary>Like <see cref="RetryLater"/>, with the reason that the message gets when it has no retry left.</summary>
    internal static ConsumeResult RetryBecause(string reason) => RetryLater with { DeadLetterReason = DeadLetters.Fit(reason) };

    /// <summary>Returns how long the consumer itself holds the message back. The margin covers timers that end a tick early.</summary>
    internal TimeSpan PauseOr(TimeSpan usual) => RetryDelay + TimeSpan.FromMilliseconds(20) ?? usual;

    internal ConsumeResult For(RocketMQReceivedMessage message) =>
        Unreadable?.GetValueOrDefault(message) is { } reason ? DeadLetterBecause(reason) : this;

    /// <summary>Returns the reason that a message gets if this result, or the handler's exception, makes it a dead letter.</summary>
    internal string? ReasonOr(Exception? error) => DeadLetterReason ?? (error is null ? null : DeadLetters.ReasonOf(error));
}

/// <summary>What a consumer does with a message after its handler returns. See <see cref="ConsumeResult"/>.</summary>
public enum ConsumeAction
{
    /// <summary>The message is finished.</summary>
    Success,

    /// <summary>The message is delivered again later.</summary>
    RetryLater,

    /// <summary>An orderly consumer pauses the queue and then delivers the message again. Other consumers retry it later.</summary>
    Suspend,

    /// <summary>The message moves to the group's dead letter topic.</summary>
    DeadLetter,
}

using System.ComponentModel;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Messages;

namespace RocketAspire.Client;

/// <summary>
/// The result of a message handler. An exception counts as <see cref="RetryLater"/>, in an orderly consumer as <see cref="Suspend"/>.
/// </summary>
public readonly record struct ConsumeResult
{
    private ConsumeResult(ConsumeAction action, int delayLevel = 0, TimeSpan? suspendFor = null)
    {
        Action = action;
        DelayLevel = delayLevel;
        SuspendFor = suspendFor;
    }

    /// <summary>The message is consumed.</summary>
    public static ConsumeResult Success => default;

    /// <summary>
    /// The broker delivers the message again through the group's retry topic. The delay grows from 10 s to 2 h, until the retries are used
    /// up and the message moves to the dead letter topic. In an orderly consumer the same as <see cref="Suspend"/>.
    /// </summary>
    public static ConsumeResult RetryLater => new(ConsumeAction.RetryLater);

    /// <summary>
    /// Orderly only: the queue pauses (1 s by default), then the same message comes again. In other consumers the same as <see
    /// cref="RetryLater"/>.
    /// </summary>
    public static ConsumeResult Suspend => new(ConsumeAction.Suspend);

    /// <summary>The message moves to the group's dead letter topic (<c>%DLQ%group</c>) now.</summary>
    public static ConsumeResult DeadLetter => new(ConsumeAction.DeadLetter);

    /// <summary>
    /// For a consumer that is about to stop: the message stays in its queue for the next consumer, and this one delivers no more messages.
    /// </summary>
    internal static ConsumeResult Unfinished => new(ConsumeAction.Suspend) { IsUnfinished = true };

    public ConsumeAction Action { get; }

    internal bool IsUnfinished { get; private init; }

    /// <summary>0: the broker derives the level from the number of retries.</summary>
    public int DelayLevel { get; }

    /// <summary>The delay of <see cref="RetryAfter(TimeSpan)"/>; null: another result.</summary>
    public TimeSpan? RetryDelay { get; private init; }

    /// <summary>The pause; null: <see cref="RocketMQConsumerOptions.SuspendTime"/>.</summary>
    public TimeSpan? SuspendFor { get; }

    /// <summary>The reason of <see cref="DeadLetterBecause"/>; null: none.</summary>
    public string? DeadLetterReason { get; private init; }

    /// <summary>Every message of the call is consumed. Otherwise <see cref="For"/> says what happens to each.</summary>
    internal bool IsSuccessForAll => Action == ConsumeAction.Success && Unreadable is null;

    /// <summary>The messages of a batch that the handler didn't get, with the reasons; null: none.</summary>
    internal IReadOnlyDictionary<RocketMQReceivedMessage, string>? Unreadable { get; init; }

    /// <summary>
    /// Like <see cref="DeadLetter"/> with a reason, which readers get as <see cref="RocketMQReceivedMessage.DeadLetterReason"/>. When the
    /// broker refuses the message with its reason, it moves without.
    /// </summary>
    /// <param name="reason">Shortened to 512 characters; line breaks and other control characters become spaces.</param>
    public static ConsumeResult DeadLetterBecause(string reason)
    {
        ArgumentNullException.ThrowIfNull(reason);
        // A blank reason, such as an empty text of another service, must not turn the result into an exception and so into a retry.
        var text = DeadLetters.Fit(reason);
        return new(ConsumeAction.DeadLetter) { DeadLetterReason = string.IsNullOrWhiteSpace(text) ? null : text };
    }

    /// <summary>
    /// Like <see cref="RetryLater"/>, but the message comes again after this delay. RocketMQ 4 rounds it up to a delay level. In an orderly
    /// consumer the queue pauses for this time.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The delay is negative or longer than 12 h.</exception>
    public static ConsumeResult RetryAfter(TimeSpan delay) => delay < TimeSpan.Zero || delay > InvisibleTimes.Longest
        ? throw new ArgumentOutOfRangeException(nameof(delay), delay, "must be from 0 to 12 h")
        : new(ConsumeAction.RetryLater) { RetryDelay = delay };

    /// <summary>The former name of <see cref="RetryAtLevel"/>. The number is a level and no time: 30 means 2 h.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static ConsumeResult RetryAfter(int delayLevel) => RetryAtLevel(delayLevel);

    /// <summary>Like <see cref="RetryLater"/> with a delay level of the broker's table (by default, 1 is 1 s and 18 is 2 h).</summary>
    /// <exception cref="ArgumentOutOfRangeException">The level is less than 1.</exception>
    public static ConsumeResult RetryAtLevel(int delayLevel)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delayLevel, 1);
        return new(ConsumeAction.RetryLater, delayLevel);
    }

    /// <summary>Like <see cref="Suspend"/> with a pause of its own, limited to 10 ms to 30 s as in Apache's client.</summary>
    public static ConsumeResult SuspendAfter(TimeSpan time) => new(
        ConsumeAction.Suspend, suspendFor: TimeSpan.FromMilliseconds(Math.Clamp(time.TotalMilliseconds, 10, 30_000)));

    /// <summary>Like <see cref="RetryLater"/>, with the reason that the message gets when it has no retry left.</summary>
    internal static ConsumeResult RetryBecause(string reason) => RetryLater with { DeadLetterReason = DeadLetters.Fit(reason) };

    /// <summary>Returns how long the consumer itself holds the message back. The margin covers timers that end a tick early.</summary>
    internal TimeSpan PauseOr(TimeSpan usual) => RetryDelay + TimeSpan.FromMilliseconds(20) ?? usual;

    /// <summary>Returns the result for one message of the call.</summary>
    internal ConsumeResult For(RocketMQReceivedMessage message) =>
        Unreadable?.GetValueOrDefault(message) is { } reason ? DeadLetterBecause(reason) : this;

    /// <summary>Returns the reason that a message gets if this result, or the handler's exception, makes it a dead letter.</summary>
    internal string? ReasonOr(Exception? error) => DeadLetterReason ?? (error is null ? null : DeadLetters.ReasonOf(error));
}

public enum ConsumeAction
{
    Success,
    RetryLater,
    Suspend,
    DeadLetter,
}

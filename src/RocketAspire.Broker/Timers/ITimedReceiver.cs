namespace RocketAspire.Broker.Timers;

/// <summary>A part of the broker that takes the due messages of one topic, in place of that topic's queues.</summary>
internal interface ITimedReceiver
{
    string Topic { get; }

    /// <summary>False when the timer must offer the message again.</summary>
    /// <param name="waiting">The message as it is in the timer's queue.</param>
    bool TryTake(MessageRecord waiting);
}

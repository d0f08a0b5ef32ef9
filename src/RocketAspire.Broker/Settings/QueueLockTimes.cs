namespace RocketAspire.Broker.Settings;

/// <summary>Locks by which a consumer takes a queue's messages in order.</summary>
internal static class QueueLockTimes
{
    /// <summary>How long a lock holds without renewal.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(60);
}

namespace RocketAspire.Client;

/// <summary>The progress of a topic scan, counted in queue offsets. Offsets without a message count too.</summary>
/// <param name="Done">The number of offsets that have been scanned.</param>
/// <param name="Total">The number of offsets that the scan covers.</param>
public readonly record struct ScanProgress(long Done, long Total);

/// <summary>Selects the messages that <see cref="MessageAdmin.ScanAsync"/> reads.</summary>
public sealed record TopicScan
{
    /// <summary>The topic's name, including its namespace.</summary>
    public required string Topic { get; init; }

    /// <summary>The earliest store time to include. By default, the scan begins with the oldest message.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>The latest store time to include. By default, the scan ends with the last message that existed when it started.</summary>
    public DateTimeOffset? To { get; init; }

    /// <summary>
    /// Whether the scan returns the newest messages first, across all queues. The default is false: it reads one queue after another,
    /// oldest message first.
    /// </summary>
    public bool NewestFirst { get; init; }

    /// <summary>An optional callback that receives the progress after each batch. It runs in the caller's execution context.</summary>
    public Action<ScanProgress>? Progress { get; init; }
}

namespace RocketAspire.Client;

/// <summary>
/// Gives access to the consumers that the application's host runs. Inject it to pause them while their handlers can't work, for example
/// while a database is unavailable.
/// </summary>
public interface IRocketMQConsumers
{
    /// <summary>The consumers that have joined their groups, across all clusters.</summary>
    IReadOnlyList<RocketMQConsumer> Running { get; }

    /// <summary>
    /// Pauses the consumers of a group, including those that join later, until you call <see cref="Resume"/>. Running handlers finish.
    /// Receivers and other instances of the application continue.
    /// </summary>
    /// <param name="group">The consumer group. Groups with this name are paused in all clusters.</param>
    /// <exception cref="ArgumentException">The group is null or empty.</exception>
    void Pause(string group);

    /// <summary>Resumes the consumers of a group. Does nothing if the group isn't paused.</summary>
    /// <exception cref="ArgumentException">The group is null or empty.</exception>
    void Resume(string group);
}

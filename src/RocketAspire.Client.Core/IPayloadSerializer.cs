namespace RocketAspire.Client;

/// <summary>
/// Converts an application's objects to message bodies and back. Register an implementation as a service to replace JSON.
/// </summary>
public interface IPayloadSerializer
{
    /// <summary>Serializes a payload to a message body, which must have at least one byte.</summary>
    /// <typeparam name="T">The type of the sender's variable, which can be a base type of the payload.</typeparam>
    ReadOnlyMemory<byte> Serialize<T>(T payload);

    /// <summary>Deserializes a message body.</summary>
    /// <exception cref="Exception">
    /// The body isn't a valid <typeparamref name="T"/>. A consumer with a typed handler then moves the message to the dead letter topic.
    /// </exception>
    T Deserialize<T>(ReadOnlyMemory<byte> body);
}

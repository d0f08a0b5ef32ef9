namespace RocketAspire.Client;

/// <summary>Converts an application's objects to message bodies and back. Register one in the application to replace JSON.</summary>
public interface IPayloadSerializer
{
    /// <summary>Returns the body for a payload; at least one byte.</summary>
    /// <typeparam name="T">The type of the sender's variable, which can be a base type of the payload.</typeparam>
    ReadOnlyMemory<byte> Serialize<T>(T payload);

    /// <summary>Reads a body.</summary>
    /// <exception cref="Exception">The body holds no such payload. The message then goes to the dead letters of its group.</exception>
    T Deserialize<T>(ReadOnlyMemory<byte> body);
}

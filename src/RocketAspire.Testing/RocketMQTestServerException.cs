namespace RocketAspire.Testing;

/// <summary>
/// Thrown when a test server can't start or carry out a call, or when one of its checks fails. The message gives the reason.
/// </summary>
public sealed class RocketMQTestServerException(string message, Exception? inner = null) : Exception(message, inner);

namespace RocketAspire.Client;

/// <summary>
/// Runs code before and after each send of a producer, for example to add the tenant to each message. <see cref="BeforeSend"/> runs in the
/// order of <see cref="RocketMQProducerOptions.Interceptors"/>, and the other methods in reverse order. If a method throws, the producer
/// logs the exception and still sends the message.
/// </summary>
/// <remarks>Methods run during the send and must not block. Several sends call them concurrently.</remarks>
public interface ISendInterceptor
{
    /// <summary>Called once per message or batch, before the first attempt.</summary>
    /// <remarks>
    /// An outbox also calls it at <c>Publish</c>, and no other method follows that call. The properties that it sets there win over those
    /// that it sets in the relay.
    /// </remarks>
    void BeforeSend(SendContext send)
    {
    }

    /// <summary>Called when a broker has stored the message or batch, or when a one-way send has been written.</summary>
    /// <param name="send">The same context that <see cref="BeforeSend"/> received.</param>
    /// <param name="result">The result of the send, or null for a one-way send.</param>
    void AfterSend(SendContext send, SendResult? result)
    {
    }

    /// <summary>Called instead of <see cref="AfterSend"/> when the send throws.</summary>
    void SendFailed(SendContext send, Exception error)
    {
    }
}

namespace RocketAspire.Client.Telemetry;

/// <summary>
/// Observes each send and each delivery, before and after; the basis of message traces, spans and metrics. Called in the execution context
/// of the sender or handler, so that an activity started before the call becomes the handler's parent. Must neither wait nor throw.
/// </summary>
internal interface IClientObserver
{
    /// <summary>Called once per message or batch, before the first attempt. May add properties.</summary>
    void BeforeSend(SendObservation send)
    {
    }

    /// <summary>
    /// Called once per message or batch. <see cref="SendObservation.Result"/> or <see cref="SendObservation.Error"/> is set; neither for
    /// one-way sends.
    /// </summary>
    void AfterSend(SendObservation send)
    {
    }

    /// <summary>Called once per handler call.</summary>
    void BeforeDelivery(DeliveryObservation delivery)
    {
    }

    void AfterDelivery(DeliveryObservation delivery)
    {
    }

    /// <summary>Called when a reader receives fetched messages, before it gets the first of them.</summary>
    void Received(ReceiveObservation receive)
    {
    }

    /// <summary>The reader has finished the messages, or has stopped. <see cref="ReceiveObservation.Read"/> is set.</summary>
    void AfterReading(ReceiveObservation receive)
    {
    }

    void EndingTransaction(TransactionEndObservation end)
    {
    }
}

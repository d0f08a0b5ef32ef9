namespace RocketAspire.Client.Consuming;

internal interface IConsumption
{
    GroupSession Session { get; }

    /// <summary>Messages whose handlers exceeded the timeout and still run.</summary>
    IReadOnlyList<RocketMQReceivedMessage> Hung { get; }

    void Start();

    void PausesChanged();

    /// <summary>Stops fetching and waits for running handlers. Returns the messages whose handlers never ended.</summary>
    ValueTask<IReadOnlyList<RocketMQReceivedMessage>> StopAsync();

    /// <summary>Leaves the group, after <see cref="StopAsync"/>.</summary>
    ValueTask LeaveAsync();
}

using RocketAspire.Client.Consuming;
using RocketAspire.Client.Messages;
using RocketAspire.Remoting;

namespace RocketAspire.Client;

/// <summary>
/// Stands for one process of an application inside a test. Clients that are created while it is current connect through it and call their
/// handlers through it, so that the test can end them as a crash does. Outside of RocketAspire.Testing there is none.
/// </summary>
internal abstract class ClientScope
{
    private static readonly AsyncLocal<ClientScope?> Ambient = new();

    public static ClientScope? Current
    {
        get => Ambient.Value;
        set => Ambient.Value = value;
    }

    public abstract IPeerNetwork Network { get; }

    /// <summary>Called while a host starts, for each consumer that joins in the background.</summary>
    public abstract void ExpectConsumer();

    public abstract Task JoiningAsync(GroupSession session, CancellationToken cancellationToken);

    /// <summary>Calls a handler. <paramref name="group"/> includes its namespace.</summary>
    public abstract ValueTask<ConsumeResult> HandleAsync(
        string group, IReadOnlyList<RocketMQReceivedMessage> messages, Func<CancellationToken, ValueTask<ConsumeResult>> handle,
        CancellationToken cancellationToken);

    public virtual void Received(string group, IReadOnlyList<RocketMQReceivedMessage> messages)
    {
    }

    /// <summary>Sends a receiver's request for a message. <paramref name="call"/> names the method that the application called.</summary>
    public virtual Task SettleAsync(string group, RocketMQReceivedMessage message, string call, Func<Task> request) => request();

    /// <summary>Runs a producer's send with all its attempts.</summary>
    public virtual Task<SendResult> SendAsync(
        OutgoingMessage message, Func<CancellationToken, ValueTask<SendResult>> send, CancellationToken cancellationToken) =>
        send(cancellationToken).AsTask();

    public virtual void Mark(string name)
    {
    }

    /// <summary>Called when an outbox takes a message that its relay will send with this id.</summary>
    public virtual void Publishing(string id, RocketMQMessage message)
    {
    }

    /// <summary>Called when an outbox starts. The function returns null while the outbox is empty, and otherwise what it holds.</summary>
    public virtual void WatchOutbox(Func<CancellationToken, Task<string?>> describeBacklog)
    {
    }

    /// <summary>The rest of the calling async method is work of the outbox or the inbox itself, and not of the application.</summary>
    public virtual void BeginHousekeeping()
    {
    }
}

using RocketAspire.Proxy.Messages;
using RocketAspire.Proxy.Remoting;

namespace RocketAspire.Proxy.Transactions;

/// <summary>Gives gRPC clients the ids of their transactions, and finds the half message for an id.</summary>
/// <remarks>
/// <para>
/// By default an id is a <see cref="TransactionHandle"/>. With <see cref="ProxyOptions.BehaveLike"/> it is the message's id, as behind
/// Apache's proxy: the proxy then remembers the half message for 30 s after its send or a check, and for one end only.
/// </para>
/// <para>A late or second end then fails as it does in production.</para>
/// </remarks>
internal sealed class TransactionIds(ProxyOptions options)
{
    private readonly CheckedTransactions? _remembered = options.BehaveLike is null ? null : new(options.Time);

    /// <param name="topic">Also the producer group.</param>
    /// <param name="half">The half message that was just stored or checked.</param>
    public string Give(string topic, TransactionHandle half)
    {
        if (_remembered is null) return half.ToString();
        // A full table makes the end fail, and the broker's check then decides.
        _remembered.TryAdd(topic, half.MessageId, new(half.BrokerName, half.QueueOffset, half.CommitLogOffset));
        return half.MessageId;
    }

    /// <summary>Null when the id names no half message, or none any more.</summary>
    public TransactionHandle? Take(string topic, string id) =>
        _remembered is null ? TransactionHandle.Parse(id)
        : _remembered.Take(topic, id) is { } place ? new(place.BrokerName, place.QueueOffset, place.CommitLogOffset, id)
        : null;

    public void RemoveExpired() => _remembered?.RemoveExpired();
}

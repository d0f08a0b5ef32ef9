using RocketAspire.Broker.Roles;

namespace RocketAspire.Broker.Settings;

/// <summary>The <c>BrokerOptions</c> in force. Settings that may change at run time are read from here at each use.</summary>
/// <param name="served">Null outside of DLedger groups.</param>
internal sealed class LiveOptions(BrokerOptions options, ServedTerm? served = null)
{
    private volatile BrokerOptions _current = options;
    private int _changes;

    /// <summary>Raised after each change, on the thread that made it.</summary>
    public event Action? Changed;

    public BrokerOptions Current => _current;

    /// <summary>This node takes no changes now: a slave, or a node of a DLedger group that doesn't serve as its leader.</summary>
    public bool IsSlave => served is { IsServing: false } || _current.IsSlave;

    public int Changes => Volatile.Read(ref _changes);

    public void Replace(BrokerOptions options)
    {
        _current = options;
        Interlocked.Increment(ref _changes);
        Changed?.Invoke();
    }
}

namespace RocketAspire.Broker.Roles;

/// <summary>
/// The term that this node of a DLedger group serves as its leader. Replication sets it, and parts that are made before replication ask
/// it.
/// </summary>
internal sealed class ServedTerm
{
    private volatile int _term;

    /// <summary>0 while this node doesn't serve as leader.</summary>
    public int Value => _term;

    public bool IsServing => _term != 0;

    internal void Begin(int term) => _term = term;

    internal void End() => _term = 0;
}

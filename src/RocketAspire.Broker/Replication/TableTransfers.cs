namespace RocketAspire.Broker.Replication;

/// <summary>The bundles that slaves are fetching piece by piece. A slave whose bundle was dropped begins again.</summary>
internal sealed class TableTransfers(TimeProvider time)
{
    private const int MaxTransfers = 16;

    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<long, (byte[] Bundle, long AskedAt)> _transfers = [];
    private long _lastId;

    public long Begin(byte[] bundle)
    {
        lock (_gate)
        {
            if (_transfers.Count == MaxTransfers) _transfers.Remove(_transfers.MinBy(static pair => pair.Value.AskedAt).Key);
            _transfers[++_lastId] = (bundle, time.GetTimestamp());
            return _lastId;
        }
    }

    /// <summary>False when there is no such piece. The last piece ends its transfer.</summary>
    public bool TryTake(long id, long from, out ReadOnlyMemory<byte> piece)
    {
        piece = default;
        lock (_gate)
        {
            if (!_transfers.TryGetValue(id, out var transfer) || from < 0 || from >= transfer.Bundle.Length) return false;
            piece = TablePieces.Cut(transfer.Bundle, (int)from);
            if (from + piece.Length == transfer.Bundle.Length) _transfers.Remove(id);
            else _transfers[id] = (transfer.Bundle, time.GetTimestamp());
            return true;
        }
    }

    public void RemoveAbandoned()
    {
        lock (_gate)
        {
            foreach (var (id, transfer) in _transfers)
            {
                if (time.GetElapsedTime(transfer.AskedAt) > AbandonedAfter) _transfers.Remove(id);
            }
        }
    }
}

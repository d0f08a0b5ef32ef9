using System.Diagnostics.CodeAnalysis;
using RocketAspire.Client;

namespace RocketAspire.Operations.Pops;

/// <summary>Finds the messages that groups have popped from Apache's broker and that are neither acknowledged nor retried yet.</summary>
/// <param name="isWanted">Selects by group and topic.</param>
internal sealed class OpenPops(Func<string, string, bool> isWanted)
{
    private readonly HashSet<PopDelivery> _popped = [];
    private readonly HashSet<PopDelivery> _finished = [];

    public IEnumerable<PopDelivery> Deliveries => _popped.Where(one => !_finished.Contains(one));

    public int Count => Deliveries.Count();

    public bool Wants([NotNullWhen(true)] PopRecord? record) => record is not null && isWanted(record.Group, record.Topic);

    public bool Add(MessageRecord record, bool isSettled) => Add(PopRecord.Of(record), isSettled);

    /// <param name="record">A check point or an acknowledgement. Their order doesn't matter, and one may come twice.</param>
    /// <param name="isSettled">Whether the broker has copied the check point's open messages to the retry topic.</param>
    /// <returns>Whether the record is a wanted one.</returns>
    public bool Add(PopRecord? record, bool isSettled)
    {
        if (!Wants(record)) return false;
        _finished.UnionWith(record.Acknowledged);
        if (isSettled) _finished.UnionWith(record.Popped);
        else _popped.UnionWith(record.Popped);
        return true;
    }
}

using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Broker.Tables;

/// <summary>One entry of a table: its JSON as the table writes it, or null when it is removed.</summary>
internal sealed record TableEntry(string Key, byte[]? Json);

/// <summary>
/// The values of some entries of a table at one moment. A delta holds states and not operations, so applying it again, or after older
/// deltas, gives the same result.
/// </summary>
/// <param name="Table">The table's file name, such as topics.json.</param>
/// <param name="Version">The table's version at that moment; null for tables that have none.</param>
/// <param name="Entries">In any order, each key once; may be empty when only the version changed.</param>
internal sealed record TableDelta(string Table, DataVersion? Version, IReadOnlyList<TableEntry> Entries);

/// <summary>A table whose changes can be taken entry by entry, to become records of the log.</summary>
/// <remarks>
/// It has three states. Initially, local changes are accepted and not tracked (master and slave). When open, they are accepted and tracked
/// (a Raft leader). When closed, they are refused and only <see cref="Apply"/> changes the table (a follower).
/// </remarks>
internal interface ILoggedTable : IReplicatedTable
{
    /// <summary>Whether <see cref="TakeChanges"/> would give something. Read without a lock.</summary>
    bool HasChanges { get; }

    /// <summary>From now on local changes are taken and noted.</summary>
    void Open();

    /// <summary>
    /// Refuses local changes from now on. Returns the keys of tracked changes that were not taken; the table keeps their values until the
    /// rollback.
    /// </summary>
    IReadOnlyList<string> Close();

    /// <summary>The entries that local changes touched since the last call, as they are now; null when there were none.</summary>
    TableDelta? TakeChanges();

    void Note(IEnumerable<string>? keys = null);

    /// <summary>These entries as they are now; those that don't exist as removed.</summary>
    TableDelta Describe(IEnumerable<string> keys);

    /// <summary>Takes entries and version over; not noted as a change. Entries that can't be read are left out.</summary>
    void Apply(TableDelta delta);
}

internal static class TableDeltaEntries
{
    /// <summary>False for what is no JSON object: it came from the log whole, so every node leaves the same entries out.</summary>
    public static bool TryParse(ReadOnlySpan<byte> json, out FastJsonElement element)
    {
        try
        {
            element = FastJson.Parse(json);
            return element.Kind == FastJsonKind.Object;
        }
        catch (FastJsonException)
        {
            element = default;
            return false;
        }
    }
}

using RocketAspire.Operations;
using RocketAspire.Operations.Health;

namespace RocketAspire.Clusters.Doctor.Checks;

/// <summary>Checks that each store is writable and that its disk passes the <see cref="DiskRule"/>.</summary>
internal static class StoreCheck
{
    private const string Name = "store";
    private const long LeastBytes = 64L << 20;
    private const long ComfortableBytes = 1L << 30;

    public static IEnumerable<DoctorFinding> Examine(ClusterFacts facts)
    {
        var known = facts.Brokers.Where(b => b.Store is not null || b.Runtime.DiskUsed is not null).ToList();
        var free = known.Where(b => b.Store is not null).Select(b => b.Store!.FreeBytes).DefaultIfEmpty(0).Min();
        return known
            .SelectMany(Bad)
            .OrOk(
                Name,
                known.Count,
                free > 0
                    ? $"{DoctorChecks.Count(known.Count, "store")} can be written; at least {MemoryCheck.Megabytes(free)} are free"
                    : $"there is room on the disk of {DoctorChecks.Count(known.Count, "store")}"
            );
    }

    /// <summary>Judges what a broker tells of its disk. <c>verify</c> reports this too.</summary>
    /// <param name="setting">Gives the broker's value for a key.</param>
    /// <returns>Null when the disk is sound.</returns>
    public static DoctorFinding? OfDisk(string broker, IReadOnlyDictionary<string, string> runtime, Func<string, string?> setting)
    {
        if (runtime.StoreProblem is { } problem)
        {
            const string Next = "make room on that disk or replace it, then restart the broker unless it goes on by itself";
            return DoctorFinding.Fail(Name, $"{broker} stores no messages: {problem}", Next);
        }

        const string MakeRoom = "make room there, or keep messages for a shorter time (fileReservedTime)";
        var (state, from) = DiskRule.Of(runtime, setting);
        var fill = $"the disk of {broker} is {runtime.DiskUsed * 100:0} % full";
        return state switch
        {
            DiskState.Full => DoctorFinding.Fail(Name, $"{fill}: from {from} % on it stores nothing", MakeRoom),
            DiskState.Deleting => DoctorFinding.Fail(Name, $"{fill}: from {from} % on it deletes messages before they expire", MakeRoom),
            DiskState.NearlyFull => DoctorFinding.Warn(Name, fill, MakeRoom),
            _ => null,
        };
    }

    private static IEnumerable<DoctorFinding> Bad(BrokerFacts b)
    {
        if (b.Store is { } store)
        {
            if (store.WriteProblem is { } why)
            {
                yield return DoctorFinding.Fail(
                    Name,
                    $"{b.Name} can't write its store {store.Path}: {why}",
                    "give the folder to the user that runs the broker, or put the store elsewhere with --data-path"
                );
                yield break;
            }

            const string MakeRoom = "make room there, or put the store on another disk with --data-path";
            var room = $"{MemoryCheck.Megabytes(store.FreeBytes)} are free for {b.Name} at {store.Path}";
            if (store.FreeBytes < LeastBytes) yield return DoctorFinding.Fail(Name, room, MakeRoom);
            else if (store.FreeBytes < ComfortableBytes) yield return DoctorFinding.Warn(Name, "only " + room, MakeRoom);
        }

        if (OfDisk(b.Name, b.Runtime, key => b.InForce?.Get(key) ?? b.Node.Conf.Get(key)) is { } ofDisk) yield return ofDisk;
    }
}

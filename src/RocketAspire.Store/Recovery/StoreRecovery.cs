using RocketAspire.Store.Devices;
using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <param name="Unclean">There was an abort file.</param>
/// <param name="MachineStop">The machine has also rebooted since, or may have.</param>
/// <param name="Lost">Places that were given out and whose records are gone.</param>
internal sealed record FoundStore(bool Unclean, bool MachineStop, bool WasEmpty, long LostBytes, LostPlaces Lost);

/// <summary>The order of a start: log, then queues and index, then what was missing in them, then a checkpoint.</summary>
internal sealed class StoreRecovery(
    StoreFolder folder, RestartPoint point, CommitLog log, GroupCommit commit, LogRecovery logRecovery, DerivedRecovery derived,
    Checkpointer checkpointer)
{
    /// <param name="confirm">Receives the offset that is known to be confirmed, before anything is dispatched.</param>
    public FoundStore Run(Action<long> confirm)
    {
        var unclean = folder.HasAbort();
        if (!unclean) folder.CreateAbort();
        point.Load();
        var (mark, times) = (point.Mark, point.Times);
        var machineStop = unclean && (mark is null || mark.BootId.Length == 0 || mark.BootId != point.BootId);
        var recovered = RecoverLog(unclean, machineStop, mark, times);
        commit.SetFlushed(recovered.End);
        var lost = derived.Run(recovered, unclean, machineStop, times, confirm);
        // The new boot id is saved only now, so that a start that fails halfway after a machine crash detects that crash again.
        checkpointer.Run(clean: false, force: true);
        return new FoundStore(unclean, machineStop, log.Files.IsEmpty, recovered.LostBytes, lost);
    }

    private RecoveredLog RecoverLog(bool unclean, bool machineStop, StoreMark? mark, CheckpointTimes times)
    {
        try
        {
            return logRecovery.Run(unclean, machineStop, mark, times);
        }
        catch (StoreException)
        {
            // Nothing was touched: the next start, with the right settings, need not take this for a kill.
            if (!unclean) folder.DeleteAbort();
            throw;
        }
    }
}

using RocketAspire.Production.Failures;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Stores;

/// <summary>Adds up what the copies of one recovery need on each disk.</summary>
internal sealed class DiskSpace
{
    /// <summary>Two disks with the same store differ a little.</summary>
    private const double Margin = 0.01;

    private readonly Dictionary<(string Machine, string Disk), long> _needed = [];

    /// <exception cref="ToolException">A disk of the target lacks the room for the source's store.</exception>
    public void Reserve(NodeStore target, StoreState ofTarget, StoreState ofSource, long logEnd)
    {
        var logBytes = StoreCopy.LogBytes(ofSource, logEnd);
        var otherBytes = ofSource.OtherBytes;
        if (ofTarget.IsPartialCopy)
        {
            logBytes = Math.Max(0, logBytes - ofTarget.Log.Sum(static file => file.Bytes));
            otherBytes = Math.Max(0, otherBytes - ofTarget.OtherBytes);
        }

        // Above its limit, a broker deletes unread messages. A survivor that is above it too does the same.
        var limit = target.Node.Broker!.Settings.Get(BrokerConf.DiskSpaceCleanForciblyRatio) / 100.0;
        var ofSurvivor = ofSource.LogDisks.Append(ofSource.Disk).Max(static disk => disk.RatioWith(0));
        var allowed = Math.Min(1, Math.Max(limit, ofSurvivor + Margin));
        var count = target.WritableLogFolders.Count;
        var logDisks = target.Node.Broker.IsDLedger ? ofTarget.LogDisks.TakeLast(count) : ofTarget.LogDisks.Take(count);
        var parts = logDisks.Select(disk => (Disk: disk, Bytes: logBytes / count)).Append((Disk: ofTarget.Disk, Bytes: otherBytes));
        foreach (var same in parts.GroupBy(static part => part.Disk.Name))
            Reserve(target, same.First().Disk, same.Sum(static part => part.Bytes), allowed);
    }

    private void Reserve(NodeStore target, Disk disk, long bytes, double allowed)
    {
        var needed = _needed.GetValueOrDefault((target.Machine, disk.Name)) + bytes;
        _needed[(target.Machine, disk.Name)] = needed;
        if (disk.RatioWith(needed) <= allowed) return;
        throw new ToolException(ToolExit.Failed, $"the disk {disk.Name} of {target.Name} has too little free space: the recovery needs "
            + $"{StoreCopy.Size(needed)}, {StoreCopy.Size(disk.FreeBytes)} are free, and a broker deletes unread messages when more than "
            + $"{allowed * 100:0}% are used; make room there");
    }
}

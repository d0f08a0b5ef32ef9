using System.Globalization;
using RocketAspire.Broker.Housekeeping;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Timers;
using RocketAspire.Broker.Writing;
using RocketAspire.Platform;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;
using static RocketAspire.Broker.Reports.BrokerRuntimeInfo;

namespace RocketAspire.Broker.Reports;

/// <summary>The part of the runtime info that describes the log, its disk and the messages that wait in it.</summary>
internal sealed class StoreRuntimeInfo(
    MessageStore store, MessageWriter writer, DiskGauge disk, ScheduleMessageService schedule, TimerMessageService timers,
    BrokerCounters counters, LiveOptions liveOptions)
{
    public void AddTo(SortedDictionary<string, string> info)
    {
        // 5.x: whether delayed messages are delivered here, and not at another broker of the group.
        info["brokerActive"] = writer.AcceptsWrites(out _) ? "true" : "false";
        AddStore(info);
        AddTimers(info);
    }

    private void AddStore(SortedDictionary<string, string> info)
    {
        var root = liveOptions.Current.Store.RootDirectory;
        info["commitLogMinOffset"] = Text(store.MinPhysicalOffset);
        info["commitLogMaxOffset"] = Text(store.MaxPhysicalOffset);
        info["dispatchBehindBytes"] = Text(Math.Max(0, store.MaxPhysicalOffset - store.ConfirmOffset));
        info["remainHowManyDataToFlush"] = HumanBytes(Math.Max(0, store.MaxPhysicalOffset - store.FlushedOffset));
        info["earliestMessageTimeStamp"] = Text(EarliestMessageTime());
        for (var level = 1; level <= liveOptions.Current.Store.DelayLevelsMs.Count; level++)
        {
            if (store.QueueBounds(TopicNames.Schedule, level - 1).Max > 0)
                info[$"scheduleMessageOffset_{level}"] = schedule.Progress(level);
        }

        var usage = disk.Measure();
        info["commitLogDiskRatio"] = Ratio(usage.CommitLog);
        info["commitLogDiskRatio_" + disk.CommitLogFolder] = Ratio(usage.CommitLog);
        info["consumeQueueDiskRatio"] = Ratio(usage.ConsumeQueue);
        // Ours, and there only when something is wrong: doctor, readiness and console name the broker by it.
        if (writer.StoreProblem is { } problem) info[BrokerTroubles.Store] = problem;
        var (total, free) = DiskSpace(root);
        info["commitLogDirCapacity"] = $"Total : {HumanBytes(total)}, Free : {HumanBytes(free)}.";
    }

    /// <summary>
    /// Of 5.x: how far delivery lags (seconds), messages not taken over yet, messages that wait, and rates over the last minute.
    /// </summary>
    private void AddTimers(SortedDictionary<string, string> info)
    {
        info["timerReadBehind"] = Text(timers.BehindSeconds);
        info["timerOffsetBehind"] = Text(timers.NotTaken);
        info["timerCongestNum"] = Text(timers.Waiting);
        var (taken, delivered) = counters.TimerTps();
        info["timerEnqueueTps"] = Ratio(taken);
        info["timerDequeueTps"] = Ratio(delivered);
    }

    private long EarliestMessageTime() => store.ReadRecord(store.MinPhysicalOffset) is { } first ? first.StoreTimestamp : -1;

    private static (long Total, long Free) DiskSpace(string folder)
    {
        try
        {
            var room = SystemFiles.Current.RoomOf(folder);
            return (room.TotalBytes, room.AvailableBytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return (0, 0);
        }
    }

    private static string HumanBytes(long bytes)
    {
        if (bytes < 1024) return Text(bytes) + " B";
        var exponent = (int)(Math.Log(bytes) / Math.Log(1024));
        return (bytes / Math.Pow(1024, exponent)).ToString("0.0", CultureInfo.InvariantCulture) + " " + "KMGTPE"[exponent - 1] + "iB";
    }

    private static string Ratio(double used) => used.ToString("0.0###", CultureInfo.InvariantCulture);
}

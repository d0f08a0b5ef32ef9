using System.Globalization;
using RocketAspire.Platform;

namespace RocketAspire.Broker.Housekeeping;

/// <summary>How full the disks are that hold the log, the consume queues and the index: 0 to 1, negative when not known.</summary>
internal readonly record struct DiskUsage(double CommitLog, double ConsumeQueue, double Index)
{
    /// <summary>The higher usage of the two disks that decide whether writes are allowed.</summary>
    public double Highest => Math.Max(CommitLog, ConsumeQueue);

    /// <summary>The text with which Apache's broker refuses a producer.</summary>
    /// <remarks>
    /// Source:
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/SendMessageProcessor.java
    /// (diskUtil)
    /// </remarks>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"CL: {CommitLog,5:0.00} CQ: {ConsumeQueue,5:0.00} INDEX: {Index,5:0.00}");

    /// <summary>
    /// Used part of the disk that holds a folder, counted as df does and rounded up to a percent; negative when it can't be told.
    /// </summary>
    /// <remarks>
    /// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/UtilAll.java
    /// (getDiskPartitionSpaceUsedPercent)
    /// </remarks>
    public static double Of(string folder)
    {
        try
        {
            var room = SystemFiles.Current.RoomOf(folder);
            var used = room.TotalBytes - room.FreeBytes;
            var usable = used + room.AvailableBytes;
            return room.TotalBytes <= 0 || usable <= 0 ? -1 : Math.Ceiling(used * 100.0 / usable) / 100;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return -1;
        }
    }
}

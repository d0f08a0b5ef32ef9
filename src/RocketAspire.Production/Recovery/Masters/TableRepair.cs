using System.Buffers.Binary;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Stores;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Production.Recovery.Masters;

/// <summary>
/// Fits the copied tables of a new master to its log, before it starts. A slave gets both on separate connections, so either can be ahead.
/// </summary>
/// <param name="say">Receives what has changed.</param>
internal sealed class TableRepair(NodeStore target, SurvivingLog log, Action<string> say)
{
    private const string Delays = "delayOffset.json";
    private const string Timers = "timercheck";
    private const string Topics = "topics.json";

    /// <summary>A broker reads this copy of a table when the file itself is missing.</summary>
    private const string Backup = ".bak";

    /// <summary>How long after its due time a master may store a delayed message.</summary>
    private static readonly TimeSpan Lateness = TimeSpan.FromSeconds(5);

    /// <summary>A master finishes or rewrites each open transaction and each due pop within one check and this time.</summary>
    private static readonly TimeSpan OpenWork = TimeSpan.FromSeconds(20);

    /// <summary>The new value of each offset of an application that was beyond its queue's end.</summary>
    public Dictionary<OffsetKey, long> Lowered { get; } = [];

    /// <param name="queues">Those of the survivor's store.</param>
    public async Task RunAsync(ILookup<string, int> queues)
    {
        (string Name, Func<byte[], Task<byte[]>> Repair)[] tables =
        [
            (TableSettings.OffsetsFile, LowerOffsetsAsync), (TableSettings.LmqOffsetsFile, LowerOffsetsAsync),
            (Delays, RewindDelaysAsync), (Timers, file => Task.FromResult(RewindTimers(file))),
            (Topics, file => Task.FromResult(AddTopics(file, queues))),
        ];
        var names = tables.SelectMany(static table => (string[])[table.Name, table.Name + Backup]);
        var files = await target.ReadTablesAsync([.. names]);
        foreach (var (table, repair) in tables)
        {
            var name = files.ContainsKey(table) ? table : table + Backup;
            if (!files.TryGetValue(name, out var file)) continue;
            var repaired = await repair(file);
            if (!repaired.SequenceEqual(file)) await target.RewriteTableAsync(name, repaired);
        }
    }

    private static bool TracksOpenWork(OffsetKey key) =>
        key.Group == PopTopics.ReviveGroup || key.Topic is TopicNames.TransHalf or TopicNames.TransOpHalf;

    private async Task<byte[]> LowerOffsetsAsync(byte[] file)
    {
        var text = new OffsetsText(file);
        var offsets = text.Offsets;
        var limits = await log.EndsBeforeAsync(offsets);
        foreach (var (key, end) in limits.Where(static one => one.Key.IsOfApplication)) Lowered[key] = end;

        // Tables that are ahead of the log count transactions and pops as finished whose results only the master had.
        var check = TimeSpan.FromMilliseconds(target.Node.Broker!.Settings.Get(BrokerConf.TransactionCheckInterval));
        foreach (var key in offsets.Keys.Where(TracksOpenWork))
        {
            var next = await log.OffsetAsync(key.Topic, key.Queue, check + OpenWork);
            var countsLastRead = key.Group == PopTopics.ReviveGroup;
            limits[key] = countsLastRead ? next - 1 : next;
        }

        return text.Lower(limits);
    }

    /// <summary>A message that was due after the end of the log waits again, because only the master had its delivery.</summary>
    private async Task<byte[]> RewindDelaysAsync(byte[] file)
    {
        var delaysMs = DelayLevelText.Parse(target.Node.Broker!.Settings.Get(BrokerConf.MessageDelayLevel)) ?? [];
        var offsets = DelayOffsets.Decode(file);
        var hasChanged = false;
        foreach (var (level, offset) in offsets.Where(one => one.Value > 0 && one.Key <= delaysMs.Length).ToList())
        {
            var delay = TimeSpan.FromMilliseconds(delaysMs[level - 1]);
            var firstOpen = await log.OffsetAsync(TopicNames.Schedule, level - 1, delay + Lateness);
            hasChanged |= firstOpen < offset;
            offsets[level] = Math.Min(firstOpen, offset);
        }

        return hasChanged ? DelayOffsets.Encode(offsets) : file;
    }

    /// <summary>The same for timers. The first 8 bytes have the time up to which they were delivered, in Unix milliseconds.</summary>
    private byte[] RewindTimers(byte[] file)
    {
        if (log.LastStoredAt is not { } last || file.Length < sizeof(long)) return file;
        // A whole second is the start of a slot with each precision.
        var limitMs = (last - Lateness).ToUnixTimeSeconds() * 1000;
        var rewound = file.ToArray();
        BinaryPrimitives.WriteInt64BigEndian(rewound, Math.Min(limitMs, BinaryPrimitives.ReadInt64BigEndian(file)));
        return rewound;
    }

    private byte[] AddTopics(byte[] file, ILookup<string, int> queues)
    {
        var missing = TopicsText.MissingIn(file, queues);
        if (missing.Count == 0) return file;
        say($"{target.Name} gets {DoctorChecks.Count(missing.Count, "topic")} with default settings, because the survivor has only the "
            + $"messages: {string.Join(", ", missing.Keys)}; apply your declarations again, and delete a topic that you had deleted");
        return TopicsText.Add(file, missing);
    }
}

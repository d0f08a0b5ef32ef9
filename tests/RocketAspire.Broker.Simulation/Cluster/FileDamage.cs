using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Simulation.Cluster;

/// <param name="From">Its first byte in the log.</param>
/// <param name="MessageId">Null for a record of the broker's own.</param>
/// <param name="Body">Where its body lies in the log. No checksum covers the other bytes.</param>
internal sealed record DamagedRecord(long From, long To, int? MessageId, (long From, long To) Body)
{
    public bool IsBodyHit { get; init; }
}

/// <summary>Flips a bit or zeroes a block in a file of a node that doesn't run.</summary>
internal sealed record FileDamage(string Description, string Path, IReadOnlyList<DamagedRecord> Records)
{
    private const int BlockBytes = 512;

    private static readonly string[] Folders = ["commitlog", "commitlog", "commitlog", "consumequeue", "index", "config", "store"];

    /// <summary>Null when the place that was drawn is spared, or the store has no such file.</summary>
    /// <param name="sparesLastRecord">After a kill, damage to the log's last record can't be told from an unfinished write.</param>
    public static FileDamage? Inflict(PowerLossDevice device, bool sparesLastRecord, Random random)
    {
        var folder = Folders[random.Next(Folders.Length)];
        var files = device.Paths().Where(path => FolderOf(path) == folder && UsedBytes(device.Content(path)!) > 0).ToList();
        if (files.Count == 0) return null;
        var path = files[random.Next(files.Count)];
        var content = device.Content(path)!;
        var records = folder == "commitlog" ? RecordsOf(path, content) : [];
        var at = random.Next(UsedBytes(content));
        // Large bodies would attract nearly every hit.
        if (records.Count > 0 && random.Next(2) == 0)
            at = (int)(records[random.Next(records.Count)].From % NodeSettings.LogFileBytes) + random.Next(MessageRecordView.MinSize);

        // Apache's tables are JSON without a checksum, in which a flipped bit can't be told from an operator's change.
        var isFlip = folder != "config" && random.Next(3) > 0;
        if (!isFlip) at -= at % BlockBytes;
        var bytes = isFlip ? [(byte)(content[at] ^ (1 << random.Next(8)))] : new byte[Math.Min(BlockBytes, content.Length - at)];
        var from = records.Count > 0 ? StartOf(path) + at : 0;
        if (sparesLastRecord && path == files[^1] && records is [.., var last] && from + bytes.Length > last.From) return null;
        using (var file = device.Open(path, create: false))
        {
            file.Write(at, bytes);
            file.Flush();
        }

        var hit = records.FindAll(record => record.From < from + bytes.Length && record.To > from)
            .ConvertAll(record => record with { IsBodyHit = record.Body.From < from + bytes.Length && record.Body.To > from });
        var names = hit.Select(static record => $"{(record.MessageId is { } id ? $"m{id}" : "a record")} at {record.From}");
        return new FileDamage($"{(isFlip ? "a flipped bit" : "zeros")} at {at} of {path} {string.Join(", ", names)}", path, hit);
    }

    /// <summary>The folder below the store's root; the root itself for its own files.</summary>
    public static string FolderOf(string path)
    {
        var parts = path.Split('/', '\\').SkipWhile(static part => part != "store").ToArray();
        return parts.Length > 2 ? parts[1] : "store";
    }

    private static int UsedBytes(byte[] content) => content.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;

    private static long StartOf(string path) => long.Parse(System.IO.Path.GetFileName(path), null);

    private static List<DamagedRecord> RecordsOf(string path, byte[] content)
    {
        var records = new List<DamagedRecord>();
        var start = StartOf(path);
        for (var at = 0; at + MessageRecordView.MinSize <= content.Length;)
        {
            var rest = content.AsSpan(at);
            var status = MessageRecordView.Read(rest, rest.Length, out var size, out var view);
            if (status != RecordStatus.Ok || view.PhysicalOffset != start + at)
            {
                // Earlier damage, or the end.
                at++;
                continue;
            }

            rest.Overlaps(view.Body, out var bodyAt);
            var body = (start + at + bodyAt, start + at + bodyAt + view.Body.Length);
            records.Add(new DamagedRecord(start + at, start + at + size, SentMessage.IdOf(view.Body), body));
            at += size;
        }

        return records;
    }
}

using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Stores;

/// <summary>
/// Tells whether a source has each byte of a target's log. Equal lengths prove nothing, because a master that has lost messages writes
/// others at their offsets.
/// </summary>
internal sealed class ByteComparison(NodeStore target, NodeStore source, Action<string> say)
{
    /// <summary>A slow disk reads this much within the usual time limit of a step.</summary>
    private const long BytesOfOneStep = 4L << 30;

    private const int BufferBytes = 64 * 1024;

    /// <param name="end">Where the log of a running target has ended before this call; null for a stopped one.</param>
    /// <returns>The offset of the first byte that only the target has; null when there is none.</returns>
    public async Task<long?> FirstOwnByteAsync(StoreState ofTarget, long? end)
    {
        if (ofTarget.IsPartialCopy || ofTarget.Log.Count == 0) return null;
        var ofSource = await source.InspectAsync();
        var originals = ofSource.Log.DistinctBy(static file => file.Start).ToDictionary(static file => file.Start);
        var limit = end ?? long.MaxValue;
        var files = ofTarget.Log.Where(file => file.Start < limit && !HasExpired(file, ofSource)).ToList();
        foreach (var batch in files.GroupBy(static file => file.Start / BytesOfOneStep))
        {
            say($"comparing the log of {target.Name} with that of {source.Name}: file {files.IndexOf(batch.First()) + 1} of {files.Count}");
            var equal = await EqualFilesAsync([.. batch.Where(file => originals.ContainsKey(file.Start))], originals);
            foreach (var file in batch.Except(equal))
            {
                var own = await FirstOwnByteAsync(file, originals.GetValueOrDefault(file.Start), limit);
                if (own is not null) return own;
            }
        }

        return null;
    }

    private static async Task<List<string>> SumsAsync(NodeStore store, IEnumerable<ListedFile> files)
    {
        var lines = await store.RunAsync(["cksum", .. files.Select(static file => file.Path)]);
        return [.. lines.Select(static line => line.Split(' ')[0])];
    }

    /// <summary>Counts the leading bytes that two files of a log share.</summary>
    private static long CommonBytes(StoreStep one, StoreStep other)
    {
        var (left, right) = (new byte[BufferBytes], new byte[BufferBytes]);
        long common = 0;
        while (true)
        {
            var length = left.AsSpan(0, one.Read(left)).CommonPrefixLength(right.AsSpan(0, other.Read(right)));
            common += length;
            if (length < BufferBytes) return common;
        }
    }

    private bool HasExpired(ListedFile file, StoreState ofSource)
    {
        var isBeforeSource = ofSource.Log.Count > 0 && file.Start < ofSource.Log[0].Start;
        return isBeforeSource && file.Age.TotalHours >= target.Node.Broker!.Settings.Get(BrokerConf.FileReservedTime);
    }

    private async Task<List<ListedFile>> EqualFilesAsync(List<ListedFile> files, Dictionary<long, ListedFile> originals)
    {
        if (files.Count == 0) return [];
        var sums = await Task.WhenAll(SumsAsync(target, files), SumsAsync(source, files.Select(file => originals[file.Start])));
        return [.. files.Where((_, index) => sums[0][^(files.Count - index)] == sums[1][^(files.Count - index)])];
    }

    /// <summary>A file has zeros behind its last record, so a shorter log has nothing else behind the common bytes.</summary>
    private async Task<long?> FirstOwnByteAsync(ListedFile file, ListedFile? original, long limit)
    {
        long common = 0;
        if (original is not null)
        {
            using var own = target.Start("cat", file.Path);
            using var other = source.Start("cat", original.Path);
            common = await Task.Run(() => CommonBytes(own, other));
            await own.DemandUncutAsync();
            await other.DemandUncutAsync();
        }

        if (file.Start + common >= limit) return null;
        var rest = await target.RunAsync("count_written", file.Path, $"{common}");
        return rest[^1] == "0" ? null : file.Start + common;
    }
}

using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Remoting.Files;

namespace RocketAspire.Client.Consuming;

/// <summary>Stores the progress of one broadcasting consumer in memory and, if a path is given, in a file of Apache's format.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/client/src/main/java/org/apache/rocketmq/client/consumer/store/LocalFileOffsetStore.java
/// </remarks>
internal sealed class LocalOffsetStore : IOffsetStore
{
    private readonly ConcurrentDictionary<MessageQueue, long> _noted = new();
    private readonly KeptFile? _file;

    /// <summary>
    /// Replaces a damaged file with its newest intact copy. Without a copy the consumer starts like a new one, and the log reports the
    /// loss.
    /// </summary>
    public LocalOffsetStore(string? path, ILogger logger)
    {
        if (path is null) return;
        _file = new KeptFile(path);
        var read = _file.Read(static content => QueueOffsetsBody.Decode(content), out var damage);
        foreach (var (queue, offset) in read?.Offsets ?? []) _noted[queue] = offset;
        if (damage is null) return;
        if (read is null) Log.OffsetFileLost(logger, path, damage);
        else Log.OffsetFileDamaged(logger, path, damage);
    }

    public ValueTask<long> LoadAsync(MessageQueue queue, CancellationToken cancellationToken) => new(Noted(queue));

    public void Note(MessageQueue queue, long offset)
    {
        if (offset >= 0) _noted[queue] = offset;
    }

    public long Noted(MessageQueue queue) => _noted.GetValueOrDefault(queue, -1);

    public void Forget(MessageQueue queue)
    {
        // A broadcasting consumer is the only owner of its progress, and continues there when a broker returns.
    }

    public async ValueTask<FailedCommit[]> PersistAsync(IReadOnlyCollection<MessageQueue> queues, CancellationToken cancellationToken)
    {
        if (_file is null) return [];
        // Sorting the dictionary itself throws when another thread adds a queue, so sort a snapshot.
        var noted = _noted.ToArray();
        var body = new QueueOffsetsBody([
            .. noted.OrderBy(static pair => pair.Key),
        ]).Encode(quoteKeys: false);
        await Task.Run(() => _file.Write(body), cancellationToken).ConfigureAwait(false);
        return [];
    }
}

using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Tables;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Raft.Metadata;

/// <summary>
/// The committed tables on disk. One file holds all tables and their position, so that a crash can't separate them. After it, config/*.json
/// are written for users, tools and a later start as master or slave.
/// </summary>
/// <remarks>
/// The JSON files are read only when the first file doesn't exist. The first leader of a new group then adds their content to the log.
/// </remarks>
internal sealed class MetadataProjection(MetadataOptions options, IReadOnlyList<string> tableNames, IStorageDevice device, ILogger logger)
{
    public const string FileName = "rocketaspire.metadata";

    private readonly string _directory = options.ConfigDirectory;
    private readonly StateFile _file = new(Path.Combine(options.ConfigDirectory, FileName), device);
    private readonly Dictionary<string, ITableStorage> _tables = tableNames.ToDictionary(
        static name => name,
        ITableStorage (name) => name == OffsetStorage.PlainName
            ? new OffsetStorage(options.ConfigDirectory, options.EnableLmq, options.UsesOneOffsetFile, device, logger)
            : new SingleTableStorage(new(Path.Combine(options.ConfigDirectory, name), device))
    );

    /// <summary>The tables as saved, else as saved the time before; null when there are none that can be read.</summary>
    public async Task<MetadataSnapshot?> LoadAsync(CancellationToken cancellationToken)
    {
        if (await _file.ReadAsync(cancellationToken).ConfigureAwait(false) is not { } content) return null;
        if (Decode(content) is { } snapshot) return snapshot;

        // The damaged file is deleted, so that the next save doesn't replace the good backup with it.
        device.DeleteFile(Path.Combine(_directory, FileName));
        device.FlushDirectory(_directory);
        return await _file.ReadBackupAsync(cancellationToken).ConfigureAwait(false) is { } backup ? Decode(backup) : null;
    }

    /// <summary>Discards the saved tables. config/*.json stay, for users.</summary>
    public void Forget()
    {
        device.DeleteFile(Path.Combine(_directory, FileName));
        device.DeleteFile(Path.Combine(_directory, FileName + ".bak"));
        device.FlushDirectory(_directory);
    }

    /// <summary>Loads those config/*.json that exist from before this node joined the group.</summary>
    /// <exception cref="StoreException">Topics or groups can't be read.</exception>
    public async Task<List<TableCopy>> LoadTablesAsync(CancellationToken cancellationToken)
    {
        var copies = new List<TableCopy>();
        foreach (var (name, file) in _tables)
        {
            var read = await file.ReadAsync(StateFile.Text(OffsetFile.CheckedJson), cancellationToken).ConfigureAwait(false);
            if (read.Damaged.Count > 0) MetadataEvents.FileDamaged(logger, name, read.Damage);
            if (read.Value is not null)
            {
                copies.Add(new(name, 0, read.Value));
            }
            else if (read.IsLost && !name.Contains("Offset", StringComparison.Ordinal))
            {
                throw new StoreException(
                    $"config/{name} can't be read: {read.Damage}; put a copy in its place, or delete it and its .bak to begin without it");
            }
        }

        return copies;
    }

    /// <summary>Durable when it completes. Not to be called twice at once.</summary>
    /// <exception cref="IOException">It isn't; what was there before still is.</exception>
    public async Task WriteAsync(MetadataSnapshot snapshot, IReadOnlySet<string> changed)
    {
        await _file.WriteAsync(snapshot.Encode()).ConfigureAwait(false);
        foreach (var copy in snapshot.Tables)
        {
            if (changed.Contains(copy.Name)) await _tables[copy.Name].WriteAsync(copy.Content).ConfigureAwait(false);
        }
    }

    private MetadataSnapshot? Decode(byte[] content)
    {
        try
        {
            return MetadataSnapshot.Decode(content);
        }
        catch (FormatException e)
        {
            MetadataEvents.FileDamaged(logger, FileName, e.Message);
            return null;
        }
    }
}

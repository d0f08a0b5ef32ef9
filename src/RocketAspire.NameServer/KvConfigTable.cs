using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Remoting;
using RocketAspire.Remoting.Files;

namespace RocketAspire.NameServer;

/// <summary>
/// Named maps of strings that operators keep here, such as the queue numbers of ordered topics. A change is on disk before it counts.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/namesrv/src/main/java/org/apache/rocketmq/namesrv/kvconfig/KVConfigManager.java
/// </remarks>
internal sealed class KvConfigTable(KeptFile? file, SortedDictionary<string, SortedDictionary<string, string>> loaded)
{
    public const string OrderTopicConfig = "ORDER_TOPIC_CONFIG";

    private readonly SemaphoreSlim _gate = new(1, 1);

    // Replaced as a whole, never changed: readers need no lock.
    private SortedDictionary<string, SortedDictionary<string, string>> _namespaces = loaded;

    /// <exception cref="InvalidDataException">The file is there, and no copy of it can be read.</exception>
    public static async Task<KvConfigTable> LoadAsync(string? path, ILogger logger, CancellationToken cancellationToken)
    {
        var empty = new SortedDictionary<string, SortedDictionary<string, string>>(StringComparer.Ordinal);
        if (path is null) return new KvConfigTable(null, empty);
        var file = new KeptFile(path);
        string? damage = null;
        var read = await Task.Run(() => file.Read(Decode, out damage), cancellationToken).ConfigureAwait(false);
        if (read is null && damage is not null)
        {
            throw new InvalidDataException(
                $"the KV configuration {path} can't be read: {damage}; put a copy in its place, or delete it and its .bak to begin "
                    + "without it");
        }
        if (damage is not null) Log.CopyUsed(logger, path, damage);
        return new KvConfigTable(file, read ?? empty);
    }

    public string? Get(string space, string key) =>
        Volatile.Read(ref _namespaces).TryGetValue(space, out var table) ? table.GetValueOrDefault(key) : null;

    /// <summary>The whole map, or null when there never was one of that name.</summary>
    public KvTable? List(string space) => Volatile.Read(ref _namespaces).TryGetValue(space, out var table) ? new KvTable(table) : null;

    public Task PutAsync(string space, string key, string value, CancellationToken cancellationToken) =>
        ChangeAsync(space, table => table[key] = value, cancellationToken);

    public Task DeleteAsync(string space, string key, CancellationToken cancellationToken) =>
        ChangeAsync(space, table => table.Remove(key), cancellationToken);

    private async Task ChangeAsync(string space, Action<SortedDictionary<string, string>> change, CancellationToken cancellationToken)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_gate, cancellationToken).ConfigureAwait(false);
        var namespaces = new SortedDictionary<string, SortedDictionary<string, string>>(_namespaces, StringComparer.Ordinal);
        var table = namespaces.TryGetValue(space, out var old)
            ? new SortedDictionary<string, string>(old, StringComparer.Ordinal)
            : new(StringComparer.Ordinal);
        change(table);
        namespaces[space] = table;
        if (file is not null) await Task.Run(() => file.Write(Encode(namespaces)), CancellationToken.None).ConfigureAwait(false);
        Volatile.Write(ref _namespaces, namespaces);
    }

    private static SortedDictionary<string, SortedDictionary<string, string>> Decode(byte[] content)
    {
        var namespaces = new SortedDictionary<string, SortedDictionary<string, string>>(StringComparer.Ordinal);
        foreach (var (key, value) in FastJson.Parse(content)["configTable"].Properties)
            namespaces[key.AsString() ?? ""] = value.AsStringMap();
        return namespaces;
    }

    private static byte[] Encode(SortedDictionary<string, SortedDictionary<string, string>> namespaces)
    {
        var json = FastJsonWriter.StartBody();
        json.StartObject("configTable");
        foreach (var (space, table) in namespaces)
        {
            json.Key(space);
            json.StartObject();
            foreach (var (key, value) in table) json.Property(key, value);
            json.EndObject();
        }

        json.EndObject();
        return json.EndBody();
    }
}

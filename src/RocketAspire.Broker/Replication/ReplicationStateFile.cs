using System.Text.Json;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Replication;

internal sealed record ReplicationState
{
    /// <summary>
    /// A slave's: it may have acknowledged more than <see cref="ConfirmedOffset"/>. Set (and synced) before the first
    /// acknowledgement of a session, cleared when it ends gracefully. After a crash it is still set, and then the slave's
    /// whole log counts as confirmed.
    /// </summary>
    public bool SessionOpen { get; init; } = true;

    /// <summary>A slave's: what it acknowledged, in bytes of the log, when <see cref="SessionOpen"/> is false.</summary>
    public long ConfirmedOffset { get; init; }

    /// <summary>A master's: slaves by broker id that have ever streamed from it, so that it expects them after a machine stop.</summary>
    public IReadOnlyList<long> KnownSlaves { get; init; } = [];

    /// <summary>
    /// A master's: it began to wait for its slave and hasn't been released, so its log may be only the first part of what
    /// it copies back. Set before the first byte of that, cleared when it may write.
    /// </summary>
    public bool AwaitingSlave { get; init; }

    /// <summary>A master's: it waits for bytes that were on its disk, and not only for those that a power loss may have taken.</summary>
    internal bool LostLog { get; init; }

    /// <summary>The highest term that this node has seen, so that no term is reused after its marker is lost.</summary>
    public int LastTerm { get; init; }

    public byte[] Encode()
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream))
        {
            json.WriteStartObject();
            json.WriteBoolean("sessionOpen", SessionOpen);
            json.WriteNumber("confirmedOffset", ConfirmedOffset);
            json.WriteBoolean("awaitingSlave", AwaitingSlave);
            if (LostLog) json.WriteBoolean("lostLog", true);
            json.WriteNumber("lastTerm", LastTerm);
            json.WriteStartArray("knownSlaves");
            foreach (var slave in KnownSlaves) json.WriteNumberValue(slave);
            json.WriteEndArray();
            json.WriteEndObject();
        }
        return stream.ToArray();
    }

    /// <exception cref="FormatException">It isn't what <see cref="Encode"/> makes.</exception>
    public static ReplicationState Decode(ReadOnlyMemory<byte> content)
    {
        try
        {
            using var json = JsonDocument.Parse(content);
            var root = json.RootElement;
            return new()
            {
                SessionOpen = root.GetProperty("sessionOpen").GetBoolean(),
                ConfirmedOffset = root.GetProperty("confirmedOffset").GetInt64(),
                AwaitingSlave = root.GetProperty("awaitingSlave").GetBoolean(),
                LostLog = root.TryGetProperty("lostLog", out var lost) && lost.GetBoolean(),
                LastTerm = root.GetProperty("lastTerm").GetInt32(),
                KnownSlaves = [.. root.GetProperty("knownSlaves").EnumerateArray().Select(slave => slave.GetInt64())],
            };
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new FormatException(e.Message, e);
        }
    }
}

/// <summary>Keeps <see cref="ReplicationState"/> in <c>config/replication.json</c>. A change is on the device when it returns.</summary>
internal sealed class ReplicationStateFile(StateFile file) : IDisposable
{
    private readonly SemaphoreSlim _writing = new(1, 1);

    public ReplicationState Current { get; private set; } = new();

    /// <exception cref="StoreException">No copy can be read: this node then knows neither which terms there were nor what it has
    /// confirmed.</exception>
    public async Task LoadAsync(ILogger logger, CancellationToken cancellationToken)
    {
        var read = await file.ReadAsync(static content => ReplicationState.Decode(content), cancellationToken).ConfigureAwait(false);
        if (read.IsLost)
        {
            throw new StoreException(
                $"config/replication.json can't be read: {read.Damage}; put a copy in its place, or delete it and its .bak if this "
                    + "node alone has the newest messages");
        }

        if (read.Damaged.Count > 0) Log.CopyUsed(logger, read.Source!, read.Damage);
        Current = read.Value ?? new();
    }

    /// <summary>Whether a slave has ever copied from this store. The store asks before the rest of the broker exists.</summary>
    public static bool KnowsSlave(string configDirectory, IStorageDevice device) =>
        In(configDirectory, device).ReadAsync(static content => ReplicationState.Decode(content), CancellationToken.None)
            .GetAwaiter().GetResult().Value is { KnownSlaves.Count: > 0 };

    public static StateFile In(string configDirectory, IStorageDevice device) =>
        new(Path.Combine(configDirectory, "replication.json"), device) { IsMirrored = true };

    public async Task UpdateAsync(Func<ReplicationState, ReplicationState> change, CancellationToken cancellationToken)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_writing, cancellationToken).ConfigureAwait(false);
        var changed = change(Current);
        if (changed != Current)
        {
            await file.WriteAsync(changed.Encode(), cancellationToken).ConfigureAwait(false);
            Current = changed;
        }
    }

    public void Dispose() => _writing.Dispose();
}

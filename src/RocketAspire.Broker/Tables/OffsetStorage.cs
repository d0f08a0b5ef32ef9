using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Store;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Tables;

/// <summary>
/// Stores the consumer offsets. Apache's broker uses consumerOffset.json or, with <c>enableLmq</c>, lmqConsumerOffset.json, and ignores the
/// other file. The engine reads the current one and keeps both equal. docs/architecture/store.md has the rules.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/broker/src/main/java/org/apache/rocketmq/broker/offset/LmqConsumerOffsetManager.java
/// </remarks>
internal sealed class OffsetStorage : ITableStorage
{
    public const string PlainName = TableSettings.OffsetsFile;
    public const string LmqName = TableSettings.LmqOffsetsFile;

    // The progress of Apache's groups named %LMQ%…, which the engine doesn't serve but must not lose.
    private const string LmqGroups = "lmqOffsetTable";

    // Files that were written closer together were copied or written as a pair, so their times don't say which is current.
    private static readonly TimeSpan SameTime = TimeSpan.FromSeconds(5);

    private readonly OffsetFile _selected;
    private readonly OffsetFile _other;
    private readonly bool _isImitating;
    private readonly bool _writesOther;
    private readonly ILogger _logger;
    private readonly Lazy<byte[]> _lmqGroups;

    /// <param name="isImitating">See <see cref="Settings.ReleaseRules.UsesOneOffsetFile"/>.</param>
    public OffsetStorage(string directory, bool enableLmq, bool isImitating, IStorageDevice device, ILogger logger)
    {
        var plain = new OffsetFile(directory, PlainName, device);
        var lmq = new OffsetFile(directory, LmqName, device);
        (_selected, _other) = enableLmq ? (lmq, plain) : (plain, lmq);
        _isImitating = isImitating;
        _writesOther = !isImitating && (enableLmq || lmq.Exists);
        _logger = logger;
        _lmqGroups = new(() => LmqGroupsOf(lmq.Peek()), LazyThreadSafetyMode.PublicationOnly);
    }

    public Task<StateRead<T>> ReadAsync<T>(Func<byte[], T> decode, CancellationToken cancellationToken)
        where T : class => Task.Run(() => Read(decode), cancellationToken);

    public async Task WriteAsync(ReadOnlyMemory<byte> json)
    {
        // The selected file comes first, because it wins after an interruption.
        await _selected.State.WriteAsync(ContentOf(_selected, json.Span)).ConfigureAwait(false);
        if (_writesOther) await _other.State.WriteAsync(ContentOf(_other, json.Span)).ConfigureAwait(false);
    }

    /// <summary>Only the engine begins a file so: in its default mode, and in every mode up to version 0.2.0.</summary>
    private static bool IsOfEngine(byte[]? content) => content.AsSpan().StartsWith("{\"offsetTable\":"u8);

    private static byte[] LmqGroupsOf(byte[]? content)
    {
        var json = FastJsonWriter.StartBody(quoteKeys: true);
        foreach (var (key, offset) in FastJson.Parse(content ?? [.. "{}"u8])[LmqGroups].Properties)
            json.Property(key.ToString(), offset.AsInt64());
        return json.EndBody();
    }

    /// <summary>The offsets of a file in one order and form, so that equal offsets have equal bytes.</summary>
    private static byte[] OffsetsOf(byte[] content)
    {
        var table = new ConsumerOffsetTable();
        table.ReplaceFromJson(content);
        return table.ToJson();
    }

    private StateRead<T> Read<T>(Func<byte[], T> decode)
        where T : class
    {
        var current = Current();
        var read = current.State.Read(decode);
        var second = current == _selected ? _other : _selected;
        if (read.Value is not null && (second == _selected || _writesOther)) Align(second, current);
        return read;
    }

    private OffsetFile Current()
    {
        if (!_other.Exists || !IsOtherCurrent()) return _selected;
        if (!_isImitating || (_other.Name == PlainName && IsOfEngine(_other.Peek()))) return _other;
        ReleaseLog.OffsetFileIgnored(_logger, _other.Name, _selected.Name);
        return _selected;
    }

    private bool IsOtherCurrent()
    {
        if (!_selected.Exists) return true;
        var lead = (_other.WrittenAt - _selected.WrittenAt) ?? TimeSpan.Zero;
        return lead.Duration() > SameTime ? lead > TimeSpan.Zero : _selected.Peek() is null && _other.Peek() is not null;
    }

    /// <summary>Copies the current offsets at once, because Apache's broker may get the store before any offset changes.</summary>
    private void Align(OffsetFile file, OffsetFile current)
    {
        if (current.Peek() is not { } content) return;
        var offsets = OffsetsOf(content);
        var before = file.Peek();
        if (before is not null && OffsetsOf(before).AsSpan().SequenceEqual(offsets)) return;
        try
        {
            if (before is not null) file.SetAside(before);
            file.Replace(ContentOf(file, offsets));
            if (before is not null) Log.OffsetFileReplaced(_logger, current.Name, file.Name);
        }
        catch (StorageFullException e)
        {
            // The broker must start to free the disk, and the next write covers this file.
            Log.TableNotSaved(_logger, file.Name, e.Message);
        }
    }

    /// <summary>Puts Apache's field in front of the table where <see cref="IsOfEngine"/> must not hold.</summary>
    private byte[] ContentOf(OffsetFile file, ReadOnlySpan<byte> json) =>
        file.Name == LmqName ? [.. "{\"lmqOffsetTable\":"u8, .. _lmqGroups.Value, (byte)',', .. json[1..]]
        : _isImitating ? [.. "{\"dataVersion\":{\"counter\":0,\"timestamp\":0},"u8, .. json[1..]]
        : json.ToArray();
}

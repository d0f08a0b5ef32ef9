using System.Text;
using RocketAspire.Hosting;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// The settings file of one node: the plan's settings and the changes of administrators, which the node writes into the same file.
/// </summary>
/// <remarks>
/// The record, <c>NAME.planned</c>, lists the lines that came from the plan. Every other line is an administrator's change. Without a
/// record all lines count as the plan's, because releases that wrote none also kept no changes.
/// Without the record, a setting that has left the plan would look like a change. In a file that Apache's node has rewritten, a change is a
/// value that differs from the default in our catalogue. Before a start, only <c>DataFolder.Write</c> writes the file.
/// </remarks>
internal sealed class NodeSettingsFile
{
    /// <summary>Apache's nodes compute these settings, so their values in a rewritten file are no changes of an administrator.</summary>
    private static readonly string[] ComputedByApache =
    [
        "accessMessageInMemoryMaxRatio", "bitMapLengthConsumeQueueExt", "brokerId", "brokerRole", "configStorePath", "haListenPort",
        "pullMessageThreadPoolNums", "sendMessageThreadPoolNums",
    ];

    private readonly string _path;
    private readonly PropertiesFile _planned;
    private readonly SettingsCatalogue _catalogue;
    private readonly IReadOnlyList<string> _defaultKeys;
    private readonly PropertiesFile _current;
    private readonly PropertiesFile _record;
    private readonly List<PropertyLine> _changes;

    public NodeSettingsFile(string path, PropertiesFile planned, SettingsCatalogue catalogue, IReadOnlyList<string> defaultKeys)
    {
        (_path, _planned, _catalogue, _defaultKeys) = (path, planned, catalogue, defaultKeys);
        _current = Read(path, catalogue);
        _record = Read(RecordPath, catalogue);
        var lines = _current.Lines.Where(line => _current.Get(line.Key) == line.Value).DistinctBy(static line => line.Key);
        // A start script writes this key, and it says nothing about the next start.
        lines = lines.Where(static line => line.Key != OffsetsRepairState.Key);
        // Only Apache's nodes write this key: after a change they replace the file with all their settings.
        var mark = _record.Get("rocketmqHome") is null ? "rocketmqHome" : "clientCallbackExecutorThreads";
        if (_current.Get(mark) is not null && _record.Get(mark) is null) lines = lines.Where(IsChangeInApacheFile);
        _changes = [.. lines.Where(line => !_record.Lines.Any(old => old.Key == line.Key && AreEqual(old.Value, line.Value)))];
        var kept = _changes.Where(line => !IsFixed(line.Key) && WhyDropped(line) is null);
        var lastOfEachKey = planned.Lines.Concat(kept).GroupBy(static line => line.Key).Select(static same => same.Last());
        InForce = Append(PropertiesFile.Empty, lastOfEachKey);
    }

    /// <summary>The plan's settings with the changes that stay.</summary>
    public PropertiesFile InForce { get; }

    private string RecordPath => _path + ".planned";

    private bool HasRecord => _record.Lines.Count > 0;

    /// <summary>Reads a file as its node does; a missing file is empty.</summary>
    /// <exception cref="RocketMQSettingException">A start would discard the user's changes, because they aren't UTF-8.</exception>
    public static PropertiesFile Read(string path, SettingsCatalogue catalogue)
    {
        if (!File.Exists(path)) return PropertiesFile.Empty;
        var file = SettingsFile.Read(EditedFile.ReadBytes(path), catalogue);
        if (file.Failure is { Message: WrittenText.NotUtf8 } failure) throw new RocketMQSettingException($"{path}: {failure}");
        return file.Pairs;
    }

    public static PropertiesFile Append(PropertiesFile file, IEnumerable<PropertyLine> lines) =>
        PropertiesFile.From(file.Lines.Concat(lines).Select(static line => KeyValuePair.Create(line.Key, line.Value)));

    /// <param name="report">Gets one line for each change that doesn't stay.</param>
    public void Write(Action<string> report)
    {
        foreach (var line in _changes)
            if (WhyDropped(line) is { } reason) report($"{Show(line.Key, line.Value)} is dropped: {reason}");
        Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
        if (!HasSameLines(_current, InForce))
        {
            // Until the file is replaced the record covers both versions, so an interrupted write turns no planned line into a change.
            WriteRecord(Append(_planned, _current.Lines.Where(line => InForce.Get(line.Key) != line.Value)));
            Replace(_path, InForce);
        }

        WriteRecord(_planned);
    }

    private static bool AreEqual(string one, string other) =>
        one.Trim() == other.Trim() || (bool.TryParse(one, out var first) && bool.TryParse(other, out var second) && first == second);

    private static void Replace(string path, PropertiesFile content)
    {
        var temporary = path + ".new";
        try
        {
            using (var file = SystemFiles.Current.CreatePrivateFile(temporary, modeOf: path))
            {
                file.Write(Encoding.ASCII.GetBytes(content.Write()));
                // A first file replaces nothing that could be lost, and a test server's start must not wait for the disk.
                file.Flush(flushToDisk: File.Exists(path));
            }

            SystemFiles.Current.Replace(temporary, path);
        }
        catch (IOException e) when (SystemFiles.Current.IsFull(e))
        {
            // A kept cluster must start on a full disk, where only the room of the old file is left.
            SystemFiles.Current.DeleteFile(temporary);
            File.WriteAllText(path, content.Write());
        }
    }

    private void WriteRecord(PropertiesFile record)
    {
        try
        {
            if (!HasSameLines(Read(RecordPath, _catalogue), record)) Replace(RecordPath, record);
        }
        catch (IOException e) when (SystemFiles.Current.IsFull(e))
        {
            // The node needs no record, and the next start with room writes it.
        }
    }

    private bool HasSameLines(PropertiesFile read, PropertiesFile wanted) => read.Lines.Select(static line => (line.Key, line.Value))
        .ToHashSet()
        .SetEquals(SettingsFile.Read(Encoding.ASCII.GetBytes(wanted.Write()), _catalogue).Pairs.Lines.Select(static l => (l.Key, l.Value)));

    /// <summary>A default that depends on the machine isn't known here, so a change of such a setting can't be recognized.</summary>
    private bool IsChangeInApacheFile(PropertyLine line) =>
        !ComputedByApache.Contains(line.Key)
        && (_record.Get(line.Key) is not null || (DefaultInApacheFile(line.Key) is { } usual && !AreEqual(usual, line.Value)));

    private string? DefaultInApacheFile(string name) => _catalogue.Find(name) is not { } key ? null
        : _current.Lines.Any(IsOfVersion5) ? key.Default : key.DefaultInV4 ?? key.Default;

    private bool IsOfVersion5(PropertyLine line) => _record.Get(line.Key) is null && _catalogue.Find(line.Key)?.Versions == ConfVersions.V5;

    private bool IsFixed(string key) => _planned.Get(key) is not null && !(HasRecord && _defaultKeys.Contains(key));

    /// <summary>Null when the node keeps this value, or when the line came from an earlier plan.</summary>
    private string? WhyDropped(PropertyLine change)
    {
        if (IsFixed(change.Key) && _planned.Get(change.Key) is { } value)
            return HasRecord && !AreEqual(value, change.Value) ? $"the cluster's plan sets {Show(change.Key, value)}" : null;
        return HasRecord ? _catalogue.Find(change.Key)?.Check(change.Value) : "an earlier release wrote the file; set it again to keep it";
    }

    /// <summary>Leaves out texts, which may be secrets.</summary>
    private string Show(string key, string value) => _catalogue.Find(key) is null or { Kind: ConfKind.Text } ? key : $"{key}={value}";
}

using RocketAspire.Protocol.Bodies;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Tables;

/// <summary>One of the two files of consumer offsets, with its copies.</summary>
internal sealed class OffsetFile(string directory, string name, IStorageDevice device)
{
    private readonly string _path = Path.Combine(directory, name);

    public string Name => name;

    public StateFile State => field ??= new(_path, device);

    public bool Exists => Copies.Any(device.FileExists);

    /// <summary>Null when the device keeps no times.</summary>
    public DateTimeOffset? WrittenAt => Copies.Select(device.LastWriteTime).FirstOrDefault(static time => time is not null);

    private string[] Copies => [_path, _path + ".tmp", _path + ".bak"];

    /// <summary>The newest whole copy, or null. It repairs nothing, because a repair would make a stale file look new.</summary>
    public byte[]? Peek() => State.Read(StateFile.Text(CheckedJson), restore: false).Value;

    /// <summary>Replaces the file and its .bak, so that damage can't bring the earlier content back.</summary>
    public void Replace(ReadOnlySpan<byte> content) => new StateFile(_path, device) { IsMirrored = true }.Write(content);

    /// <summary>Keeps content that is about to be replaced, for an operator who needs it.</summary>
    public void SetAside(ReadOnlySpan<byte> content) => new StateFile(_path + ".replaced", device).Write(content);

    /// <exception cref="FormatException">It is no JSON.</exception>
    public static byte[] CheckedJson(byte[] content)
    {
        FastJson.Parse(content);
        return content;
    }
}

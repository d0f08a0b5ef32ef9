using System.Globalization;
using System.IO.Hashing;
using System.Text;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Raft;
using RocketAspire.Store.Devices;

namespace RocketAspire.Broker.Raft;

/// <summary>
/// Keeps <see cref="RaftState"/> in <c>raft.state</c> of the store's folder: a line of JSON, and a line with its CRC-32 in hexadecimal.
/// </summary>
/// <remarks>An older state would forget a vote, so the backup is as new as the file. A node that can read neither doesn't start.</remarks>
internal sealed class RaftStateFile(string directory, IStorageDevice device)
{
    private readonly StateFile _file = new(System.IO.Path.Combine(directory, "raft.state"), device) { IsMirrored = true };

    public string Path { get; } = System.IO.Path.Combine(directory, "raft.state");

    /// <summary>Its value is null without a damaged copy when there is no file.</summary>
    /// <exception cref="IOException">The disk can't be read.</exception>
    public StateRead<RaftState> Read() => _file.Read(static content => Decode(content));

    /// <summary>Durable when it returns.</summary>
    /// <exception cref="IOException">The old state is still in place, or the new one without its copy.</exception>
    public void Write(RaftState state) => _file.Write(Encode(state));

    internal static byte[] Encode(RaftState state)
    {
        var json = new FastJsonWriter(quoteKeys: true);
        json.StartObject();
        json.Property("term", state.Term);
        json.Property("votedFor", state.VotedFor);
        json.Property("incarnation", state.Incarnation);
        json.Property("member", (int)state.Member);
        json.Property("commitFloor", state.CommitFloor);
        json.Property("hasLog", state.HasLog);
        if (state.Group is { } group)
        {
            json.StartObject("group");
            json.Property("number", group.Number);
            json.StartObject("incarnations");
            foreach (var (id, incarnation) in group.Incarnations) json.Property(id, incarnation);
            json.EndObject();
            json.EndObject();
        }

        json.EndObject();
        var line = json.ToArray();
        return [.. line, .. Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"\n{Crc32.HashToUInt32(line):x8}\n"))];
    }

    /// <exception cref="FormatException">Not what <see cref="Encode"/> makes.</exception>
    internal static RaftState Decode(ReadOnlySpan<byte> content)
    {
        var end = content.IndexOf((byte)'\n');
        if (end < 0 || content.Length != end + 10 || content[^1] != '\n') throw new FormatException("it is cut off");
        if (
            !uint.TryParse(content.Slice(end + 1, 8), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var crc)
            || crc != Crc32.HashToUInt32(content[..end])
        )
        {
            throw new FormatException("its checksum doesn't match");
        }

        var json = FastJson.Parse(content[..end]);
        var group = json["group"];
        return new RaftState(
            json["term"].AsInt32(),
            json["votedFor"].AsString(),
            json["incarnation"].AsString() ?? throw new FormatException("it has no incarnation"),
            (MemberState)json["member"].AsInt32(),
            group.IsAbsent
                ? null
                : new GroupRecord(
                    group["number"].AsInt32(),
                    new Dictionary<string, string>(group["incarnations"].AsStringMap(), StringComparer.Ordinal)
                ),
            json["commitFloor"].AsInt64(),
            json["hasLog"].AsBoolean());
    }
}

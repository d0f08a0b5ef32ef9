using System.Buffers.Binary;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>A record of a commit log.</summary>
/// <param name="Message">What it says.</param>
/// <param name="Bytes">As they lie on the disk.</param>
internal sealed record StoredRecord(MessageRecord Message, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The bytes as text, by which records are compared.</summary>
    public string Hex { get; } = Convert.ToHexString(Bytes.Span);

    /// <summary>The id that its producer gave it.</summary>
    public string Id => MessageProperties.Get(Message.Properties.Span, MessageProperties.UniqKey) ?? "";

    public string? LiteTopic => MessageProperties.Get(Message.Properties.Span, MessageProperties.LiteTopic);

    public string Text => Encoding.UTF8.GetString(Message.Body.Span);

    /// <summary>The records that follow each other from the start on.</summary>
    public static IEnumerable<StoredRecord> ReadAll(ReadOnlyMemory<byte> bytes)
    {
        while (MessageRecordCodec.TryDecode(bytes.Span, out var message))
        {
            yield return new(message!, bytes[..message!.TotalSize]);
            bytes = bytes[message.TotalSize..];
        }
    }
}

/// <summary>Commit logs as they lie on the disk.</summary>
internal static class StoredLog
{
    /// <summary>All records in order.</summary>
    public static List<StoredRecord> Read(string store)
    {
        var log = new List<StoredRecord>();
        foreach (var file in Directory.EnumerateFiles(Path.Combine(store, "commitlog")).Order(StringComparer.Ordinal))
        {
            var bytes = File.ReadAllBytes(file);
            var records = StoredRecord.ReadAll(bytes).ToList();
            log.AddRange(records);
            // The rest of a file is a blank record, or zeros where nothing was written yet.
            var rest = bytes.AsSpan(records.Sum(static record => record.Bytes.Length));
            if (rest.Length >= 8 && BinaryPrimitives.ReadInt32BigEndian(rest[4..]) is not (0 or MessageRecordCodec.BlankMagic))
                throw new InvalidDataException($"{file}: the record {rest.Length} bytes before the end is damaged");
        }

        return log;
    }

    /// <summary>Records that at least two nodes of a group hold: only these may have been acknowledged.</summary>
    public static IReadOnlyList<StoredRecord> ReadAgreed(IEnumerable<string> stores)
    {
        var logs = stores.Select(Read).ToList();
        var agreed = new List<StoredRecord>();
        while (true)
        {
            var next = logs.Where(log => log.Count > agreed.Count).Select(log => log[agreed.Count]);
            if (next.GroupBy(static record => record.Hex).FirstOrDefault(static same => same.Count() > 1) is not { } same) return agreed;
            agreed.Add(same.First());
        }
    }
}

using System.Buffers.Binary;
using System.IO.Hashing;
using RocketAspire.Broker.Raft.Metadata;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Tests.Raft.Metadata;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Hostile;

/// <summary>Mutations of the forms in which tables pass between the nodes of a group.</summary>
public sealed class MetadataFuzzTests
{
    private const int JsonBytesPerByte = 256;

    private static readonly string[] Json =
    [
        "{", "}", "[", "]", ",", ":", "\"", "\\", "\\u", "\\ud800", "null", "true", "\"\"", "{}", "[]", "@", "-", "\"a\":", "{\"a\":", "é",
    ];

    [Fact]
    public Task A_mutated_snapshot_with_a_right_checksum_is_read_or_refused()
    {
        TableCopy[] tables = [new("topics.json", 3, "{}"u8.ToArray()), new("delayOffset.json", 1, new byte[100])];
        var fuzz = new Fuzz(3000, new MetadataSnapshot(7, 4096, tables).Encode(), new MetadataSnapshot(0, 0, []).Encode())
        {
            Error = typeof(FormatException),
            // Deflate shrinks bytes up to 1,032 times.
            BytesPerByte = 4096,
            Seal = static bytes =>
            {
                if (bytes.Length >= 4) BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(^4), Crc32.HashToUInt32(bytes.AsSpan(..^4)));
                return bytes;
            },
        };
        return fuzz.RunAsync(static bytes => MetadataSnapshot.Decode(bytes));
    }

    [Fact]
    public Task A_mutated_bundle_of_tables_is_read_or_refused() =>
        new Fuzz(2000, TableBundle.Encode([new("a.json", 3, new byte[5]), new("b.json", 1, default)])) { Error = typeof(FormatException) }
            .RunAsync(static bytes => TableBundle.Decode(bytes));

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public Task A_mutated_table_is_refused_or_can_be_saved_and_read_again(int index) =>
        new Fuzz(500, Filled().All[index].ToJson()) { Error = typeof(FormatException), Words = Json, BytesPerByte = JsonBytesPerByte }
            .RunAsync(bytes =>
            {
                var table = MetadataNode.NewTables().All[index];
                table.ReplaceFromJson(bytes);
                Assert.Null(Record.Exception(() => table.ReplaceFromJson(table.ToJson())));
            });

    [Fact]
    public Task A_mutated_delta_is_refused_or_leaves_a_table_that_can_be_saved_and_read_again()
    {
        var deltas = Filled().All
            .Select(static table => table.TakeChanges()!)
            .Select(static delta => TableDeltaCodec.Encode(delta with { Entries = [.. delta.Entries, new("gone@g@1", null)] }));
        var fuzz = new Fuzz(3000, [.. deltas]) { Error = typeof(FastJsonException), Words = Json, BytesPerByte = JsonBytesPerByte };
        return fuzz.RunAsync(static bytes =>
        {
            var delta = TableDeltaCodec.Decode(bytes);
            if (MetadataNode.NewTables().All.FirstOrDefault(table => table.FileName == delta.Table) is not { } table) return;
            Assert.Null(Record.Exception(() =>
            {
                table.Apply(delta);
                table.ReplaceFromJson(table.ToJson());
            }));
        });
    }

    private static ReplicatedTables Filled()
    {
        // The versions of the tables have the time in them, and a seed must give the same inputs in each run.
        var tables = MetadataNode.NewTables();
        foreach (var table in tables.All) table.Open();
        tables.Topics.Put(new TopicConfig { TopicName = "orders", Attributes = new(StringComparer.Ordinal) { ["message.type"] = "FIFO" } });
        tables.Groups.Find("billing");
        tables.ConsumerOffsets.Commit("billing", "orders", 3, 1234);
        tables.DelayOffsets.Set(3, 17);
        return tables;
    }
}

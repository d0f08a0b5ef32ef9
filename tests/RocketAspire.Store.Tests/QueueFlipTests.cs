using System.Numerics;
using System.Text;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

/// <summary>One bit of one queue entry is flipped, and the log is whole. Each reader must get what a sound queue gives.</summary>
public sealed class QueueFlipTests
{
    private const int Messages = 20;
    private const int EntryBytes = 20;
    private const int EntriesInFile = 8;
    private const string Mark = Root + "/rocketaspire.mark";

    /// <summary>
    /// Bits from the entry's start: the sign, a high bit and three low ones of the physical offset, the sign and three bits of the size,
    /// and three bits of the tags code, one of which turns TagB into TagC.
    /// </summary>
    private static readonly int[] Bits = [0, 1, 51, 55, 63, 64, 65, 87, 95, 96, 128, 159];

    /// <summary>The entries at the ends of the queue, of a queue file, and of what a cut keeps.</summary>
    private static readonly int[] Edges =
        [0, EntriesInFile - 1, EntriesInFile, (Messages / 2) - 1, Messages / 2, Messages - 2, Messages - 1];

    // The hashes of the two tags differ in one bit.
    private static readonly string[] Tags = ["TagB", "TagC"];

    private readonly ManualTimeProvider _clock = new();
    private readonly List<AppendResult> _places = [];

    public static TheoryData<string> Readers => ["all", "tag", "record", "time", "place", "retention", "cut"];

    [Theory]
    [MemberData(nameof(Readers))]
    public Task A_bit_that_flips_between_two_runs_changes_no_answer(string reader) => FlipEachAsync(reader, keepsMark: true);

    [Theory]
    [InlineData("all")]
    [InlineData("tag")]
    public Task A_store_without_our_restart_point_survives_it_too(string reader) => FlipEachAsync(reader, keepsMark: false);

    [Fact]
    public async Task A_bit_that_flips_while_the_store_runs_changes_no_answer()
    {
        var disk = new PowerLossDevice();
        await using var store = await OpenAsync(disk, time: _clock);
        await FillAsync(store);
        foreach (var reader in (string[])["all", "tag", "record", "time", "place"])
        {
            var sound = await AskAsync(store, reader);
            // The store believes an entry of its own run that has the hash of another tag in use.
            foreach (var (entry, bit) in Flips(2 * EntriesInFile).Where(static flip => flip.Bit != Bits[^1]))
            {
                var before = disk.Content(FileOf(entry))!.ToArray();
                Flip(disk, entry, bit);
                Assert.True(sound == await AskAsync(store, reader), $"{reader} is wrong after bit {bit} of entry {entry} has flipped");
                using var file = disk.Open(FileOf(entry), create: false);
                file.Write(0, before);
            }
        }
    }

    [Fact]
    public async Task Skipping_a_tag_that_differs_by_one_bit_reads_no_further_records()
    {
        var disk = new PowerLossDevice();
        await using var store = await OpenAsync(disk, time: _clock);
        await FillAsync(store);
        var filter = new Filter(readsRecords: false);

        Read(store, filter);

        // The store asks about each entry, and once more about each one that it compares with the log.
        Assert.Equal(Messages + 1, filter.Asked);
    }

    private static IEnumerable<(int Entry, int Bit)> Flips(int entries) =>
        from entry in Enumerable.Range(0, entries) from bit in Bits select (entry, bit);

    private static string FileOf(int entry) => $"{Root}/consumequeue/T/0/{entry / EntriesInFile * EntriesInFile * EntryBytes:D20}";

    private static void Flip(PowerLossDevice disk, int entry, int bit)
    {
        var at = (entry % EntriesInFile * EntryBytes) + (bit / 8);
        var changed = (byte)(disk.Content(FileOf(entry))![at] ^ (0x80 >> (bit % 8)));
        using var file = disk.Open(FileOf(entry), create: false);
        file.Write(at, [changed]);
    }

    /// <summary>As a consumer does, which goes on where each answer tells it to.</summary>
    private static string Read(MessageStore store, IQueueFilter? filter)
    {
        var bodies = new List<string>();
        for (var (at, end) = store.QueueBounds("T", 0); at < end;)
        {
            var read = store.ReadQueue("T", 0, at, 32, 1 << 20, filter);
            Assert.True(read.NextBeginOffset > at);
            bodies.AddRange(MessageRecordCodec.DecodeAll(read.Body).Select(static record => Encoding.UTF8.GetString(record.Body.Span)));
            at = read.NextBeginOffset;
        }

        return $"{store.QueueBounds("T", 0)} {string.Join(',', bodies)}";
    }

    private async Task FlipEachAsync(string reader, bool keepsMark)
    {
        var disk = new PowerLossDevice();
        await using (var first = await OpenAsync(disk, time: _clock)) await FillAsync(first);
        if (!keepsMark) disk.DeleteFile(Mark);
        var sound = await AnswerAsync(disk.ProcessKilled());
        // A hash that turns into the wanted one is like a collision of hashes, for which clients compare the tag itself.
        var flips = Flips(Messages).Where(flip => reader != "tag" || flip.Bit != Bits[^1] || flip.Entry % 2 == 0);
        foreach (var (entry, bit) in flips.Where(static flip => Edges.Contains(flip.Entry)))
        {
            var damaged = disk.ProcessKilled();
            Flip(damaged, entry, bit);
            var answer = await AnswerAsync(damaged);
            Assert.True(sound == answer, $"after bit {bit} of entry {entry} has flipped: {answer} instead of {sound}");
        }

        async Task<string> AnswerAsync(PowerLossDevice device)
        {
            await using var store = await OpenAsync(device, time: _clock);
            return await AskAsync(store, reader);
        }
    }

    private async Task<string> AskAsync(MessageStore store, string reader)
    {
        switch (reader)
        {
            case "tag" or "record":
                return Read(store, new Filter(readsRecords: reader == "record"));
            case "time":
                return string.Join(',', _places.SelectMany(place => Enum.GetValues<TimeBoundary>()
                    .Select(boundary => store.Queries.OffsetByTime("T", 0, place.StoreTimestamp, boundary))));
            case "place":
                return string.Join(',', _places.Select(place => store.Retention.PhysicalOffsetOf("T", 0, place.QueueOffset)));
            case "retention":
                Assert.Equal(Options.CommitLogFileSizeBytes, await store.DeleteBeforeAsync(Options.CommitLogFileSizeBytes));
                break;
            case "cut":
                await store.TruncateAsync(_places[Messages / 2].PhysicalOffset);
                break;
        }

        return Read(store, null);
    }

    /// <summary>Two queues take turns, over several files of queue and log. The other queue has the last record.</summary>
    private async Task FillAsync(MessageStore store)
    {
        for (var i = 0; i < Messages; i++)
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            _places.Add(await store.StoreAsync(Message($"m{i}", tags: Tags[i % 2])));
            await store.StoreAsync(Message(new string('x', 200), queueId: 1));
        }

        await store.SeesAsync(Messages, queueId: 1);
    }

    /// <summary>Wants TagB: by the entry's code, or by the record as a filter with SQL does.</summary>
    private sealed class Filter(bool readsRecords) : IQueueFilter
    {
        private static readonly int Code = JavaString.HashCode(Tags[0]);

        public int Asked { get; private set; }

        public bool ReadsRecords => readsRecords;

        public bool MatchesTagsCode(long tagsCode)
        {
            Asked++;
            return readsRecords || (int)tagsCode == Code;
        }

        public bool NearlyMatchesTagsCode(long tagsCode) => BitOperations.PopCount((uint)((int)tagsCode ^ Code)) == 1;

        public bool MatchesRecord(ReadOnlySpan<byte> record) =>
            MessageRecordView.Read(record, record.Length, out _, out var view) == RecordStatus.Ok
            && MessageProperties.Get(view.Properties, MessageProperties.Tags) == Tags[0];
    }
}

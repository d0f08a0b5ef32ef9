using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

/// <summary>On exFAT, FAT and HFS+ a file uses as much disk as it is long.</summary>
public sealed class WithoutSparseFilesTests : TemporaryFolderCase
{
    private readonly FileSystemDevice _device = new() { UsesSparseFiles = false };

    private StoreOptions Defaults => new() { RootDirectory = Folder.Path };

    [Fact]
    public async Task A_store_with_default_sizes_and_a_hundred_topics_takes_little_more_than_the_slots_of_its_index()
    {
        await using (var store = await OpenAsync(_device, Defaults))
        {
            for (var i = 0; i < 100; i++) store.AppendOk(Message($"m{i}", $"T{i}", keys: $"k{i}"));
            await store.SeesAsync(1, "T99");
        }

        var bytes = new DirectoryInfo(Folder.Path).EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length);
        Assert.InRange(bytes, 1, 21_000_000);

        await using var again = await OpenAsync(_device, Defaults);
        Assert.All(Enumerable.Range(0, 100), i => Assert.Equal([$"m{i}"], again.Bodies($"T{i}")));
        Assert.Single(again.Queries.FindByKey("T7", "k7", 10, 0, long.MaxValue));
    }

    [Fact]
    public async Task Messages_in_several_files_outlive_closed_files_and_the_loss_of_all_queues()
    {
        var options = Defaults with { CommitLogFileSizeBytes = 128 * 1024, MaxMessageSizeBytes = 100_000, MaxOpenQueueFiles = 2 };
        var bodies = Enumerable.Range(0, 12).Select(static i => $"{i}{new string('x', 50_000)}").ToList();
        await using (var store = await OpenAsync(_device, options))
        {
            foreach (var body in bodies)
            {
                for (var queue = 0; queue < 4; queue++) store.AppendOk(Message(body, queueId: queue));
            }

            await store.SeesAsync(bodies.Count, queueId: 3);
            Assert.Equal(store.MaxPhysicalOffset, store.LogBytes().Length);
        }

        Directory.Delete(Folder["consumequeue"], recursive: true);
        File.WriteAllBytes(Folder["abort"], []);

        await using var again = await OpenAsync(_device, options);
        Assert.All(Enumerable.Range(0, 4), queue => Assert.Equal(bodies, again.Bodies(queueId: queue)));
    }

    [Fact]
    public void A_file_reads_as_zeros_up_to_its_length_also_after_a_cut_and_after_it_was_closed()
    {
        const int Size = 1 << 20;
        using var series = new FileSeries(_device, Folder.Path, Size, new OpenFiles(1));
        series.Ensure(0);
        series.Write(0, "kept, cut"u8);
        series.CutTo(4);
        series.CloseForNow();

        var bytes = Enumerable.Repeat((byte)1, Size).ToArray();
        Assert.True(series.ReadExactly(0, bytes));

        Assert.Equal("kept"u8, bytes.AsSpan().TrimEnd((byte)0));
    }
}

using RocketAspire.Platform;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

public sealed class FileSystemTests
{
    [Fact]
    public async Task A_store_of_default_sizes_takes_little_disk()
    {
        using var folder = new TemporaryFolder();
        using var temporary = ScratchFolder.CreateAt(folder["rocketmq"]);
        var root = folder["rocketmq/store"];
        var options = new StoreOptions { RootDirectory = root, Flush = FlushMode.Sync };
        await using (var store = await OpenAsync(new FileSystemDevice(), options))
        {
            for (var i = 0; i < 100; i++) await store.StoreAsync(Message($"m{i}", queueId: i % 8, uniqKey: $"7F0000010000{i}", keys: "k"));
            for (var queue = 0; queue < 4; queue++) await store.SeesAsync(13, queueId: queue);
        }

        if (OperatingSystem.IsWindows())
        {
            // Windows has no du. A file takes its whole length there unless it is sparse, and the slots of the index take 20 MB.
            var files = new DirectoryInfo(root).GetFiles("*", SearchOption.AllDirectories);
            var dense = files.Where(static file => !file.Attributes.HasFlag(FileAttributes.SparseFile));
            Assert.InRange(dense.Sum(static file => file.Length), 0, 32 << 20);
            return;
        }

        Assert.Equal(1L << 30, new FileInfo(Path.Combine(root, "commitlog", "00000000000000000000")).Length);
        Assert.Equal(
            40 + (5_000_000L * 4) + (20_000_000L * 20),
            new DirectoryInfo(Path.Combine(root, "index")).GetFiles()[0].Length
        );
        var used = await DiskKilobytesAsync(root);
        // APFS fills the small holes between the slots of the index.
        var slotsKilobytes = OperatingSystem.IsMacOS() ? 20_000 : 0;
        Assert.True(used < 4096 + slotsKilobytes, $"{used} KiB for 100 messages");
    }

    [Theory]
    [InlineData("rocketmq-temporary")]
    [InlineData("kept")]
    public async Task Where_small_holes_use_disk_only_a_kept_store_has_queue_files_of_full_length(string name)
    {
        using var folder = new TemporaryFolder();
        using var temporary = ScratchFolder.CreateAt(folder["rocketmq-temporary"]);
        var device = new FileSystemDevice { SmallestHoleBytes = 32 << 20 };
        foreach (var count in (int[])[1, 2])
        {
            await using var store = await OpenAsync(device, new StoreOptions { RootDirectory = folder[name + "/store"] });
            await store.StoreAsync(Message("m"));
            await store.SeesAsync(count);
        }

        var queue = new FileInfo(folder[name + "/store/consumequeue/T/0/00000000000000000000"]);
        // The log shows whether this file system has sparse files at all.
        var isSparse = new FileInfo(folder[name + "/store/commitlog/00000000000000000000"]).Length == 1L << 30;
        Assert.Equal(isSparse && name == "kept" ? 6_000_000 : 40, queue.Length);
    }

    [Fact]
    public async Task A_second_opener_is_told_in_one_line_who_has_the_folder()
    {
        using var folder = new TemporaryFolder();
        var options = Options with { RootDirectory = folder["store"] };
        await using (await OpenAsync(new FileSystemDevice(), options))
        {
            var error = await Assert.ThrowsAsync<StoreLockedException>(() => OpenAsync(new FileSystemDevice(), options));
            Assert.Contains(folder["store"], error.Message, StringComparison.Ordinal);
            Assert.DoesNotContain('\n', error.Message);
        }

        await using var after = await OpenAsync(new FileSystemDevice(), options);
    }

    [Fact]
    public async Task A_folder_that_cannot_be_made_is_told_in_one_line()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["file"], "", Ct);

        var error = await Assert.ThrowsAnyAsync<IOException>(() =>
            OpenAsync(new FileSystemDevice(), Options with { RootDirectory = Path.Combine(folder["file"], "store") })
        );

        Assert.Contains(folder["file"], error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Real_files_give_back_what_was_stored_after_a_cut_and_restarts()
    {
        using var folder = new TemporaryFolder();
        var options = Options with { RootDirectory = folder["store"] };
        long cut = 0;
        await using (var store = await OpenAsync(new FileSystemDevice(), options))
        {
            for (var i = 0; i < 30; i++)
            {
                var result = await store.StoreAsync(Message($"m{i}" + new string('x', 400)));
                if (i == 19) cut = result.EndOffset;
            }

            await store.SeesAsync(30);
            await store.TruncateAsync(cut);
        }

        await using var again = await OpenAsync(new FileSystemDevice(), options);
        Assert.Equal(cut, again.MaxPhysicalOffset);
        Assert.Equal(20, again.Bodies().Count);
        await again.StoreAsync(Message("next"));
        await again.SeesAsync(21);
    }

    [Fact]
    public async Task A_state_file_is_the_old_or_the_new_one_whenever_power_goes()
    {
        for (var at = 1; at < 30; at++)
        {
            for (var seed = 0; seed < 4; seed++)
            {
                var device = new PowerLossDevice((at * 4) + seed);
                var path = "/store/config/topics.json";
                device.CreateDirectory("/store");
                device.FlushDirectory("/");
                await new StateFile(path, device).WriteAsync("first"u8.ToArray(), Ct);
                device.PowerOffAt = device.Operations + at;
                var written = false;
                try
                {
                    await new StateFile(path, device).WriteAsync("second"u8.ToArray(), Ct);
                    written = true;
                }
                catch (IOException)
                {
                    // The power went.
                }

                device.PowerOff();
                var after = device.PowerCycle();
                var content = await new StateFile(path, after).ReadAsync(Ct);
                var text = content is null ? "nothing" : System.Text.Encoding.UTF8.GetString(content);
                Assert.True(text == "second" || (!written && text == "first"), $"power off at {at}, seed {seed}: {text}");
            }
        }
    }

    [Fact]
    public async Task A_state_file_that_is_empty_or_missing_is_read_from_its_backup()
    {
        using var folder = new TemporaryFolder();
        var file = new StateFile(folder["topics.json"], new FileSystemDevice());
        Assert.Null(await file.ReadAsync(Ct));
        await file.WriteAsync("one"u8.ToArray(), Ct);
        await file.WriteAsync("two"u8.ToArray(), Ct);
        Assert.Equal("two"u8.ToArray(), await file.ReadAsync(Ct));

        await File.WriteAllTextAsync(folder["topics.json"], "", Ct);
        Assert.Equal("one"u8.ToArray(), await file.ReadAsync(Ct));
        Assert.Equal("one"u8.ToArray(), await file.ReadBackupAsync(Ct));
        File.Delete(folder["topics.json"]);
        Assert.Equal("one"u8.ToArray(), await file.ReadAsync(Ct));
    }

    private static async Task<long> DiskKilobytesAsync(string path)
    {
        var (_, line) = await Programs.RunAsync("/", null, "du", "-sk", path);
        return long.Parse(line.Split('\t')[0], System.Globalization.CultureInfo.InvariantCulture);
    }
}

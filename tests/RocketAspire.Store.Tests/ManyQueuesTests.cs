using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using static RocketAspire.Store.Tests.StoreTesting;

namespace RocketAspire.Store.Tests;

/// <summary>A broker may have more queues than its process may have files open, and more than there is time to sync one by one.</summary>
public sealed class ManyQueuesTests : TemporaryFolderCase
{
    private const int Queues = 300;

    [Fact]
    public async Task More_queues_than_open_files_are_written_read_and_found_again()
    {
        var options = Options with { RootDirectory = Folder["store"], MaxOpenQueueFiles = 10, CheckpointIntervalMs = 20 };
        await using (var store = await OpenAsync(new FileSystemDevice(), options))
        {
            for (var round = 0; round < 3; round++)
            {
                for (var queue = 0; queue < Queues; queue++) store.AppendOk(Message($"{queue}.{round}", queueId: queue));
            }

            for (var queue = 0; queue < Queues; queue++) await store.SeesAsync(3, queueId: queue);
            AssertHasAll(store);
            if (OperatingSystem.IsLinux()) Assert.InRange(OpenFilesBelow(Path.Combine(Folder["store"], "consumequeue")), 1, 11);
        }

        await using var again = await OpenAsync(new FileSystemDevice(), options);
        AssertHasAll(again);
    }

    [Fact]
    public async Task Readers_and_the_writer_close_each_others_files_and_miss_nothing()
    {
        await using var store = await OpenAsync(
            new FileSystemDevice(),
            Options with
            {
                RootDirectory = Folder["store"],
                MaxOpenQueueFiles = 2,
            }
        );
        for (var queue = 0; queue < 20; queue++) store.AppendOk(Message($"{queue}.0", queueId: queue));
        for (var queue = 0; queue < 20; queue++) await store.SeesAsync(1, queueId: queue);
        var readers = Enumerable
            .Range(0, 4)
            .Select(reader =>
                Task.Run(() =>
                {
                    for (var i = 0; i < 500; i++)
                    {
                        var queue = (i + (reader * 5)) % 20;
                        Assert.Equal($"{queue}.0", store.Bodies(queueId: queue)[0]);
                    }
                })
            )
            .ToArray();
        for (var i = 1; i < 20; i++)
        {
            for (var queue = 0; queue < 20; queue++) store.AppendOk(Message($"{queue}.{i}", queueId: queue));
        }

        await Task.WhenAll(readers);
        for (var queue = 0; queue < 20; queue++) await store.SeesAsync(20, queueId: queue);
    }

    [Fact]
    public async Task Many_changed_queues_are_synced_at_once()
    {
        if (!OperatingSystem.IsLinux()) Assert.Skip("Only Linux syncs a whole disk and tells of errors.");
        var device = new CountingDevice();
        await using var store = await OpenAsync(device, Options with { RootDirectory = Folder["store"] });
        for (var queue = 0; queue < Queues; queue++) store.AppendOk(Message("x", queueId: queue));
        for (var queue = 0; queue < Queues; queue++) await store.SeesAsync(1, queueId: queue);
        await store.DisposeAsync();
        Assert.Equal(1, device.VolumeFlushes);
        Assert.Equal(0, device.QueueFlushes);
    }

    private static void AssertHasAll(MessageStore store)
    {
        for (var queue = 0; queue < Queues; queue++) Assert.Equal([$"{queue}.0", $"{queue}.1", $"{queue}.2"], store.Bodies(queueId: queue));
    }

    private static int OpenFilesBelow(string folder)
    {
        var count = 0;
        foreach (var descriptor in new DirectoryInfo($"/proc/{Environment.ProcessId}/fd").EnumerateFileSystemInfos())
        {
            if (descriptor.LinkTarget is { } target && target.StartsWith(folder + '/', StringComparison.Ordinal)) count++;
        }

        return count;
    }

    /// <summary>The real disk, counting syncs.</summary>
    private sealed class CountingDevice : IStorageDevice
    {
        private readonly IStorageDevice _disk = new FileSystemDevice();
        private int _queueFlushes;
        private int _volumeFlushes;

        public int QueueFlushes => _queueFlushes;

        public int VolumeFlushes => _volumeFlushes;

        public bool FileExists(string path) => _disk.FileExists(path);

        public bool DirectoryExists(string path) => _disk.DirectoryExists(path);

        public IReadOnlyList<StorageEntry> List(string directory) => _disk.List(directory);

        public void CreateDirectory(string directory) => _disk.CreateDirectory(directory);

        public IStorageFile Open(string path, bool create) =>
            DevicePath.Of(path).Contains("/consumequeue/", StringComparison.Ordinal)
                ? new CountingFile(_disk.Open(path, create), () => Interlocked.Increment(ref _queueFlushes))
                : _disk.Open(path, create);

        public void DeleteFile(string path) => _disk.DeleteFile(path);

        public void DeleteDirectory(string directory) => _disk.DeleteDirectory(directory);

        public void Rename(string from, string to) => _disk.Rename(from, to);

        public void FlushDirectory(string directory) => _disk.FlushDirectory(directory);

        public IStorageVolume? OpenVolume(string directory) =>
            _disk.OpenVolume(directory) is { } volume ? new CountingVolume(volume, () => Interlocked.Increment(ref _volumeFlushes)) : null;

        public IDisposable? TryLock(string path) => _disk.TryLock(path);
    }

    private sealed class CountingVolume(IStorageVolume volume, Action onFlush) : IStorageVolume
    {
        public void Flush()
        {
            onFlush();
            volume.Flush();
        }

        public void Dispose() => volume.Dispose();
    }

    private sealed class CountingFile(IStorageFile file, Action onFlush) : IStorageFile
    {
        public long Length => file.Length;

        public void SetLength(long length) => file.SetLength(length);

        public void Write(long offset, ReadOnlySpan<byte> bytes) => file.Write(offset, bytes);

        public int Read(long offset, Span<byte> buffer) => file.Read(offset, buffer);

        public void Flush()
        {
            onFlush();
            file.Flush();
        }

        public void Dispose() => file.Dispose();
    }
}

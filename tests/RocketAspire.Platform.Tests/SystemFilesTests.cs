using RocketAspire.TestSupport;

namespace RocketAspire.Platform.Tests;

public sealed class SystemFilesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private static SystemFiles Files => SystemFiles.Current;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_file_is_replaced_although_a_scanner_reads_it_for_a_moment()
    {
        File.WriteAllText(_folder["state"], "old");
        File.WriteAllText(_folder["state.tmp"], "new");

        await WhileOpenAsync(_folder["state"], () => Files.Replace(_folder["state.tmp"], _folder["state"]));

        Assert.Equal("new", File.ReadAllText(_folder["state"]));
    }

    [Fact]
    public void A_user_saves_a_file_while_a_server_reads_it_and_the_server_reads_it_while_the_editor_has_it_open()
    {
        File.WriteAllText(_folder["rules"], "old");

        using (EditedFile.Open(_folder["rules"])) File.WriteAllText(_folder["rules"], "new");
        using var editor = new FileStream(_folder["rules"], FileMode.Open, FileAccess.Write, FileShare.Read);

        Assert.Equal("new", EditedFile.ReadText(_folder["rules"]));
        Assert.Equal("new"u8.ToArray(), EditedFile.ReadBytes(_folder["rules"]));
    }

    [Fact]
    public void A_new_file_gets_the_mode_of_the_old_one_whatever_the_umask_is()
    {
        if (OperatingSystem.IsWindows())
        {
            Assert.Skip("Windows has no file modes");
            return;
        }

        File.WriteAllText(_folder["old"], "");
        File.SetUnixFileMode(_folder["old"], (UnixFileMode)0b110_110_110);

        Files.CreatePrivateFile(_folder["new"], modeOf: _folder["old"]).Dispose();

        Assert.Equal((UnixFileMode)0b110_110_110, File.GetUnixFileMode(_folder["new"]));
    }

    [Fact]
    public async Task A_folder_is_deleted_although_a_scanner_reads_a_file_in_it_for_a_moment()
    {
        Directory.CreateDirectory(_folder["queue"]);
        File.WriteAllText(_folder["queue/0"], "");

        await WhileOpenAsync(_folder["queue/0"], () => Files.DeleteFolder(_folder["queue"]));

        Assert.False(Directory.Exists(_folder["queue"]));
    }

    [Fact]
    public void Replacing_by_a_missing_file_fails() =>
        Assert.Throws<FileNotFoundException>(() => Files.Replace(_folder["none"], _folder["state"]));

    [Fact]
    public void A_folder_tells_the_room_of_its_disk()
    {
        var room = Files.RoomOf(_folder.Path);

        Assert.InRange(room.AvailableBytes, 1, room.TotalBytes);
    }

    [Fact]
    public void The_boot_has_an_id_that_stays()
    {
        var id = Files.BootId();

        Assert.True(Guid.TryParse(id, out _), id);
        Assert.Equal(id, Files.BootId());
    }

    /// <summary>On Windows the change can't end before the file is closed; elsewhere it ends at once.</summary>
    private static async Task WhileOpenAsync(string path, Action change)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var changing = new Task(change, cancellationToken, TaskCreationOptions.LongRunning);
        using (File.OpenRead(path))
        {
            changing.Start(TaskScheduler.Default);
            // Blocks, since a busy thread pool would keep the file open for longer than the retries last.
            SpinWait.SpinUntil(() => changing.IsCompleted, TimeSpan.FromMilliseconds(200));
        }

        await changing.WaitAsync(Eventually.Limit, cancellationToken);
    }
}

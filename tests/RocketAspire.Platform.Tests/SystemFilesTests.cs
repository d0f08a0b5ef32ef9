using RocketAspire.TestSupport;

namespace RocketAspire.Platform.Tests;

public sealed class SystemFilesTests : TemporaryFolderCase
{
    private static SystemFiles Files => SystemFiles.Current;

    [Fact]
    public async Task A_file_is_replaced_although_a_scanner_reads_it_for_a_moment()
    {
        File.WriteAllText(Folder["state"], "old");
        File.WriteAllText(Folder["state.tmp"], "new");

        await WhileOpenAsync(Folder["state"], () => Files.Replace(Folder["state.tmp"], Folder["state"]));

        Assert.Equal("new", File.ReadAllText(Folder["state"]));
    }

    [Fact]
    public void A_user_saves_a_file_while_a_server_reads_it_and_the_server_reads_it_while_the_editor_has_it_open()
    {
        File.WriteAllText(Folder["rules"], "old");

        using (EditedFile.Open(Folder["rules"])) File.WriteAllText(Folder["rules"], "new");
        using var editor = new FileStream(Folder["rules"], FileMode.Open, FileAccess.Write, FileShare.Read);

        Assert.Equal("new", EditedFile.ReadText(Folder["rules"]));
        Assert.Equal("new"u8.ToArray(), EditedFile.ReadBytes(Folder["rules"]));
    }

    [Fact]
    public void A_new_file_gets_the_mode_of_the_old_one_whatever_the_umask_is()
    {
        if (OperatingSystem.IsWindows())
        {
            Assert.Skip("Windows has no file modes");
            return;
        }

        File.WriteAllText(Folder["old"], "");
        File.SetUnixFileMode(Folder["old"], (UnixFileMode)0b110_110_110);

        Files.CreatePrivateFile(Folder["new"], modeOf: Folder["old"]).Dispose();

        Assert.Equal((UnixFileMode)0b110_110_110, File.GetUnixFileMode(Folder["new"]));
    }

    [Fact]
    public async Task A_folder_is_deleted_although_a_scanner_reads_a_file_in_it_for_a_moment()
    {
        Directory.CreateDirectory(Folder["queue"]);
        File.WriteAllText(Folder["queue/0"], "");

        await WhileOpenAsync(Folder["queue/0"], () => Files.DeleteFolder(Folder["queue"]));

        Assert.False(Directory.Exists(Folder["queue"]));
    }

    [Fact]
    public void Replacing_by_a_missing_file_fails() =>
        Assert.Throws<FileNotFoundException>(() => Files.Replace(Folder["none"], Folder["state"]));

    [Fact]
    public void A_folder_tells_the_room_of_its_disk()
    {
        var room = Files.RoomOf(Folder.Path);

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

using RocketAspire.TestSupport;

namespace RocketAspire.Platform.Tests;

public sealed class ScratchFolderTests : IDisposable
{
    private readonly TemporaryFolder _temporary = new();

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public void The_folder_of_a_killed_run_is_removed()
    {
        var left = Left("rocketmq-up-a");

        ScratchFolder.RemoveAbandoned(_temporary.Path);

        Assert.False(Directory.Exists(left));
    }

    [Fact]
    public void The_folder_of_a_killed_run_stays_when_a_node_has_failed_in_it()
    {
        var left = Left("rocketaspire-a");
        Assert.Equal(left, ScratchFolder.KeepAfterFailure(Path.Combine(left, "broker-a", "store"), "a reason"));

        ScratchFolder.RemoveAbandoned(_temporary.Path);

        Assert.True(ScratchFolder.HasFailure(left));
    }

    [Fact]
    public void A_failure_in_a_folder_of_the_user_writes_nothing() =>
        Assert.Null(ScratchFolder.KeepAfterFailure(Directory.CreateDirectory(_temporary["rocketmq"]).FullName, "a reason"));

    [Fact]
    public void A_folder_stays_while_its_run_lasts_and_goes_with_it()
    {
        var path = _temporary["rocketaspire-a"];
        using (ScratchFolder.CreateAt(path))
        {
            File.WriteAllText(Path.Combine(path, "data"), "kept");
            ScratchFolder.RemoveAbandoned(_temporary.Path);
            Assert.Equal("kept", File.ReadAllText(Path.Combine(path, "data")));
        }

        Assert.False(Directory.Exists(path));
    }

    [Fact]
    public async Task A_run_removes_its_folder_while_other_runs_look_for_abandoned_ones()
    {
        using var done = new CancellationTokenSource();
        var others = Task.Factory.StartNew(
            () =>
            {
                while (!done.IsCancellationRequested) ScratchFolder.RemoveAbandoned(_temporary.Path);
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            for (var run = 0; run < 20; run++)
            {
                using var folder = ScratchFolder.CreateAt(_temporary[$"rocketmq-up-{run}"]);
                for (var i = 0; i < 20; i++) Directory.CreateDirectory(Path.Combine(folder.Path, $"broker-{i}", "store"));
            }
        }
        finally
        {
            await done.CancelAsync();
            await others;
        }

        Assert.Empty(Directory.GetDirectories(_temporary.Path));
    }

    [Fact]
    public void A_lock_protects_the_folder_of_an_owner_in_another_container()
    {
        var left = Left("rocketmq-up-a");
        using var held = new FileStream(Path.Combine(left, ".owner"), FileMode.Open, FileAccess.Write, FileShare.None);

        ScratchFolder.RemoveAbandoned(_temporary.Path);

        Assert.True(HasData(left));
    }

    [Fact]
    public void A_folder_that_the_user_has_made_renamed_or_named_for_kept_data_stays()
    {
        var own = Left("rocketmq-data");
        File.Delete(Path.Combine(own, ".owner"));
        var renamed = _temporary["rocketmq-up-saved"];
        Directory.Move(Left("rocketmq-up-a"), renamed);
        var named = Left("rocketmq-up-b");
        ScratchFolder.Keep(Path.Combine(named, "store"));

        ScratchFolder.RemoveAbandoned(_temporary.Path);

        Assert.All([own, renamed, named], static folder => Assert.True(HasData(folder), folder));
    }

    [Fact]
    public void A_folder_that_is_named_through_a_link_is_kept()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "only administrators create links on Windows");
        var named = Left("rocketmq-up-a");
        Directory.CreateSymbolicLink(_temporary["data"], Path.Combine(named, "store"));

        ScratchFolder.Keep(_temporary["data"]);
        ScratchFolder.RemoveAbandoned(_temporary.Path);

        Assert.True(HasData(named));
    }

    [Fact]
    public void The_folder_of_another_user_stays()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "only root on Linux meets folders of other users");
        var left = Left("rocketmq-up-a");
        SystemFiles.Current.SetOwner(left, user: 4711, group: 4711);

        ScratchFolder.RemoveAbandoned(_temporary.Path);

        Assert.True(HasData(left));
    }

    private static bool HasData(string folder) => File.Exists(Path.Combine(folder, "store", "data"));

    private string Left(string name)
    {
        var folder = _temporary[name];
        Directory.CreateDirectory(Path.Combine(folder, "store"));
        File.WriteAllText(Path.Combine(folder, "store", "data"), "");
        File.WriteAllText(Path.Combine(folder, ".owner"), name);
        return folder;
    }
}

using RocketAspire.Production.Stores;

namespace RocketAspire.Tool.Tests.Recovery;

public sealed class StoreCopyTests : IDisposable
{
    private const int LogEnd = 19;

    private static readonly string[] OfSlave = ["abort=", "commitlog/08=bbbbbbbb", "commitlog/16=ccc", "config/topics.json=x"];

    private readonly LocalStores _stores = new();

    public StoreCopyTests()
    {
        _stores.WriteLog("survivor/commitlog", "-|bbbbbbbb|ccchalf|");
        foreach (var file in (string[])["config/topics.json", "config/timercheck", "consumequeue/Orders/0/0", "lock", "replaced-1/lock"])
            _stores.Write("survivor/" + file, "x");
    }

    public void Dispose() => _stores.Dispose();

    [Fact]
    public async Task A_slave_gets_the_log_up_to_its_reported_end_and_no_timer_checkpoint()
    {
        var before = _stores.Files("survivor");

        Assert.Empty(await CopyAsync(_stores.Open("slave")));

        Assert.Equal(OfSlave, _stores.Files("slave"));
        Assert.Equal(before, _stores.Files("survivor"));
    }

    [Fact]
    public async Task A_master_also_gets_queues_and_timers()
    {
        await CopyAsync(_stores.Open("master"));

        Assert.Equivalent(OfSlave.Concat(["config/timercheck=x", "consumequeue/Orders/0/0=x"]), _stores.Files("master"), strict: true);
    }

    [Fact]
    public async Task A_DLedger_node_gets_the_log_under_its_own_id_and_not_the_vote_of_the_survivor()
    {
        _stores.UsesDLedger = true;
        Directory.Delete(_stores["survivor/commitlog"], recursive: true);
        _stores.WriteLog("survivor/commitlog", "-|bbbbbbbb");
        _stores.WriteLog("survivor/dledger-survivor/data", "-|-|ccchalf");
        _stores.Write("survivor/dledger-survivor/currterm", "x");

        await CopyAsync(_stores.Open("n1"));

        Assert.Equal(["commitlog/08=bbbbbbbb", "config/topics.json=x", "dledger-n1/data/16=ccc"], _stores.Files("n1"));
    }

    [Fact]
    public async Task A_second_run_removes_a_partial_copy_keeps_the_former_store_and_ends_the_first_run()
    {
        _stores.WriteLog("slave/commitlog", "own");
        var first = _stores.Open("slave");
        var aside = Assert.Single(await first.RunAsync("begin"));
        _stores.WriteLog("slave/commitlog", "part");
        Assert.True((await first.InspectAsync()).IsPartialCopy);

        Assert.Empty(await CopyAsync(_stores.Open("slave")));

        Assert.Equal([.. OfSlave, Path.GetFileName(aside) + "/commitlog/00=own"], _stores.Files("slave"));
        Assert.Contains("another recovery", (await Assert.ThrowsAsync<ToolException>(() => first.RunAsync("receive"))).Message);
    }

    [Theory]
    [InlineData("moving 1")]
    [InlineData("held")]
    [InlineData("")]
    [InlineData("copying 1")]
    public async Task No_marker_lets_a_store_that_has_run_be_deleted(string marker)
    {
        _stores.WriteLog("slave/commitlog", "own");
        _stores.Write("slave/lock", "x");
        _stores.Write("slave/recovering", marker + "\n");

        var aside = Assert.Single(await CopyAsync(_stores.Open("slave")));

        Assert.Equal(["commitlog/00=own", "lock=x"], _stores.Files(aside));
    }

    [Fact]
    public async Task A_log_keeps_its_disks_and_another_node_keeps_its_folder_inside_the_store()
    {
        var neighbour = _stores.Open("slave/neighbour").Node;
        _stores.Write("slave/neighbour/checkpoint", "x");
        _stores.WriteLog("disk1", "own");
        Directory.CreateSymbolicLink(_stores["slave/commitlog"], _stores["disk1"]);

        var aside = await CopyAsync(_stores.Open("slave", $"{_stores["slave/commitlog"]},{_stores["disk2"]}", neighbour));

        Assert.Equal(["00=own"], _stores.Files(Assert.Single(aside)));
        Assert.Equal(["16=ccc"], _stores.Files("disk1"));
        Assert.Equal(["08=bbbbbbbb"], _stores.Files("disk2"));
        Assert.Equal(["checkpoint=x"], _stores.Files("slave/neighbour"));
    }

    [Fact]
    public async Task A_file_that_expires_during_the_copy_leaves_a_store_that_does_not_start()
    {
        var target = _stores.Open("slave");

        await Assert.ThrowsAsync<ToolException>(() => CopyAsync(target, static state => File.Delete(state.Log[0].Path)));

        Assert.True((await target.InspectAsync()).IsPartialCopy);
    }

    [Theory]
    [InlineData("send_derived")]
    [InlineData("send_tables")]
    public async Task An_archive_that_is_cut_between_two_files_fails_although_its_sender_ends_with_0(string step)
    {
        // The header of the first folder takes one block of tar.
        _stores.Shell = ["bash", "-c", "exec 3> >(head -c 512; exec >&-; cat >/dev/null); exec bash -s >&3"];
        using var sender = _stores.Open("survivor").Start(step);
        _stores.Shell = ["bash", "-s"];
        using var receiver = _stores.Open("master").Start("unpack", _stores["master"]);

        var failure = await Assert.ThrowsAsync<ToolException>(() => sender.PipeToAsync(receiver, static _ => { }));

        Assert.EndsWith("has dropped the end of its output", failure.Message);
    }

    [Fact]
    public void A_sender_runs_until_its_output_was_read_and_its_input_is_closed()
    {
        using var step = _stores.Open("survivor").Start("printf", "whole");
        var buffer = new byte[64];

        Assert.Equal("whole"u8, buffer.AsSpan(0, step.Read(buffer)));
        // More than a pipe holds, so the step must still be reading.
        Assert.True(step.TryWrite(new byte[1 << 20]));
    }

    [Fact]
    public async Task A_store_that_a_process_has_open_stays_as_it_is()
    {
        var target = _stores.Open("slave");
        _stores.Write("slave/lock", "x");
        await using var open = File.OpenRead(_stores["slave/lock"]);

        Assert.Contains("still has", (await Assert.ThrowsAsync<ToolException>(() => CopyAsync(target))).Message);

        Assert.Equal(["lock=x"], _stores.Files("slave"));
    }

    [Fact]
    public async Task A_replica_gets_the_named_queues_of_its_leader_and_keeps_its_own_aside()
    {
        var target = _stores.Open("slave");
        _stores.Write("survivor/checkpoint", "x");
        foreach (var queue in (string[])["Deleted/0", "Orders/0", "Orders/1"]) _stores.Write($"slave/consumequeue/{queue}/0", "own");
        using var receiver = target.Start("receive_queues");
        using var sender = _stores.Open("survivor").Start("send_queues", "Deleted/0", "Orders/0");
        await sender.PipeToAsync(receiver, static _ => { });

        await target.RunAsync("replace_queues", "Deleted/0", "Orders/0");

        Assert.Equal(["Orders/0/0=x", "Orders/1/0=own"], _stores.Files("slave/consumequeue"));
        var aside = Assert.Single(Directory.GetDirectories(_stores["slave"], "re*"));
        Assert.Equal(["Deleted/0/0=own", "Orders/0/0=own"], _stores.Files(aside + "/consumequeue"));
    }

    [Theory]
    [InlineData("-|bbbbbbbb|ccc|", 0, null)]
    [InlineData("-|-|ccchalf", 0, null)]
    [InlineData("-|bbb", 0, null)]
    [InlineData("-|bbbbbbbb|ccchalf||", 0, null)]
    [InlineData("aaaaaaaa|bbbbbbbb", 1000, null)]
    [InlineData("aaaaaaaa|bbbbbbbb", 0, 0)]
    [InlineData("-|bbXbbbbb|ccc", 0, 10)]
    [InlineData("-|bbbbbbbb|ccchalfX", 0, 23)]
    [InlineData("-|bbbbbbbb|c\0\0X", 0, 17)]
    public async Task The_comparison_finds_each_byte_that_only_the_target_has(string log, int ageHours, int? expected)
    {
        var target = _stores.Open("master");
        _stores.WriteLog("master/commitlog", log);
        foreach (var file in Directory.GetFiles(_stores["master/commitlog"]))
            File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddHours(-ageHours));

        var comparison = new ByteComparison(target, _stores.Open("survivor"), static _ => { });

        Assert.Equal(expected, await comparison.FirstOwnByteAsync(await target.InspectAsync(), end: null));
    }

    [Fact]
    public void Two_copies_must_fit_on_their_disk_together_below_the_limit_at_which_a_broker_deletes()
    {
        const string Empty = "stage none\nnow 0\ndisk store 0 1000 /dev/a\ndisk 0 0 1000 /dev/a\n";
        var ofSource = StoreState.Parse(Empty + $"log 0 1048576 0 /{0:D20}");
        var space = new DiskSpace();
        space.Reserve(_stores.Open("master"), StoreState.Parse(Empty), ofSource, logEnd: 450 * 1024);

        var refusal = Assert.Throws<ToolException>(
            () => space.Reserve(_stores.Open("slave"), StoreState.Parse(Empty), ofSource, logEnd: 450 * 1024));

        Assert.Contains("/dev/a of slave has too little free space", refusal.Message);
    }

    /// <returns>The folders with the target's former files.</returns>
    private async Task<string[]> CopyAsync(NodeStore target, Action<StoreState>? afterListing = null)
    {
        var source = _stores.Open("survivor");
        var copy = new StoreCopy(source, target, TimeProvider.System, static _ => { });
        var aside = await target.RunAsync("begin");
        var state = await source.InspectAsync();
        afterListing?.Invoke(state);
        await copy.RunAsync(state, LogEnd);
        await copy.FinishAsync(hasAllQueues: false);
        return aside;
    }
}

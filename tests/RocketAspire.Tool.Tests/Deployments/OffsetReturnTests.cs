using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>What a restarted master gets back of the offsets that groups have reached on its slave.</summary>
public sealed class OffsetReturnTests : TemporaryFolderCase
{
    private static readonly OffsetKey Billing = new("Billing", "Orders", 0);

    /// <param name="readings">After a handover of the offset 10: <c>m</c> or <c>s</c> with an offset, or <c>away</c>.</param>
    [Theory]
    [InlineData("away s50 m10", 50L)]
    [InlineData("away s50 s10 m10", 50L)]
    [InlineData("m11 away s50 m12", 50L)]
    [InlineData("away m10 s50 m10", 50L)]
    [InlineData("away s10 m10", null)]
    [InlineData("away s50 s5 s10 m10", null)]
    [InlineData("away s50 m30", null)]
    [InlineData("away s50 m60", null)]
    [InlineData("away s50 m0 s60 m0", null)]
    [InlineData("m0 away s50 m0", null)]
    [InlineData("m11 away s50 m12 m30", null)]
    public void The_master_gets_only_progress_of_a_slave_and_only_while_its_own_offset_is_unchanged(string readings, long? due)
    {
        var progress = new SlaveProgress(At(10), [At(10)]);

        foreach (var reading in readings.Split(' '))
        {
            var offsets = long.TryParse(reading[1..], out var offset) ? At(offset) : null;
            if (reading[0] == 's') progress.NoteSlave(offsets!);
            else progress.NoteMaster(offsets);
        }

        Assert.Equal(due, progress.Due.Select(static one => (long?)one.AtSlave).SingleOrDefault());
    }

    [Fact]
    public void The_last_commit_of_a_connected_group_before_the_stop_is_no_change()
    {
        var progress = new SlaveProgress(At(10), [At(10)], Billing.Group);
        Assert.True(progress.HasConsumers);

        progress.NoteMaster(null);
        progress.NoteSlave(At(9000));
        progress.NoteMaster(At(12));

        Assert.Equal([new(Billing, 12, 9000)], progress.Due);
    }

    [Fact]
    public void An_offset_that_the_slave_had_before_the_handover_is_no_progress()
    {
        var progress = new SlaveProgress(new Dictionary<OffsetKey, long>(), [At(50)]);

        progress.NoteSlave(At(50));

        Assert.Empty(progress.Due);
    }

    [Theory]
    [InlineData(3, false, 3, "copied 1 consumer offset (Billing in Orders) back to broker-a")]
    [InlineData(3, true, 3, "copied 1 consumer offset (Billing in Orders) back to broker-a")]
    [InlineData(9, false, 1, "it has reached 9 on a slave, and broker-a keeps 1: the master's queue ends at 3")]
    public async Task A_restart_carries_back_what_a_group_has_read_from_the_slave(long read, bool isInterrupted, long kept, string line)
    {
        // Like Apache's, this master takes no offsets from its slave by itself.
        await using var server = await RocketMQTestServer.StartAsync(new() { SlavesPerMaster = 1, BehaveLike = "5.3" }, Ct);
        await EngineReplicationTests.ConsumeAsync(server);
        for (var i = 0; i < 2; i++) await server.SendAsync(new("Orders", "more"u8.ToArray()), Ct);
        var master = server.Brokers.Single(static one => one.IsMaster);
        await EngineDeployment.RecordAsync(server, Folder);
        using var interruption = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        using var deployment = new EngineDeployment(FormerFolder.Open(Folder.Path), server);
        deployment.Stopped = async _ =>
        {
            await deployment.CommitAtSlaveAsync(read);
            if (isInterrupted) await interruption.CancelAsync();
        };
        var options = new RocketMQClientOptions { NameServers = [server.ConnectionString], RequestTimeout = Eventually.Limit };
        List<string> said = [];
        var restart = new RollingRestart(deployment, options, new(Eventually.Limit), said.Add) { Named = { master.Name } };

        var failure = await Record.ExceptionAsync(() => restart.RunAsync(interruption.Token));

        Assert.True(isInterrupted ? failure is OperationCanceledException : failure is null, failure?.ToString());
        Assert.Equal(kept, await server.Admin.Groups.GetOffsetAsync(master.Address, "Orders", 0, "Billing", Ct));
        Assert.Contains(said, one => one.Contains(line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_restart_that_finds_the_master_stopped_lists_what_the_slave_is_ahead_and_copies_nothing()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { SlavesPerMaster = 1, BehaveLike = "5.3" }, Ct);
        await EngineReplicationTests.ConsumeAsync(server);
        await server.SendAsync(new("Orders", "more"u8.ToArray()), Ct);
        await EngineDeployment.RecordAsync(server, Folder);
        using var deployment = new EngineDeployment(FormerFolder.Open(Folder.Path), server);
        var (master, slave) = (deployment.Record.Find("broker-a")!, deployment.Record.Find("broker-a-s")!);
        await Eventually.TrueAsync("the slave's copy", async () =>
            await server.Admin.Groups.GetOffsetAsync(slave.Address, "Orders", 0, "Billing", Ct) == 1);
        await deployment.StopAsync(master, Ct);
        await server.Admin.Groups.SetOffsetAsync(slave.Address, "Orders", 0, "Billing", 2, Ct);
        var options = new RocketMQClientOptions { NameServers = [server.ConnectionString], RequestTimeout = Eventually.Limit };
        List<string> said = [];

        await new RollingRestart(deployment, options, new(Eventually.Limit), said.Add).RunAsync(Ct);

        Assert.Contains(said, static line => line.Contains("reached 2 on a slave, and broker-a keeps 1", StringComparison.Ordinal));
        Assert.Equal(1, await server.Admin.Groups.GetOffsetAsync(master.Address, "Orders", 0, "Billing", Ct));
    }

    private static Dictionary<OffsetKey, long> At(long offset) => new() { [Billing] = offset };
}

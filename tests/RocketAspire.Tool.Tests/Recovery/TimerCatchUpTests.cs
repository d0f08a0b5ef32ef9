using RocketAspire.Clusters.Waits;
using RocketAspire.Production.Running;
using RocketAspire.Tool.Tests.Deployments;
using static RocketAspire.Tool.Tests.Recovery.StubHosts;

namespace RocketAspire.Tool.Tests.Recovery;

/// <summary>A replica has read none of its 1,000 timers, and each look at it takes longer than the limit of the wait.</summary>
public sealed class TimerCatchUpTests
{
    private const int NewPerLook = 10;

    private long _read;

    [Fact]
    public async Task The_wait_lasts_while_the_replica_reads_and_does_not_include_later_timers()
    {
        await AwaitAsync(readPerLook: 201);

        Assert.Equal(1206, _read);
    }

    [Fact]
    public async Task A_replica_that_reads_nothing_fails()
    {
        var failure = await Assert.ThrowsAsync<ToolException>(() => AwaitAsync(readPerLook: 0));

        Assert.EndsWith("it has yet to read 1010 timers, and would repeat them as the leader", failure.Message);
    }

    private async Task AwaitAsync(int readPerLook)
    {
        await using var hosts = await StartAsync();
        var (time, store, end) = (new SkippingTime(), hosts.Nodes.Stores[Slave], 1000);
        store.Runtime["timerOffsetBehind"] = $"{end}";
        store.Queue = _ =>
        {
            time.Skip(TimeSpan.FromMinutes(2));
            (end, _read) = (end + NewPerLook, _read + readPerLook);
            store.Runtime["timerOffsetBehind"] = $"{end - _read}";
            return new(0, end, 1);
        };
        await using var cluster = await hosts.LookAsync();

        var wait = new LimitedWait(TimeSpan.FromMinutes(1), time);
        var catchUp = new TimerCatchUp(cluster.Connection, wait, Ct);
        await catchUp.AwaitAsync(cluster.ReplicasOf(Master)!.Copies);
    }
}

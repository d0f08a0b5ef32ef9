using RocketAspire.Publishing.Tests.Guard;

namespace RocketAspire.Publishing.Long.Tests.Containers;

/// <summary>When a master starts without the answer of its slave.</summary>
public sealed class UnheldMasterTests : IDisposable
{
    private const string Waiting = "waiting: broker-a has a new store";

    private readonly GuardedContainer _master = new();
    private readonly StandInReplica _slave = new();

    private string Slaves => $"#guard.slaves=broker-a-s=127.0.0.1:{_slave.Port}";

    public void Dispose()
    {
        _master.Dispose();
        _slave.Dispose();
    }

    [Theory]
    [InlineData(GuardedContainer.FirstLogFile)]
    [InlineData("second disk/00000000001073741824")]
    [InlineData("store/checkpoint")]
    public async Task A_store_that_has_run_never_waits(string file)
    {
        _master.Write(file);

        _master.Start(Slaves, $"storePathCommitLog={_master["store/commitlog"]},{_master["second disk"]}");

        await _master.LaunchesAsync();
    }

    [Fact]
    public async Task The_override_starts_a_waiting_master_once()
    {
        _master.Start(Slaves);
        await _master.HoldsAsync(Waiting);

        _master.Write("store/start-empty");
        await _master.LaunchesAsync();

        _master.Start(Slaves);
        await _master.HoldsAsync(Waiting);
    }
}

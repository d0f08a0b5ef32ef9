using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests.Guard;

public sealed class EmptyMasterTests : IDisposable
{
    private const string Waiting = "waiting: broker-a has a new store";
    private const string Partial = "refused: the store of broker-a is a partial copy";
    private const string Refusal = "refused: broker-a has an empty store, and its slave broker-a-s has messages that a start would lose; "
        + "run rocketmq recover FOLDER broker-a";

    private readonly GuardedContainer _master = new();
    private readonly StandInReplica _slave = new();

    private string Slaves => $"#guard.slaves=broker-a-s=127.0.0.1:{_slave.Port}";

    public void Dispose()
    {
        _master.Dispose();
        _slave.Dispose();
    }

    [Fact]
    public async Task A_new_master_waits_until_each_slave_confirms_that_it_is_empty()
    {
        using var second = new StandInReplica();
        _slave.Listen();
        _master.Start($"{Slaves} second=127.0.0.1:{second.Port}");
        await _master.HoldsAsync("no answer yet from second at");

        second.Listen();

        await _master.LaunchesAsync();
    }

    [Theory]
    [InlineData(0, 100, false)]
    [InlineData(0, 100, true)]
    [InlineData(StandInReplica.FileBytes, 0, false)]
    public async Task A_slave_with_a_log_refuses_an_empty_master(long start, int bytes, bool beginsWithHeartbeat)
    {
        (_slave.Start, _slave.Log, _slave.BeginsWithHeartbeat) = (start, new byte[bytes], beginsWithHeartbeat);
        _slave.Listen();

        _master.Start(Slaves);

        await _master.HoldsAsync(Refusal);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task A_closed_or_silent_connection_is_no_answer(int frames, bool isSilent)
    {
        _slave.MostFrames = frames;
        if (isSilent) _slave.Pause = new TaskCompletionSource().Task;
        _slave.Listen();

        _master.Start(Slaves);

        await _master.HoldsAsync(Waiting);
    }

    [Theory]
    [InlineData("store/checkpoint", "store/consumequeue/Orders/0/00000000000000000000")]
    [InlineData("store/replaced-1/checkpoint", "store/replaced-1/commitlog/00000000000000000000")]
    public async Task A_store_whose_log_is_lost_or_set_aside_counts_as_new(string checkpoint, string file)
    {
        _master.Write(checkpoint);
        _master.Write(file);

        _master.Start(Slaves);

        await _master.HoldsAsync(Waiting);
    }

    [Fact]
    public async Task A_refused_master_starts_only_when_a_recovery_has_removed_its_marker()
    {
        _slave.Log = new byte[100];
        _slave.Listen();
        _master.Start(Slaves);
        await _master.HoldsAsync(Refusal);

        _master.Write(GuardedContainer.FirstLogFile);
        await _master.HoldsAsync("refused: files have arrived");
        _master.Write("store/recovering");
        await _master.HoldsAsync(Partial);
        File.Delete(_master["store/recovering"]);

        await _master.LaunchesAsync();
    }

    [Fact]
    public async Task A_recovery_that_begins_during_the_question_holds_the_master()
    {
        var answer = new TaskCompletionSource();
        _slave.Pause = answer.Task;
        _slave.Listen();
        _master.Start(Slaves);
        await Eventually.TrueAsync("the master asks", () => !_slave.Reports.IsEmpty);

        _master.Write("store/recovering");
        answer.SetResult();

        await _master.HoldsAsync(Partial);
    }

    [Fact]
    public async Task Our_own_engine_asks_no_slave_but_starts_on_no_partial_copy_even_with_the_override()
    {
        File.Delete(_master[GuardedContainer.Jar]);
        _master.Write("store/recovering");
        _master.Write("store/start-empty");
        _master.Start(Slaves);
        await _master.HoldsAsync(Partial);
        Assert.False(File.Exists(_master["store/start-empty"]));

        File.Delete(_master["store/recovering"]);

        await _master.LaunchesAsync();
    }
}

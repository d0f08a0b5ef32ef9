using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Tables;

namespace RocketAspire.Broker.Tests.Replication;

public sealed class HeldProgressTests
{
    private readonly ConsumerOffsetTable _table = new();
    private readonly HeldProgress _held;

    public HeldProgressTests()
    {
        _held = new(_table);
        _table.Commit("readers", "Orders", 0, 10);
    }

    private long Offset => _table.Query("readers", "Orders", 0);

    [Fact]
    public void A_step_forward_waits_for_its_own_end_of_the_log_while_later_ones_arrive()
    {
        Receive(20, logEnd: 100);
        Receive(30, logEnd: 200);
        Receive(40, logEnd: 300);

        Assert.Equal([10, 20, 20, 40], ((long[])[99, 100, 299, 300]).Select(OffsetAt));
        Assert.True(_held.IsEmpty);
    }

    [Theory]
    [InlineData(5L, 5, 5)]
    [InlineData(15L, 10, 15)]
    [InlineData(null, -1, -1)]
    public void A_step_back_or_a_removal_ends_the_steps_that_wait(long? offset, long atOnce, long atLast)
    {
        Receive(20, logEnd: 100);
        Receive(offset, logEnd: 200);

        Assert.Equal([atOnce, atOnce, atLast], ((long[])[0, 100, 200]).Select(OffsetAt));
    }

    [Fact]
    public void A_whole_table_removes_what_it_lacks_and_a_first_offset_begins_at_0()
    {
        var ofMaster = new ConsumerOffsetTable();
        ofMaster.Commit("packers", "Orders", 0, 7);

        _held.AddWholeTable(ofMaster.ToJson(), logEnd: 100);

        Assert.Equal((-1, 0), (Offset, _table.Query("packers", "Orders", 0)));
        _held.Release(100);
        Assert.Equal(ofMaster.ToJson(), _table.ToJson());
    }

    private void Receive(long? offset, long logEnd)
    {
        _held.Add([new("Orders@readers@0", offset is { } value ? OffsetJson.Of(value) : null)], logEnd);
        _held.Release(0);
    }

    private long OffsetAt(long logEnd)
    {
        _held.Release(logEnd);
        return Offset;
    }
}

using RocketAspire.Client;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Replication.TableChangesToSlaveTests;

namespace RocketAspire.Broker.Long.Tests;

public sealed class LargeTableTests
{
    // With names of 1,000 characters the table takes more than 16 MiB.
    private const int ManyOffsets = 17_000;

    [Fact]
    public async Task Tables_that_no_frame_holds_reach_a_new_slave_and_return_to_a_master_that_lost_its_store()
    {
        var master = await StartMasterAsync();
        for (var i = 0; i < ManyOffsets; i++) master.Node.Tables.ConsumerOffsets.Commit(LongName(i), "Orders", i, 0);
        await using var slave = await StartSlaveAsync(master);
        await using (master)
        {
            Assert.InRange(master.Node.Tables.ConsumerOffsets.ToJson().Length, 16 * 1024 * 1024, int.MaxValue);
            await Eventually.TrueAsync("the slave to have all offsets", () => HasAll(slave));
            await Eventually.TrueAsync("a send", async () => (await master.SendAsync("Fresh", "one")).Code == ResponseCode.Success);
            await Eventually.TrueAsync("the slave to know a new topic", () => slave.Node.Tables.Topics.Find("Fresh") is not null);
        }

        await using var emptied = await StartMasterAsync();
        slave.Follow(emptied);
        await Eventually.TrueAsync("the master to have all offsets again", () => HasAll(emptied));

        static bool HasAll(TestBroker broker) =>
            Enumerable.Range(0, ManyOffsets).All(i => broker.Node.Tables.ConsumerOffsets.Query(LongName(i), "Orders", i) == 0);
    }

    private static string LongName(int i) => $"{i}".PadRight(1000, 'g');
}

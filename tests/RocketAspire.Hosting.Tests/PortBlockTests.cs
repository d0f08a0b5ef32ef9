using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;

namespace RocketAspire.Hosting.Tests;

public sealed class PortBlockTests
{
    private const int LinuxEphemeralStart = 32_768;

    [Fact]
    public void Blocks_share_no_port_and_stay_below_the_ports_of_services()
    {
        const int WindowsEphemeralStart = 49_152;
        var offsets = PortBlock.Offsets(WindowsEphemeralStart).ToList();
        Assert.True(offsets.Count >= 48, $"only {offsets.Count} blocks");
        var owner = new Dictionary<int, int>();
        foreach (var offset in offsets)
        {
            var plan = ClusterPlan.Named("2m-2s-sync", "c")!;
            var ports = TopologyPlanner.Place(plan, new LocalPlacement("127.0.0.1", offset, "/data"), out _)!.Ports().Select(p => p.Port)
                // Peers and health of four brokers, the leader's address, console, proxy, dashboard and telemetry come later, at their
                // places.
                .Concat(Enumerable.Range(0, 4).SelectMany(i => (int[])[10911 + 1000 * i + 20 + offset, 10911 + 1000 * i + 4 + offset]))
                .Concat(((int[])[14911, 8081, 8082, 18888, 18889, 18890]).Select(p => p + offset));
            foreach (var port in ports.Distinct())
            {
                Assert.InRange(port, 1024, PortBlock.End - 1);
                Assert.True(owner.TryAdd(port, offset), $"port {port} belongs to the blocks {owner.GetValueOrDefault(port)} and {offset}");
            }
        }
    }

    [Fact]
    public void A_block_belongs_to_one_until_it_is_given_back()
    {
        using var one = PortBlock.Reserve(_ => true);
        using (var two = PortBlock.Reserve(_ => true)) Assert.NotEqual(one.Offset, two.Offset);
        var asked = new List<int>();
        using var three = PortBlock.Reserve(offset =>
        {
            asked.Add(offset);
            return asked.Count > 2;
        });
        Assert.DoesNotContain(one.Offset, asked);
        Assert.Equal(3, asked.Distinct().Count());
    }

    [Theory]
    [InlineData("2m-2s-sync")]
    [InlineData("dledger")]
    public async Task Test_servers_avoid_the_ports_of_an_AppHost_whose_nodes_do_not_run(string topology)
    {
        await using var builder = DistributedApplicationTestingBuilder.Create("--port-offset", "auto");
        var cluster = builder.AddRocketMQ("rocketmq").WithTopology(topology).WithNameServers(5).Resource;

        // A process takes the blocks in turn.
        for (var i = 0; i < PortRange.Default.Blocks; i++)
        {
            using var ofTestServer = ReserveForTestServer(_ => true);
            AssertApart(cluster.Topology!, ofTestServer);
        }
    }

    [Fact]
    public void AppHosts_avoid_the_ports_of_a_test_server_whose_nodes_do_not_run()
    {
        using var ofTestServer = ReserveForTestServer(first => first < 14_000);
        var plan = ClusterPlan.Named("2m-2s-sync", "c")!;

        for (var i = 0; i < PortBlock.Offsets(LinuxEphemeralStart).Count(); i++)
        {
            using var block = PortBlock.Reserve(_ => true);
            AssertApart(TopologyPlanner.Place(plan, new LocalPlacement("127.0.0.1", block.Offset, "/data"), out _)!, ofTestServer);
        }
    }

    [Fact]
    public void A_test_server_takes_a_claimed_block_when_there_is_no_other()
    {
        var (folder, range) = (PortBlock.Folder(), PortRange.Default);
        using var ofAppHost = PortBlock.Reserve(offset => offset < 10_000);

        using var block = PortBlock.TryReserve(range.First, range.Blocks, first => PortClaims.IsClaimed(folder, first));

        Assert.NotNull(block);
    }

    [Fact]
    public void All_blocks_taken_is_one_line() =>
        Assert.StartsWith(
            "--port-offset auto: all ",
            Assert.Throws<RocketMQSettingException>(() => PortBlock.Reserve(_ => false)).Message,
            StringComparison.Ordinal
        );

    private static PortBlock ReserveForTestServer(Func<int, bool> isFree) =>
        PortBlock.TryReserve(PortRange.Default.First, PortRange.Default.Blocks, isFree)!;

    private static void AssertApart(ClusterTopology topology, PortBlock block) =>
        Assert.All(topology.Ports(), used => Assert.NotInRange(used.Port, block.Offset, block.Offset + PortBlock.Size - 1));
}

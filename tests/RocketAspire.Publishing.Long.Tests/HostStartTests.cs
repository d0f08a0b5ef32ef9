using System.Net;
using System.Net.Sockets;
using RocketAspire.Publishing.Tests.Hosts;

namespace RocketAspire.Publishing.Long.Tests;

/// <summary>What <c>start.sh</c> says when a node can't start.</summary>
public sealed class HostStartTests : HostScriptsCase
{
    [Fact]
    public async Task A_taken_port_an_open_store_and_a_node_that_ends_at_once_are_told()
    {
        Publish();
        File.WriteAllText(Folder["rocketmq/bin/mqbroker"], "echo no Java here; exit 1\n");
        await InstallAsync();
        using (var held = new TcpListener(IPAddress.Loopback, Port(9876)))
        {
            held.Start();
            var (status, said) = await RunAsync("start.sh");
            Assert.Equal(2, status);
            Assert.StartsWith($"start.sh: port {Port(9876)} of namesrv-1 is taken by another process (", said);
            Assert.Contains($", id {Environment.ProcessId}); if that is this node, ", said);
            Assert.Contains($"run 'kill {Environment.ProcessId}' (mqshutdown would end each node", said);
        }

        var store = Directory.CreateDirectory(Folder["root/data/rocketmq/broker-a/store"]).FullName;
        await using (File.Create(Path.Combine(store, "lock")))
        {
            Assert.Equal((2, "start.sh: another process still has the store of broker-a open; wait until it has ended\n"),
                await RunAsync("start.sh", "broker-a"));
        }

        var (code, output) = await RunAsync("start.sh", "broker-a");
        Assert.Equal((1, $"start.sh: broker-a ended at once; see {Folder["root"]}/var/lib/rocketmq/run/broker-a.out\n"), (code, output));
        Assert.Equal("no Java here\n", File.ReadAllText(Folder["root/var/lib/rocketmq/run/broker-a.out"]));
    }
}

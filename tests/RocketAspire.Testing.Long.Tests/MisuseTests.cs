using System.Net;
using System.Net.Sockets;
using RocketAspire.Local;
using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>What can't work ends with an exception that says what to do.</summary>
public sealed class MisuseTests : TemporaryFolderCase
{
    [Fact]
    public async Task A_server_that_was_disposed_of_says_so()
    {
        var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var broker = server.Broker;
        await server.DisposeAsync();
        await server.DisposeAsync();

        Func<Task>[] calls =
        [
            () => Task.FromResult(server.ConnectionString),
            () => Task.FromResult(server.Broker),
            () => Task.FromResult(server.Admin),
            () => server.CreateTopicAsync("orders", cancellationToken: Ct),
            () => server.GetMessagesAsync("orders", Ct),
            () => server.WaitForMessagesAsync("orders", cancellationToken: Ct),
            () => server.WaitForConsumersAsync("workers", cancellationToken: Ct),
            () => server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct),
        ];
        await Assert.AllAsync(calls, static async call =>
        {
            var refused = await Assert.ThrowsAsync<ObjectDisposedException>(call);
            Assert.Contains("start another one with RocketMQTestServer.StartAsync()", refused.Message, StringComparison.Ordinal);
        });
        await Assert.ThrowsAsync<ObjectDisposedException>(() => broker.StartAsync(Ct));
        await broker.StopAsync();
    }

    [Fact]
    public async Task A_wait_ends_when_its_server_is_disposed_of()
    {
        var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var waiting = server.WaitForMessagesAsync("orders", timeout: TimeSpan.FromMinutes(5), cancellationToken: Ct);
        await server.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting);
    }

    [Fact]
    public async Task A_wait_that_is_cancelled_ends_as_cancelled()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        var waiting = server.WaitForMessagesAsync("orders", timeout: TimeSpan.FromMinutes(5), cancellationToken: stop.Token);
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    [Fact]
    public async Task A_wait_that_fails_tells_what_the_nodes_logged_last()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);

        var failed = await Assert.ThrowsAsync<TimeoutException>(() => server.WaitForMessagesAsync("orders", 2, TimeSpan.Zero, Ct));

        Assert.StartsWith("Waited 0 s for 2 messages in topic orders: there are 0.", failed.Message, StringComparison.Ordinal);
        Assert.Contains($"broker-a: Registered at name server {server.ConnectionString}", failed.Message, StringComparison.Ordinal);
        Assert.Contains(server.LogTail, failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_servers_can_t_share_a_folder_but_one_can_follow_the_other()
    {
        var options = new RocketMQTestServerOptions { Folder = Folder["data"] };
        await using (var first = await RocketMQTestServer.StartAsync(options, Ct))
        {
            var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(() => RocketMQTestServer.StartAsync(options, Ct));
            Assert.StartsWith(
                $"Another server uses the folder {Folder["data"]}. Give each test server a folder of its own",
                refused.Message, StringComparison.Ordinal);
            await using var producer = await Clients.ProducerAsync(first);
            await producer.SendAsync(Clients.Message("orders", "kept"), Ct);
        }

        await using var second = await RocketMQTestServer.StartAsync(options, Ct);
        Assert.Equal("kept", Clients.Text(Assert.Single(await second.GetMessagesAsync("orders", Ct))));
    }

    [Fact]
    public async Task A_port_in_use_is_named_with_what_to_do()
    {
        await using var first = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var port = IPEndPoint.Parse(first.ConnectionString).Port;

        var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(() => RocketMQTestServer.StartAsync(new() { Port = port }, Ct));
        Assert.StartsWith($"Port {port} on 127.0.0.1 can't be used for the test server", refused.Message, StringComparison.Ordinal);
        Assert.EndsWith(
            "Set RocketMQTestServerOptions.Port to 0, which takes free ports, or to another port.",
            refused.Message, StringComparison.Ordinal);
        var brokers = await Assert.ThrowsAsync<RocketMQTestServerException>(
            () => RocketMQTestServer.StartAsync(new() { Port = port - 5 }, Ct));
        Assert.Contains("which a broker of the test server", brokers.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_free_port_is_an_error_that_names_the_ports()
    {
        var port = FreePorts.Next();
        using var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        other.Bind(new IPEndPoint(IPAddress.Loopback, port));
        other.Listen();

        var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(
            () => TestCluster.StartAsync(new(), new PortRange(port, 1), Ct));

        Assert.StartsWith(
            $"No free ports: other programs or test servers use each block of 50 ports from {port} to {port + 49}",
            refused.Message, StringComparison.Ordinal);
        Assert.Contains("Dispose of test servers", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_folder_that_can_t_be_made_is_named()
    {
        await File.WriteAllTextAsync(Folder["file"], "", Ct);

        var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(
            () => RocketMQTestServer.StartAsync(new() { Folder = Folder["file/data"] }, Ct));

        Assert.StartsWith($"The folder {Folder["file/data"]} can't be made", refused.Message, StringComparison.Ordinal);
        Assert.EndsWith(
            "Name a writable folder in RocketMQTestServerOptions.Folder, or leave it null for a private one.",
            refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("flushDiskType", "SOMETIMES")]
    [InlineData("messageDelayLevel", "soon")]
    public async Task A_wrong_setting_is_named(string key, string value)
    {
        var settings = new Dictionary<string, string> { [key] = value };
        var options = new RocketMQTestServerOptions { Folder = Folder["data"], BrokerSettings = settings };

        var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(() => RocketMQTestServer.StartAsync(options, Ct));

        Assert.StartsWith("RocketMQTestServerOptions.BrokerSettings can't be used: ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(key, refused.Message, StringComparison.Ordinal);
    }
}

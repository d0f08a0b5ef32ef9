using System.Net;
using System.Net.Sockets;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.ServerProgram;

namespace RocketAspire.Broker.Tests;

/// <summary>The built executable: what a user sees when something is wrong, and a clean stop.</summary>
[Collection(nameof(ServerProcessTests))]
public sealed class ServerProcessTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("broker", "brokerName=a\nbrokerRole=BOSS", "line 2: brokerRole: 'BOSS' is not ASYNC_MASTER or SYNC_MASTER or SLAVE")]
    [InlineData("broker", "messageDelayLevel=soon", "messageDelayLevel: must be blank-separated times such as 1s 5m 2h")]
    [InlineData("namesrv", "bindAddress=here", "bindAddress = here: not an IP address")]
    public async Task A_wrong_setting_is_one_line_naming_file_and_line_and_exit_code_2(string command, string content, string expected)
    {
        File.WriteAllText(Folder["x.conf"], content + "\n");
        var (code, _, error) = await RunAsync(command, "-c", Folder["x.conf"]);
        Assert.Equal((2, $"{command}: {Folder["x.conf"]}: {expected}\n"), (code, error));
    }

    [Fact]
    public async Task A_taken_port_is_one_line_and_exit_code_1()
    {
        using var holder = new TcpListener(IPAddress.Loopback, FreePorts.Next());
        holder.Start();
        var port = ((IPEndPoint)holder.LocalEndpoint).Port;
        WriteConf(Folder, port);
        var (code, _, error) = await RunAsync("broker", "-c", Folder["x.conf"]);
        Assert.Equal(1, code);
        Assert.StartsWith($"broker: can't listen on 127.0.0.1:{port}: ", error, StringComparison.Ordinal);
        Assert.Single(error.TrimEnd().Split('\n'));
        Assert.False(File.Exists(Folder["store/abort"]), "the store was left as after a crash");
    }

    [Theory]
    [InlineData(ChildProcesses.Terminate, true)]
    [InlineData(ChildProcesses.Interrupt, false)]
    [InlineData(ChildProcesses.Quit, false)]
    public async Task A_broker_serves_refuses_a_second_on_its_store_and_stops_cleanly(int signal, bool startsSecond)
    {
        Assert.SkipWhen(IgnoredSignals.Has(signal), $"signal {signal} is ignored here");
        WriteConf(Folder);
        using var process = Start("broker", "-c", Folder["x.conf"]);
        await SaysAsync(process, "boot success");

        if (startsSecond)
        {
            var (code, _, error) = await RunAsync("broker", "-c", Folder["x.conf"]);
            Assert.Equal(1, code);
            Assert.Contains("in use by another broker", error, StringComparison.Ordinal);
        }

        await StopAsync(process, signal);
        Assert.Equal("", process.Errors);
        Assert.False(File.Exists(Folder["store/abort"]));
    }
}

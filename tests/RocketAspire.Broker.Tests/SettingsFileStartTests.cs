using System.Text;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.ServerProgram;

namespace RocketAspire.Broker.Tests;

[Collection(nameof(ServerProcessTests))]
public sealed class SettingsFileStartTests : TemporaryFolderCase
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_starts_with_values_that_Apache_takes_and_says_what_it_uses()
    {
        File.WriteAllText(
            Folder["node.conf"],
            "diskMaxUsedSpaceRatio=99\nmetricsExporterType=LOG\n"
                + $"listenPort=+{FreePorts.Next()}\nbrokerIP1=127.0.0.1\nstorePathRootDir=store\n");
        using var process = Start(Folder.Path, ["broker", "-c", "node.conf"]);
        await SaysAsync(process, "diskMaxUsedSpaceRatio: 99 is not a whole number from 10 to 95; the node uses 95");
        await SaysAsync(process, "metricsExporterType: LOG has no effect here");
        await SaysAsync(process, "boot success");
    }

    [Fact]
    public async Task A_node_never_starts_on_defaults_beside_a_file_that_it_can_not_read()
    {
        File.WriteAllText(Folder["broker.json"], "{ \"brokerRole\": \"SLAVE\" }");
        var (code, _, error) = await RunAsync("broker", "-c", Folder["broker.json"]);
        Assert.Equal(
            (2, $"broker: {Folder["broker.json"]}: line 1: "
                + $"{{: the file has no setting of a broker; write lines such as listenPort=10911\n"), (code, error));
    }

    [Fact]
    public async Task A_setting_changed_at_run_time_comes_into_the_file_of_a_relative_path()
    {
        var port = FreePorts.Next();
        File.WriteAllText(
            Folder["broker.conf"],
            $"# ours\nbrokerName=broker-a\nbrokerIP1=127.0.0.1\nlistenPort={port}\nstorePathRootDir=store\ndeleteWhen=04 # at night\n");
        using var process = Start(Folder.Path, ["broker", "-c", "broker.conf"]);
        await SaysAsync(process, "boot success");
        await using var client =
            new RemotingClient(new RemotingClientOptions(), Microsoft.Extensions.Logging.Abstractions.NullLoggerFactory.Instance);
        var request =
            RemotingCommand.CreateRequest(RequestCode.UpdateBrokerConfig, null, "deleteWhen=05\nfileReservedTime=48\n"u8.ToArray());
        var response = await client.InvokeAsync($"127.0.0.1:{port}", request, TimeSpan.FromSeconds(30), Token);
        Assert.Equal((0, null), response.Outcome());
        Assert.Equal(
            $"# ours\nbrokerName=broker-a\nbrokerIP1=127.0.0.1\nlistenPort={port}\nstorePathRootDir=store\n"
                + "deleteWhen=05\nfileReservedTime=48\n",
            await File.ReadAllTextAsync(Folder["broker.conf"], Token));
    }

    [Fact]
    public async Task Messages_stay_where_they_were_when_a_path_is_read_another_way_now()
    {
        // What a broker made of this path as long as it read files as Apache's does.
        var earlier = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes("订单"));
        Directory.CreateDirectory(Folder[earlier]);
        File.WriteAllText(
            Folder["broker.conf"], $"brokerIP1=127.0.0.1\nlistenPort={FreePorts.Next()}\nstorePathRootDir={Folder.AsSetting()}/订单\n");
        using var process = Start("broker", "-c", Folder["broker.conf"]);
        await SaysAsync(process, $"the data stays in {Folder[earlier]}");
        await SaysAsync(process, "boot success");
        Assert.True(Directory.Exists(Folder[Path.Combine(earlier, "commitlog")]));
        Assert.False(Directory.Exists(Folder["订单"]));
    }
}

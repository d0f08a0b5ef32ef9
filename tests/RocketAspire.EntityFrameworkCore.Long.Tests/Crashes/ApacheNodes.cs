using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Long.Tests.Crashes;

/// <summary>A name server and a broker of an unpacked Apache RocketMQ.</summary>
internal sealed class ApacheNodes(string distribution) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly (int NameServer, int Broker) _ports = (FreePorts.Next(), FreePorts.Next());
    private JavaNode? _nameServer;
    private JavaNode? _broker;

    public string NameServer => $"127.0.0.1:{_ports.NameServer}";

    public async Task StartAsync()
    {
        _nameServer = Start("namesrv", "NamesrvStartup", $"listenPort={_ports.NameServer}");
        await _nameServer.StartedAsync();
        await RestartBrokerAsync();
        // A broker also reports its start when its first registration has timed out.
        await using var connection = new RocketMQConnection(new RocketMQClientOptions { NameServers = [NameServer] });
        await Eventually.TrueAsync(
            "the broker's registration",
            async () => (await new RocketMQAdmin(connection).GetClusterInfoAsync()).BrokerAddrTable.Count > 0,
            TimeSpan.FromMinutes(2));
    }

    /// <summary>Kills the broker if it runs.</summary>
    public async Task RestartBrokerAsync()
    {
        if (_broker is not null) await _broker.DisposeAsync();
        _broker = Start(
            "broker", "BrokerStartup", "brokerName=a", "brokerIP1=127.0.0.1", "brokerIP2=127.0.0.1", $"namesrvAddr={NameServer}",
            $"listenPort={_ports.Broker}", $"haListenPort={_ports.Broker + 1}", "mappedFileSizeCommitLog=16777216", "maxHashSlotNum=1000",
            "maxIndexNum=400000", "mappedFileSizeTimerLog=10485760");
        await _broker.StartedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_broker is not null) await _broker.DisposeAsync();
        if (_nameServer is not null) await _nameServer.DisposeAsync();
        _folder.Dispose();
    }

    private JavaNode Start(string role, string main, params string[] settings)
    {
        var conf = Directory.CreateDirectory(_folder[$"{role}/conf"]).FullName;
        File.WriteAllLines($"{conf}/node.conf", ["bindAddress=127.0.0.1", .. settings]);
        var logging = $"-Drmq.logback.configurationFile={conf}/rmq.{role}.logback.xml";
        return new JavaNode(distribution, _folder[role], [logging, $"org.apache.rocketmq.{role}.{main}", "-c", $"{conf}/node.conf"]);
    }
}

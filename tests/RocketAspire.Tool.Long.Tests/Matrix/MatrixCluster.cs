using System.Diagnostics;
using System.Net;
using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests.Matrix;

/// <summary>
/// The masters broker-a and broker-b, a slave of broker-b, and three name servers, which know both groups, only broker-a, and no broker.
/// Each node is a process of the engine or of Apache RocketMQ.
/// </summary>
/// <param name="distribution">An unpacked release of Apache; null: the engine.</param>
internal sealed class MatrixCluster(string? distribution) : IAsyncDisposable
{
    private const string Apache = "org.apache.rocketmq";

    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, RunningProgram> _nodes = [];

    public static AclCredentials Account { get; } = new("administrator", "secret-of-administrator");

    public string Whole { get; } = StubCluster.UnusedAddress();

    public string Half { get; } = StubCluster.UnusedAddress();

    public string Empty { get; } = StubCluster.UnusedAddress();

    public string A { get; } = StubCluster.UnusedAddress();

    public string B { get; } = StubCluster.UnusedAddress();

    public string SlaveOfB { get; } = StubCluster.UnusedAddress();

    /// <summary>Whether the brokers have ACL 2.0, pop and controllers.</summary>
    public bool Is53 { get; } = distribution is null || Directory.GetFiles(Path.Combine(distribution, "lib"), "rocketmq-auth-*") is not [];

    public RocketMQConnection Connection => field ??= new(new()
    {
        NameServers = [Whole],
        Credentials = Account,
        RequestTimeout = Eventually.Limit,
    });

    public RocketMQAdmin Admin => new(Connection);

    public string PathOf(string file) => _folder[file];

    public async Task StartAsync()
    {
        await Task.WhenAll(((string[])[Whole, Half, Empty]).Select(address => StartAsync(address, "namesrv", [])));
        await Task.WhenAll(
            StartBrokerAsync(A, "broker-a", 0, $"{Whole};{Half}"),
            StartBrokerAsync(B, "broker-b", 0, Whole));
        await WaitForBrokersAsync(2);
        await StartBrokerAsync(SlaveOfB, "broker-b", 1, Whole);
        await WaitForBrokersAsync(3);
    }

    public void Signal(string node, int signal) => Signals.Send(_nodes[node].Id, signal);

    /// <summary>Returns when the name server has dropped the broker.</summary>
    public Task KillAsync(string broker)
    {
        _nodes[broker].Kill();
        return Eventually.TrueAsync(
            $"the end of {broker}", async () => (await Admin.Brokers.ListAsync()).All(one => one.Address != broker));
    }

    public Task WaitForBrokersAsync(int count) =>
        Eventually.TrueAsync($"{count} brokers", async () => (await Admin.Brokers.ListAsync()).Count == count, Eventually.LongestHold);

    public async ValueTask DisposeAsync()
    {
        await Connection.DisposeAsync();
        foreach (var node in _nodes.Values) node.Dispose();
        _folder.Dispose();
    }

    private static int PortOf(string address) => IPEndPoint.Parse(address).Port;

    private Task StartBrokerAsync(string address, string group, int id, string nameServers)
    {
        string[] accounts =
        [
            "authenticationEnabled=true", "authorizationEnabled=true",
            $"authenticationMetadataProvider={Apache}.auth.authentication.provider.LocalAuthenticationMetadataProvider",
            $"authorizationMetadataProvider={Apache}.auth.authorization.provider.LocalAuthorizationMetadataProvider",
            $$"""initAuthenticationUser={"username":"{{Account.AccessKey}}","password":"{{Account.SecretKey}}"}""",
            $$"""innerClientAuthenticationCredentials={"accessKey":"{{Account.AccessKey}}","secretKey":"{{Account.SecretKey}}"}""",
        ];
        return StartAsync(address, "broker",
        [
            "brokerClusterName=Matrix", $"brokerName={group}", $"brokerId={id}", $"brokerRole={(id == 0 ? "ASYNC_MASTER" : "SLAVE")}",
            $"namesrvAddr={nameServers}", "brokerIP1=127.0.0.1", "brokerIP2=127.0.0.1", $"haListenPort={PortOf(address) + 1}",
            $"storePathRootDir={HomeOf(address)}/store", "mappedFileSizeCommitLog=16777216", "mappedFileSizeConsumeQueue=20000",
            "maxHashSlotNum=1000", "maxIndexNum=40000", "waitTimeMillsInSendQueue=20000", "osPageCacheBusyTimeOutMills=20000",
            .. Is53 ? accounts : [],
        ]);
    }

    private string HomeOf(string address) => _folder[$"{PortOf(address)}"].Replace('\\', '/');

    private Task StartAsync(string address, string role, string[] settings)
    {
        var home = HomeOf(address);
        var file = Directory.CreateDirectory(home + "/conf").FullName + "/node.conf";
        if (role == "namesrv") settings = [$"kvConfigPath={home}/kv.json"];
        File.WriteAllLines(file, ["bindAddress=127.0.0.1", $"listenPort={PortOf(address)}", .. settings]);
        if (distribution is null)
        {
            _nodes[address] = new(new ProcessStartInfo("dotnet", [Checkout.Program("src/RocketAspire.Server", ".dll"), role, "-c", file]));
            return _nodes[address].SaysAsync("boot success", Eventually.LongestHold);
        }

        var main = role == "broker" ? "broker.BrokerStartup" : "namesrv.NamesrvStartup";
        var java = new JavaNode(
            distribution, home, [$"-Drmq.logback.configurationFile={home}/conf/rmq.{role}.logback.xml", $"{Apache}.{main}", "-c", file]);
        _nodes[address] = java.Program;
        return java.StartedAsync();
    }
}

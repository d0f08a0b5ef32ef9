using System.Net;
using System.Net.Sockets;
using System.Text;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Long.Tests.Containers;

/// <summary>A starting broker is healthy when clients can find it. A running one stays healthy without any other node.</summary>
public sealed class RegistrationHealthTests : IDisposable
{
    private const string Dead = "dead";
    private const string Silent = "silent";
    private const string Header = "\0\0\0}\0\0\0y{\"code\":0,\"flag\":1,\"opaque\":4711}";

    private readonly TemporaryFolder _folder;
    private readonly List<TcpListener> _listeners = [];

    public RegistrationHealthTests()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "containers run Linux");
        _folder = new();
        foreach (var (name, text) in ContainerFiles.ScriptsWith(offsetsRepair: false)) File.WriteAllText(_folder[name], text);
    }

    public void Dispose()
    {
        foreach (var listener in _listeners) listener.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("", "0:SELF", "0:SELF", true)]
    [InlineData("", "0:SELF", "1:PEER", false)]
    [InlineData("", "1:SELF", Dead, true)]
    [InlineData("", Silent, "0:SELF", true)]
    [InlineData("", Dead, Dead, false)]
    [InlineData("enableDLegerCommitLog=true", "1:SELF,10:PEER", Dead, false)]
    [InlineData("enableDLegerCommitLog=true", "0:PEER,2:SELF", Dead, true)]
    [InlineData("enableControllerMode=true", "2:SELF", Dead, false)]
    [InlineData("enableControllerMode=true", "\"2\":SELF,\"0\":PEER", Dead, true)]
    public async Task A_starting_broker_waits_for_each_name_server_that_answers(string kind, string first, string second, bool isHealthy)
    {
        StartedAgo(TimeSpan.Zero);

        Assert.Equal(isHealthy, await IsHealthyAsync(kind, first, second));
    }

    [Fact]
    public async Task A_broker_that_was_listed_stays_healthy_when_the_name_servers_lose_it()
    {
        StartedAgo(TimeSpan.Zero);
        Assert.True(await IsHealthyAsync("", "0:SELF"));

        Assert.True(await IsHealthyAsync("", "1:PEER", Dead));
    }

    [Fact]
    public async Task A_broker_without_name_servers_is_healthy_before_Compose_gives_it_up()
    {
        StartedAgo(TimeSpan.FromSeconds(105));

        Assert.True(await IsHealthyAsync("", Dead));
    }

    private void StartedAgo(TimeSpan time) =>
        File.WriteAllText(_folder["starting-since"], $"{(DateTimeOffset.UtcNow - time).ToUnixTimeSeconds()}\n");

    /// <param name="groups">The broker's group as each name server lists it.</param>
    private async Task<bool> IsHealthyAsync(string kind, params string[] groups)
    {
        var port = Serve(Header);
        var servers = groups.Select(group => group switch
        {
            Dead => FreePorts.Next(),
            Silent => Serve(null),
            _ => Serve(Listing(group.Replace("SELF", $"\"127.0.0.1:{port}\"").Replace("PEER", $"\"127.0.0.2:{port}\""))),
        });
        var list = string.Join(';', servers.Select(static server => $"127.0.0.1:{server}"));
        File.WriteAllText(_folder["broker.properties"], $"namesrvAddr={list}\nbrokerIP1=127.0.0.1\n{kind}\n");
        var environment = new Dictionary<string, string> { ["HOME"] = _folder.Path };
        return (await Programs.RunAsync(_folder.Path, environment, "bash", "health.sh", "remoting", $"{port}", "broker")).Code == 0;
    }

    private static string Listing(string group) =>
        Header + """{"brokerAddrTable":{"b":{"brokerAddrs":{0:"127.0.0.3:1"}},"a":{"brokerAddrs":{""" + group + "}}}}";

    /// <param name="answer">Null: the server accepts connections and stays silent.</param>
    private int Serve(string? answer)
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        _listeners.Add(listener);
        listener.Start();
        if (answer is not null) _ = AnswerAsync(listener, answer);
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private static async Task AnswerAsync(TcpListener listener, string answer)
    {
        var token = TestContext.Current.CancellationToken;
        using var socket = await listener.AcceptSocketAsync(token);
        await socket.ReceiveAsync(new byte[1024], token);
        await socket.SendAsync(Encoding.Latin1.GetBytes(answer), token);
    }
}

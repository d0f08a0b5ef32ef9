using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.NameServer.Tests;

/// <summary>Controllers inside name servers, as <c>mqadmin</c> of 5.x asks them.</summary>
public sealed class ControllerTests
{
    private static readonly string[] Keys =
        ["enableControllerInNamesrv", "controllerDLegerGroup", "controllerDLegerPeers", "controllerDLegerSelfId"];

    private readonly ControllerPeer[] _peers =
        [.. Enumerable.Range(0, 3).Select(static i => new ControllerPeer($"n{i}", "127.0.0.1", FreePorts.Next()))];

    [Fact]
    public async Task The_first_controller_that_answers_leads()
    {
        await using var last = await StartAsync("n2");
        await using var second = await StartAsync("n1");
        Assert.Equal(("n1", _peers[1].Address, "false"), await LeaderAsync(last, "n2"));
        Assert.Equal(("n1", _peers[1].Address, "true"), await LeaderAsync(last, "n1"));
        await using (await StartAsync("n0"))
            Assert.Equal(("n0", _peers[0].Address, "false"), await LeaderAsync(last, "n1"));
        Assert.Equal(("n1", _peers[1].Address, "false"), await LeaderAsync(last, "n2"));
    }

    [Fact]
    public async Task A_controller_tells_its_settings_and_takes_no_others()
    {
        await using var node = await StartAsync("n0");
        var told = PropertiesFile.Parse((await AskAsync(node, "n0", RequestCode.GetControllerConfig)).Body.Span);
        Assert.Equal(("controllers", "n0"), (told.Get("controllerDLegerGroup"), told.Get("controllerDLegerSelfId")));
        // Administrators find the controllers by a name server, as with Apache's.
        var all = PropertiesFile.Parse((await node.AskAsync(RequestCode.GetNamesrvConfig)).Body.Span);
        Assert.Equal("true", all.Get("enableControllerInNamesrv"));
        Assert.Equal(told.Get("controllerDLegerPeers"), all.Get("controllerDLegerPeers"));
        Assert.Equal(ResponseCode.NoPermission, (await AskAsync(node, "n0", RequestCode.UpdateControllerConfig)).Code);
        // What Apache's brokers ask of their controllers.
        Assert.Equal(ResponseCode.RequestCodeNotSupported, (await AskAsync(node, "n0", RequestCode.ControllerApplyBrokerId)).Code);
    }

    [Fact]
    public async Task Groups_that_no_controller_leads_are_left_out()
    {
        await using var node = await StartAsync("n0");
        var answer = await AskAsync(node, "n0", RequestCode.ControllerGetSyncStateData, body: "[\"broker-a\"]"u8.ToArray());
        Assert.Empty(BrokerReplicasInfo.Decode(answer.Body.Span).Groups);
        answer = await AskAsync(node, "n0", RequestCode.ControllerGetSyncStateData, body: "[\"broker"u8.ToArray());
        Assert.Equal(ResponseCode.SystemError, answer.Code);
        answer = await AskAsync(node, "n0", RequestCode.CleanBrokerData, new ExtFields { { "brokerName", "broker-a" } });
        Assert.Equal(
            (ResponseCode.ControllerInvalidCleanBrokerMetadata, "no controller knows such nodes of broker-a"),
            (answer.Code, answer.Remark)
        );
    }

    [Theory]
    [InlineData("true g n0-127.0.0.1:9886 n0", null)]
    [InlineData("false", null)]
    [InlineData("true", "controllerDLegerGroup: must be set beside enableControllerInNamesrv")]
    [InlineData(
        "true g n0-127.0.0.1:9886 n1",
        "controllerDLegerSelfId = n1: not among controllerDLegerPeers (write n0-ip:port;n1-ip:port)"
    )]
    public void Its_settings_are_Apaches(string values, string? problem)
    {
        var problems = new List<string>();
        var options = NameServerOptions.Read(Keys.Zip(values.Split(' '), KeyValuePair.Create), problems);
        Assert.Equal(problem is null ? [] : [problem], problems);
        Assert.Equal(problem is null && values.StartsWith('t'), options.Controller?.Self.Port == 9886);
    }

    private Task<Cluster> StartAsync(string id) =>
        Cluster.StartAsync(new NameServerOptions { Controller = new ControllerOptions { Group = "controllers", SelfId = id, Peers = _peers } });

    private async Task<(string?, string?, string?)> LeaderAsync(Cluster cluster, string of)
    {
        var fields = (await AskAsync(cluster, of, RequestCode.ControllerGetMetadataInfo)).ExtFields;
        Assert.Equal(string.Concat(_peers.Select(static peer => $"{peer.Id}:{peer.Address};")), fields["peers"]);
        return (fields["controllerLeaderId"], fields["controllerLeaderAddress"], fields["isLeader"]);
    }

    private async Task<RemotingCommand> AskAsync(Cluster cluster, string id, int code, ExtFields? fields = null, byte[]? body = null) =>
        await cluster.User.InvokeAsync(
            _peers.Single(peer => peer.Id == id).Address,
            RemotingCommand.CreateRequest(code, fields, body),
            TimeSpan.FromSeconds(20),
            Ct
        );
}

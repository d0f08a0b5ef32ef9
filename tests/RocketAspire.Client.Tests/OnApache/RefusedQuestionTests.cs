using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.OnApache;

/// <summary>
/// The client's own questions to a node meet access control and silent brokers, and must not change what an application gets.
/// </summary>
public sealed class RefusedQuestionTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_that_refuses_the_route_query_is_a_proxy_when_the_given_address_is_one(bool isProxy)
    {
        await using var cluster = new StubCluster();
        static RemotingCommand Refuse(RemotingCommand request) => request.CreateResponse(ResponseCode.NoPermission, "no permission");
        var routed = await cluster.ServeAsync((RequestCode.GetRouteinfoByTopic, Refuse));
        var given = isProxy
            ? await cluster.ServeAsync((RequestCode.GetRouteinfoByTopic, Refuse))
            : await cluster.ServeAsync(
                (RequestCode.GetRouteinfoByTopic, static request => request.CreateResponse(ResponseCode.TopicNotExist)),
                (RequestCode.GetBrokerClusterInfo, static request => request.CreateResponse(ResponseCode.Success)));

        Assert.Equal(isProxy, await cluster.Connect(given).Proxies.IsProxyAsync(routed, Ct));
    }

    [Fact]
    public void A_signed_request_with_an_empty_value_has_a_header_in_json()
    {
        var account = new AclCredentials("an-account", "its secret");
        RemotingCommand[] requests = [.. ((string[])["", "x"]).Select(
            static value => new RemotingCommand { SerializeType = SerializeType.RocketMQ, ExtFields = { { "i", value } } })];

        foreach (var request in requests) account.Sign(request);

        Assert.Equal([SerializeType.Json, SerializeType.RocketMQ], requests.Select(static request => request.SerializeType));
    }

    [Theory]
    [InlineData(false, "new")]
    [InlineData(true, "earlier new")]
    public async Task A_broker_that_fails_at_the_start_still_decides_whether_the_group_is_new(bool hasProgress, string expected)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a", "broker-b");
        var (added, failing) = (cluster["broker-a"], cluster["broker-b"]);
        added.Content.Store(0, "earlier");
        if (hasProgress) failing.Content.SetProgress("consumers", 0, 0);
        var isBack = false;
        failing.Script = (_, request, work) =>
            IsQuery(request) && !Volatile.Read(ref isBack) ? new(request.CreateResponse(ResponseCode.SystemBusy)) : work();
        var received = new Received();
        var options = cluster.Consumer() with { ConsumeFromWhere = ConsumeFromWhere.NewOnly, Concurrency = 1 };
        await using var consumer = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);
        await Eventually.TrueAsync("the second round of questions", () => added.Requests.Count(IsQuery) >= 3);

        added.Content.Store(0, "new");
        Volatile.Write(ref isBack, true);

        await Eventually.TrueAsync("the new message", () => received.Texts.Contains("new"));
        Assert.Equal(expected, string.Join(' ', received.Texts));

        static bool IsQuery(RemotingCommand request) =>
            request.Code == RequestCode.QueryConsumerOffset && request.ExtFields["topic"] == ScriptedCluster.Topic;
    }

    [Theory]
    [InlineData(ConsumeFromWhere.NewOnly, "new")]
    [InlineData(ConsumeFromWhere.FirstOffset, "old new")]
    public async Task An_account_that_may_only_consume_finds_its_start(ConsumeFromWhere from, string expected)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        cluster["broker-a"].Content.Store(0, "old");
        cluster["broker-a"].Script = static (_, request, work) => request.Code is RequestCode.GetMaxOffset or RequestCode.GetMinOffset
            ? new(request.CreateResponse(ResponseCode.NoPermission, "User:shop has no permission"))
            : work();
        var received = new Received();
        var options = cluster.Consumer() with { ConsumeFromWhere = from, Concurrency = 1 };
        await using var consumer = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct).SoonAsync();

        cluster["broker-a"].Content.Store(0, "new");

        await Eventually.TrueAsync("the new message", () => received.Texts.Contains("new"));
        Assert.Equal(expected, string.Join(' ', received.Texts));
    }

    [Fact]
    public async Task A_connection_keeps_the_host_name_by_which_its_checks_are_answered()
    {
        await using var cluster = new StubCluster();
        var address = (await cluster.ServeAsync([])).Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
        await using var client = new Remoting.RemotingClient(new(), NullLoggerFactory.Instance);

        var connection = await client.ConnectAsync(address, Eventually.Limit, Ct);

        Assert.Equal(address, connection.PeerAddress);
    }
}

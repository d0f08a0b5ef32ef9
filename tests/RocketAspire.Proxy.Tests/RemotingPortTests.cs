using System.Net;
using System.Net.Sockets;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.V2;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

public sealed class RemotingPortTests(SharedCluster shared)
{
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(500);

    private readonly ProxyCluster _cluster = shared.Cluster;

    [Fact]
    public async Task A_proxy_has_no_remoting_port_unless_its_options_name_one()
    {
        Assert.Null((await _cluster.StartProxyAsync(static options => options with { RemotingPort = null })).RemotingEndpoint);
        Assert.Equal(IPAddress.Loopback, _cluster.Proxy.RemotingEndpoint!.Address);
    }

    [Fact]
    public async Task A_remoting_port_that_is_in_use_leaves_the_grpc_port_working()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var proxy = await _cluster.StartProxyAsync(options => options with { RemotingPort = ((IPEndPoint)other.LocalEndpoint).Port });

        Assert.Null(proxy.RemotingEndpoint);
        using var caller = new Caller(proxy);
        Assert.Equal(Code.Ok, (await caller.RouteAsync(await _cluster.TopicAsync())).Status.Code);
    }

    /// <summary>As a container does through Aspire's tunnel, where the proxy's own address means the container.</summary>
    [Fact]
    public async Task Our_client_sends_to_the_address_at_which_it_reached_the_proxy()
    {
        var (topic, ct) = (await _cluster.TopicAsync("NORMAL"), Ct);
        using var tunnel = new TcpListener(IPAddress.Loopback, 0);
        tunnel.Start();
        var passed = PassAsync();
        await using (var producer =
            await Client.RocketMQProducer.StartAsync(new() { NameServers = tunnel.LocalEndpoint.ToString()!, Group = "shop" }, ct))
        {
            Assert.True((await producer.SendAsync(new Client.RocketMQMessage(topic, "the lamp"u8.ToArray()), ct)).IsAcknowledged);
        }

        Assert.Contains("the lamp", await passed, StringComparison.Ordinal);

        async Task<string> PassAsync()
        {
            using var client = await tunnel.AcceptTcpClientAsync(ct);
            using var proxy = new TcpClient();
            await proxy.ConnectAsync(_cluster.Proxy.RemotingEndpoint!, ct);
            _ = proxy.GetStream().CopyToAsync(client.GetStream(), ct);
            var (buffer, text) = (new byte[4096], "");
            for (int count; (count = await client.GetStream().ReadAsync(buffer, ct)) > 0;)
            {
                await proxy.GetStream().WriteAsync(buffer.AsMemory(0, count), ct);
                text += System.Text.Encoding.Latin1.GetString(buffer, 0, count);
            }

            return text;
        }
    }

    [Theory]
    [InlineData(RequestCode.GetBrokerClusterInfo)]
    [InlineData(RequestCode.UpdateAndCreateTopic)]
    [InlineData(RequestCode.GetTopicConfig)]
    [InlineData(RequestCode.QueryMessage)]
    [InlineData(RequestCode.ViewMessageById)]
    [InlineData(RequestCode.GetEarliestMsgStoretime)]
    [InlineData(RequestCode.SendReplyMessageV2)]
    [InlineData(RequestCode.QueryAssignment)]
    public async Task Other_requests_are_not_supported_even_with_a_broker_name(int code)
    {
        await using var caller = new RemotingCaller(_cluster.Proxy);
        var answer = await caller.AskAsync(code, RemotingCaller.At([]));
        Assert.Equal((ResponseCode.RequestCodeNotSupported, $" request type {code} not supported"), (answer.Code, answer.Remark));
        Assert.Equal((479, 0), (answer.Version, answer.ExtFields.Count));
    }

    [Theory]
    [InlineData(RequestCode.PullMessage)]
    [InlineData(RequestCode.LitePullMessage)]
    [InlineData(RequestCode.QueryConsumerOffset)]
    [InlineData(RequestCode.UpdateConsumerOffset)]
    [InlineData(RequestCode.SearchOffsetByTimestamp)]
    [InlineData(RequestCode.GetMaxOffset)]
    [InlineData(RequestCode.GetMinOffset)]
    [InlineData(RequestCode.ConsumerSendMsgBack)]
    public async Task A_request_without_a_broker_name_is_refused(int code)
    {
        await using var caller = new RemotingCaller(_cluster.Proxy);
        var answer = await caller.AskAsync(code, RemotingCaller.Pull("Any", "Any").ToExtFields());
        Assert.Equal((ResponseCode.VersionNotSupported, "Request doesn't have field bname"), (answer.Code, answer.Remark));
    }

    [Theory]
    [InlineData(null, "127.0.0.1")]
    [InlineData("mq.example.com", "mq.example.com")]
    [InlineData("::1", "[::1]")]
    public async Task A_route_gives_every_broker_the_address_of_the_proxy(string? accessHost, string expected)
    {
        var topic = await _cluster.TopicAsync(queues: 3);
        var proxy = await _cluster.StartProxyAsync(options => options with { RemotingAccessHost = accessHost });
        await using var caller = new RemotingCaller(proxy);

        var answer = await caller.RouteAsync(topic);

        var route = TopicRouteData.Decode(answer.Body.Span);
        Assert.Equal($"{expected}:{proxy.RemotingEndpoint!.Port}", Assert.Single(route.BrokerDatas).MasterAddress);
        Assert.Equal(3, Assert.Single(route.QueueDatas).WriteQueueNums);
        Assert.Equal((479, "", "false"), (answer.Version, answer.ExtFields["MSG_REGION"], answer.ExtFields["TRACE_ON"]));
    }

    [Fact]
    public async Task A_topic_that_was_unknown_stays_unknown_until_the_cache_is_refreshed()
    {
        var topic = $"Late-{Guid.NewGuid():N}";
        var slowProxy = await _cluster.StartProxyAsync(static options => options with { MetadataMaxAge = TimeSpan.FromHours(1) });
        await using var slow = new RemotingCaller(slowProxy);
        await using var quick = new RemotingCaller(_cluster.Proxy);
        Assert.Equal(ResponseCode.TopicNotExist, (await slow.RouteAsync(topic)).Code);
        Assert.Equal(ResponseCode.TopicNotExist, (await quick.RouteAsync(topic)).Code);

        await _cluster.Admin.Topics.CreateOrUpdateAsync(new TopicConfig { TopicName = topic }, null, Ct);

        await Eventually.TrueAsync("the route", async () => (await quick.RouteAsync(topic)).Code == ResponseCode.Success);
        Assert.Equal(ResponseCode.TopicNotExist, (await slow.RouteAsync(topic)).Code);
    }

    [Fact]
    public async Task The_broker_name_chooses_the_master_and_a_stopped_one_blocks_no_other()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 2);
        var topic = await cluster.TopicAsync();
        await using var caller = new RemotingCaller(cluster.Proxy);
        var sent = await caller.AskAsync(RequestCode.SendMessageV2, RemotingCaller.SendFields(topic, "broker-b"), [1]);
        Assert.Equal(ResponseCode.Success, sent.Code);
        await Eventually.TrueAsync("the message", async () => await caller.MaxOffsetAsync(topic, "broker-b") == 1);
        Assert.Equal(0, await caller.MaxOffsetAsync(topic));

        await cluster.StopBrokerAsync("broker-b");

        foreach (var broker in new[] { "broker-b", "unknown" })
        {
            await Assert.ThrowsAsync<RemotingTimeoutException>(() =>
                caller.AskAsync(RequestCode.SendMessageV2, RemotingCaller.SendFields(topic, broker), [1], Silence)
            );
        }
        Assert.Equal(ResponseCode.Success, (await caller.SendAsync(topic, "a")).Code);
    }

    [Fact]
    public async Task A_pop_fails_and_an_acknowledgement_gets_no_response()
    {
        await using var caller = new RemotingCaller(_cluster.Proxy);
        Assert.Equal(ResponseCode.SystemError, (await caller.AskAsync(RequestCode.PopMessage, RemotingCaller.At([]))).Code);
        foreach (var code in new[] { RequestCode.AckMessage, RequestCode.ChangeMessageInvisibletime })
            await Assert.ThrowsAsync<RemotingTimeoutException>(() => caller.AskAsync(code, RemotingCaller.At([]), timeout: Silence));
    }

    [Fact]
    public async Task An_invalid_request_gets_an_error_and_the_connection_stays_usable()
    {
        await using var caller = new RemotingCaller(_cluster.Proxy);
        int[] codes =
        [
            RequestCode.HeartBeat, RequestCode.LockBatchMq, RequestCode.SendMessageV2, RequestCode.PullMessage,
            RequestCode.GetRouteinfoByTopic, RequestCode.EndTransaction,
        ];
        foreach (var code in codes) Assert.Equal(ResponseCode.SystemError, (await caller.AskAsync(code, body: "{\"a"u8.ToArray())).Code);
        Assert.Equal(ResponseCode.Success, (await caller.RouteAsync(await _cluster.TopicAsync())).Code);
    }

    [Fact]
    public async Task The_port_follows_the_tls_mode_of_the_proxy()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        var topic = await _cluster.TopicAsync();
        var strict = await _cluster.StartProxyAsync(static options => options with { Tls = new TlsSettings { Mode = TlsMode.Enforcing } });
        var tls = new RemotingClientOptions { Tls = TlsClient.Create(new() { UseTls = true }), ConnectTimeout = Eventually.Limit };
        foreach (var proxy in new[] { _cluster.Proxy, strict })
        {
            await using var secured = new RemotingCaller(proxy, tls);
            Assert.Equal(ResponseCode.Success, (await secured.SendAsync(topic, "a")).Code);
        }

        await using var plain = new RemotingCaller(strict);
        await Assert.ThrowsAsync<RemotingSendException>(() =>
            plain.AskAsync(RequestCode.GetRouteinfoByTopic, new TopicRequestHeader(topic).ToExtFields())
        );
    }
}

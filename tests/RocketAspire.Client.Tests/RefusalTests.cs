using System.Net;
using System.Net.Sockets;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>
/// When a server refuses a producer or consumer, or doesn't answer, the client reports in time which server it was and what to do.
/// </summary>
public sealed class RefusalTests
{
    private static readonly AclCredentials Account = new("an-account", "its own secret");

    [Fact]
    public async Task A_wrong_key_is_told_with_code_broker_and_advice_and_the_right_one_works()
    {
        using var home = new TemporaryFolder();
        Directory.CreateDirectory(home["conf"]);
        await File.WriteAllTextAsync(
            home["conf/plain_acl.yml"],
            $"accounts:\n- accessKey: {Account.AccessKey}\n  secretKey: {Account.SecretKey}\n  admin: true\n",
            Ct
        );
        await using var cluster = await EmbeddedCluster.StartWithAsync($"aclEnable=true\nrocketmqHome={home.AsSetting()}");
        // Made by its first message: the tests' own admin has no account.
        var topic = $"Guarded-{Guid.NewGuid():N}";
        await using var wrong = await RocketMQProducer.StartAsync(
            cluster.Producer("wrong") with
            {
                Credentials = Account with { SecretKey = "another secret" },
            },
            Ct
        );
        await using var nobody = await RocketMQProducer.StartAsync(cluster.Producer("nobody"), Ct);
        await using var right = await RocketMQProducer.StartAsync(cluster.Producer("right") with { Credentials = Account }, Ct);

        var e = await Assert.ThrowsAsync<RocketMQSendException>(() => wrong.SendAsync(Message(topic, "wrong"), Ct).AsTask());
        Assert.Equal((ResponseCode.SystemError, "broker-a", cluster.Address()), (e.Code, e.Attempts[0].BrokerName, e.Attempts[0].Address));
        Assert.Equal("check the secret key", e.Advice);
        Assert.Contains(Account.AccessKey, e.Message);
        e = await Assert.ThrowsAsync<RocketMQSendException>(() => nobody.SendAsync(Message(topic, "nobody"), Ct).AsTask());
        Assert.Equal("check the access key and the account's permissions", e.Advice);
        Assert.True((await right.SendAsync(Message(topic, "right"), Ct)).IsAcknowledged);

        var received = new Received();
        await using var consumer = await RocketMQConsumer.StartAsync(
            cluster.Consumer(topic) with
            {
                Credentials = Account,
            },
            received.HandleAsync,
            Ct
        );
        await received.HasAsync(1);
        Assert.Equal(["right"], received.Texts);
        var stranger = await RocketMQConsumer.StartAsync(cluster.Consumer(topic), received.HandleAsync, Ct);
        await stranger.DisposeAsync().AsTask().SoonAsync();
        Assert.Equal(1, received.Count);
    }

    [Fact]
    public async Task A_client_with_TLS_is_told_when_the_servers_use_none()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { Tls = TlsClient.TrustingAll }, Ct);

        var e = await Assert.ThrowsAsync<RocketMQNameServersUnavailableException>(() =>
            producer.SendAsync(Message("T", "x"), Ct).AsTask().SoonAsync()
        );

        Assert.Contains(cluster.NameServers, e.Message);
        Assert.Contains("TLS", e.Message);
        Assert.Contains("TLS", e.Advice);
    }

    [Fact]
    public async Task With_silent_name_servers_only_each_call_ends_in_time_with_the_reason_and_so_does_the_dispose()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var address = silent.LocalEndpoint.ToString()!;
        var producer = await RocketMQProducer.StartAsync(
            new()
            {
                NameServers = address,
                Group = "g",
                RequestTimeout = TimeSpan.FromSeconds(1),
                SendTimeout = TimeSpan.FromSeconds(5),
            },
            Ct
        );

        var e = await Assert.ThrowsAsync<RocketMQNameServersUnavailableException>(() =>
            producer.SendAsync(Message("T", "m"), Ct).AsTask().SoonAsync()
        );
        Assert.Contains(address, e.Message);
        Assert.StartsWith("check the addresses", e.Advice);
        var consumer = RocketMQConsumer.StartAsync(
            new()
            {
                NameServers = address,
                Group = "g",
                Subscriptions = ["T"],
                RequestTimeout = TimeSpan.FromSeconds(1),
            },
            static (_, _) => new(ConsumeResult.Success),
            Ct
        );
        await Assert.ThrowsAsync<RocketMQNameServersUnavailableException>(() => consumer.AsTask().SoonAsync());

        // DisposeAsync waits for the pending send, but only for a limited time.
        var waiting = producer.SendAsync(Message("T", "m"), Ct).AsTask();
        await producer.DisposeAsync().AsTask().SoonAsync();
        await Assert.ThrowsAnyAsync<RocketMQException>(() => waiting.SoonAsync());
    }

    [Fact]
    public async Task A_body_that_is_too_large_for_the_broker_alone_is_told_with_its_limit_and_nothing_is_tried_twice()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("maxMessageSize=2000", "broker-a", "broker-b");
        var topic = await cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);

        var e = await Assert.ThrowsAsync<RocketMQResponseException>(() =>
            producer.SendAsync(new RocketMQMessage(topic, new byte[3000]), Ct).AsTask()
        );

        Assert.Equal(ResponseCode.MessageIllegal, e.Code);
        Assert.Contains("MaxMessageBytes", e.Advice);
        Assert.Contains(e.Address, new[] { cluster.Address(), cluster.Address("broker-b") });
        Assert.True((await producer.SendAsync(new RocketMQMessage(topic, new byte[1000]), Ct)).IsAcknowledged);
    }
}

using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>Accounts, permissions and TLS as production has them.</summary>
public sealed class SecurityTests : TemporaryFolderCase
{
    private static readonly RocketMQTestAccount Shop =
        new("shop-service", "shop-secret") { SendsTo = ["orders"], Consumes = [], Groups = [] };
    private static readonly RocketMQTestAccount Worker =
        new("worker-service", "worker-secret") { SendsTo = [], Consumes = ["orders"], Groups = ["workers"] };

    [Fact]
    public async Task An_account_that_is_limited_to_the_group_of_tools_searches_a_topic()
    {
        var reader = new RocketMQTestAccount("reader-service", "reader-secret")
        {
            SendsTo = [],
            Consumes = ["orders"],
            Groups = ["TOOLS_CONSUMER"],
        };
        await using var server = await RocketMQTestServer.StartAsync(new() { Accounts = [Shop, reader], AclVersion = 1 }, Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var shop = await ProducerAsync(server, new AclCredentials(Shop.AccessKey, Shop.SecretKey));
        await shop.SendAsync(Clients.Message("orders", "a lamp"), Ct);
        await using var connection = new RocketMQConnection(
            new RocketMQClientOptions
            {
                NameServers = server.ConnectionString.Split(';'),
                Credentials = new AclCredentials(reader.AccessKey, reader.SecretKey),
            });

        var search = new RocketMQAdmin(connection).Messages.ScanAsync(new TopicScan { Topic = "orders" }, Ct);
        await Eventually.TrueAsync("the message to be found", async () => await search.AnyAsync(Ct));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Each_account_may_do_what_the_test_allows(int version)
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Accounts = [Shop, Worker], AclVersion = version }, Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await server.CreateTopicAsync("invoices", cancellationToken: Ct);
        var received = new TaskCompletionSource<string>();
        await using var consumer = await RocketMQConsumer.StartAsync(
            Clients.Consumer(server, "orders", "workers") with { Credentials = new AclCredentials(Worker.AccessKey, Worker.SecretKey) },
            (message, _) =>
            {
                received.TrySetResult(Clients.Text(message));
                return ValueTask.FromResult(ConsumeResult.Success);
            },
            Ct);
        await using var shop = await ProducerAsync(server, new AclCredentials(Shop.AccessKey, Shop.SecretKey));
        await shop.SendAsync(Clients.Message("orders", "allowed"), Ct);
        Assert.Equal("allowed", await received.Task.WaitAsync(Eventually.Limit, Ct));

        await Assert.ThrowsAnyAsync<RocketMQException>(() => shop.SendAsync(Clients.Message("invoices", "not allowed"), Ct).AsTask());
        await using var liar = await ProducerAsync(server, new AclCredentials(Shop.AccessKey, "another secret"));
        await Assert.ThrowsAnyAsync<RocketMQException>(() => liar.SendAsync(Clients.Message("orders", "not signed"), Ct).AsTask());
        await using var nobody = await ProducerAsync(server, null);
        await Assert.ThrowsAnyAsync<RocketMQException>(() => nobody.SendAsync(Clients.Message("orders", "not signed"), Ct).AsTask());
        Assert.Single(await server.GetMessagesAsync("orders", Ct));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task An_account_without_limits_may_send_and_consume_anything(int version)
    {
        var account = new RocketMQTestAccount("everything", "everything-secret");
        await using var server = await RocketMQTestServer.StartAsync(new() { Accounts = [account], AclVersion = version, Masters = 2 }, Ct);
        var credentials = new AclCredentials(account.AccessKey, account.SecretKey);
        await using var producer = await ProducerAsync(server, credentials);
        await producer.SendAsync(Clients.Message("made-by-its-first-message", "one"), Ct);
        // A consumer that gets the route of only one master finds the other with its next query, 30 s later.
        await Eventually.TrueAsync("the route of both masters", async () =>
            await server.Admin.GetRouteAsync("made-by-its-first-message", Ct) is { QueueDatas.Count: 2 });
        await using var consumer = await RocketMQConsumer.StartAsync(
            Clients.Consumer(server, "made-by-its-first-message", "any") with { Credentials = credentials },
            static (_, _) => ValueTask.FromResult(ConsumeResult.Success),
            Ct);

        await server.WaitForConsumersAsync("any", cancellationToken: Ct);
        await server.WaitUntilConsumedAsync("made-by-its-first-message", "any", cancellationToken: Ct);
    }

    [Fact]
    public async Task Users_of_a_folder_that_is_kept_get_the_next_test_s_secrets()
    {
        var options = new RocketMQTestServerOptions { Folder = Folder["data"], Accounts = [Shop], AclVersion = 2 };
        await using (await RocketMQTestServer.StartAsync(options, Ct))
        {
        }

        await using var server = await RocketMQTestServer.StartAsync(
            options with { Accounts = [Shop with { SecretKey = "new-secret" }] }, Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var producer = await ProducerAsync(server, new AclCredentials(Shop.AccessKey, "new-secret"));
        Assert.True((await producer.SendAsync(Clients.Message("orders", "signed"), Ct)).IsAcknowledged);
    }

    [Fact]
    public async Task With_TLS_clients_check_the_servers_certificate_and_plain_ones_are_refused()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoCertificates);
        await using var server = await RocketMQTestServer.StartAsync(
            new() { UseTls = true, SlavesPerMaster = 1, BrokerSettings = TestPlans.WithLongSlaveTimeout }, Ct);
        var options = Clients.Producer(server) with { SendTimeout = TimeSpan.FromSeconds(2) };

        await using var secure = await RocketMQProducer.StartAsync(
            options with { Tls = TlsClient.CheckingName(server.CertificatePath), SendTimeout = TimeSpan.FromSeconds(10) }, Ct);
        Assert.True((await secure.SendAsync(Clients.Message("orders", "encrypted"), Ct)).IsAcknowledged);

        await using var plain = await RocketMQProducer.StartAsync(options, Ct);
        await Assert.ThrowsAnyAsync<Exception>(() => plain.SendAsync(Clients.Message("orders", "plain"), Ct).AsTask());
        Assert.Equal("encrypted", Clients.Text(Assert.Single(await server.GetMessagesAsync("orders", Ct))));
    }

    [Fact]
    public async Task Without_TLS_there_is_no_certificate()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        Assert.Null(server.CertificatePath);
    }

    [Theory]
    [InlineData("short", "long enough", 1, "account short has an access key or a secret key of less than seven characters")]
    [InlineData("long enough", "short", 1, "account long enough has an access key or a secret key of less than seven characters")]
    [InlineData("long enough", "long enough", 3, "AclVersion is 3")]
    public async Task Accounts_that_can_t_work_are_refused(string accessKey, string secretKey, int version, string reason)
    {
        var options = new RocketMQTestServerOptions { Accounts = [new(accessKey, secretKey)], AclVersion = version };
        var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(() => RocketMQTestServer.StartAsync(options, Ct));
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    private static ValueTask<RocketMQProducer> ProducerAsync(RocketMQTestServer server, AclCredentials? credentials) =>
        RocketMQProducer.StartAsync(
            Clients.Producer(server) with { Credentials = credentials, SendTimeout = TimeSpan.FromSeconds(3), MaxRetries = 0 }, Ct);
}

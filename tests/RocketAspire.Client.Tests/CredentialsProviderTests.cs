using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class CredentialsProviderTests : OnScriptedCluster
{
    [Fact]
    public async Task New_credentials_come_before_the_old_ones_end()
    {
        var clock = new ManualTimeProvider();
        var asked = 0;
        await using var connection = Connect(Cluster, clock, _ =>
        {
            var name = $"key-{Interlocked.Increment(ref asked)}";
            return new(new AclCredentials(name, "secret") { ExpiresAt = clock.GetUtcNow().AddMinutes(10) });
        });

        Assert.Equal("key-1", await KeyAsync(connection, Cluster));
        clock.Advance(TimeSpan.FromMinutes(7));
        Assert.Equal("key-1", await KeyAsync(connection, Cluster));
        Assert.Equal(1, asked);
        clock.Advance(TimeSpan.FromMinutes(2));
        await Eventually.TrueAsync("new ones", async () => await KeyAsync(connection, Cluster) == "key-2");
        Assert.Equal(2, asked);
    }

    [Fact]
    public async Task A_provider_that_fails_leaves_the_old_ones_until_their_end()
    {
        var clock = new ManualTimeProvider();
        var (asked, isDown) = (0, false);
        await using var connection = Connect(Cluster, clock, _ =>
        {
            Interlocked.Increment(ref asked);
            if (Volatile.Read(ref isDown)) throw new InvalidOperationException("the token service is away");
            return new(new AclCredentials("key", "secret") { ExpiresAt = clock.GetUtcNow().AddMinutes(10) });
        });
        Assert.Equal("key", await KeyAsync(connection, Cluster));

        Volatile.Write(ref isDown, true);
        // The next attempt would be due after the end.
        clock.Advance(TimeSpan.FromMinutes(10) - TimeSpan.FromSeconds(3));
        Assert.Equal("key", await KeyAsync(connection, Cluster));
        await Eventually.TrueAsync("another attempt", () => Volatile.Read(ref asked) == 2);
        clock.Advance(TimeSpan.FromSeconds(4));
        var failure = await Assert.ThrowsAsync<RemotingConnectException>(() => KeyAsync(connection, Cluster));
        Assert.Contains("the token service is away", failure.Message);
        Assert.True(failure.IsTransient);

        Volatile.Write(ref isDown, false);
        clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal("key", await KeyAsync(connection, Cluster));
    }

    [Fact]
    public async Task A_refused_account_makes_the_client_ask_again()
    {
        var clock = new ManualTimeProvider();
        var valid = "old";
        Broker.Script = (_, request, work) => request.ExtFields[AclCredentials.AccessKeyField] == Volatile.Read(ref valid)
            ? work()
            : new(request.CreateResponse(ResponseCode.NoPermission, "User:old is unknown"));
        await using var connection = Connect(Cluster, clock, _ => new(new AclCredentials(Volatile.Read(ref valid), "secret")));
        Assert.Equal("old", await KeyAsync(connection, Cluster));

        Volatile.Write(ref valid, "new");
        clock.Advance(TimeSpan.FromSeconds(20));

        await Eventually.TrueAsync("the new account", async () => await KeyAsync(connection, Cluster) == "new");
    }

    [Fact]
    public async Task A_missing_permission_makes_the_client_ask_again_only_once()
    {
        var (clock, asked) = (new ManualTimeProvider(), 0);
        Broker.Script = static (_, request, _) =>
            new(request.CreateResponse(ResponseCode.NoPermission, "User:key has no permission to access Group:parcels"));
        await using var connection = Connect(Cluster, clock, _ => new(new AclCredentials("key", $"{Interlocked.Increment(ref asked)}")));

        for (var round = 0; round < 9; round++)
        {
            await KeyAsync(connection, Cluster);
            clock.Advance(TimeSpan.FromSeconds(11));
        }

        await Eventually.TrueAsync("one renewal", () => Volatile.Read(ref asked) == 2);
    }

    [Fact]
    public async Task Producers_and_consumers_sign_with_them()
    {
        static ValueTask<AclCredentials> Provide(CancellationToken token) => new(new AclCredentials("temporary", "secret", "token"));
        await using var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer() with { CredentialsProvider = Provide }, Received.HandleAsync, Ct);
        await using var producer = await RocketMQProducer.StartAsync(Cluster.Producer() with { CredentialsProvider = Provide }, Ct);

        await producer.SendAsync(new RocketMQMessage(ScriptedCluster.Topic, "1"u8.ToArray()), Ct);
        await producer.SendOnewayAsync(new RocketMQMessage(ScriptedCluster.Topic, "2"u8.ToArray()), Ct);
        await Received.HasAsync(2);

        Assert.All(Broker.Requests, static request =>
        {
            Assert.Equal("temporary", request.ExtFields[AclCredentials.AccessKeyField]);
            Assert.Equal("token", request.ExtFields[AclCredentials.SecurityTokenField]);
        });
    }

    private static RocketMQConnection Connect(
        ScriptedCluster cluster, TimeProvider clock, Func<CancellationToken, ValueTask<AclCredentials>> provider) =>
        new(new RocketMQClientOptions
        {
            NameServers = NameServerList.Parse(cluster.NameServers),
            Time = clock,
            CredentialsProvider = provider,
        });

    /// <summary>The account that signs a request now.</summary>
    private static async Task<string?> KeyAsync(RocketMQConnection connection, ScriptedCluster cluster)
    {
        var request = RemotingCommand.CreateRequest(
            RequestCode.GetMaxOffset, new Protocol.Headers.TopicQueueRequestHeader(ScriptedCluster.Topic, 0).ToExtFields());
        await connection.AskAsync(cluster["broker-a"].Address, request, Ct);
        return cluster["broker-a"].Requests.Last(static r => r.Code == RequestCode.GetMaxOffset).ExtFields[AclCredentials.AccessKeyField];
    }
}

using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>A search says when its result may lack messages.</summary>
public sealed class LimitedSearchTests
{
    [Theory]
    [InlineData(63, 1, 64, 63)]
    [InlineData(70, 1, 1000, 64)]
    [InlineData(5, 1, 5, 5)]
    [InlineData(10, 1, 5, 5)]
    [InlineData(5, 4_000_000, 64, 3)]
    public async Task A_search_by_key_warns_when_it_returns_a_part(int stored, int bytes, int max, int returned)
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (topic, logs) = (await FillAsync(cluster, stored, bytes), new CollectedLogs());
        var options = new RocketMQClientOptions { NameServers = [cluster.NameServers], RequestTimeout = Eventually.Limit };
        await using var connection = new RocketMQConnection(options, logs);

        var found = await new RocketMQAdmin(connection).Messages.FindByKeyAsync(topic, "Aa", max: max, cancellationToken: Ct);

        Assert.Equal(returned, found.Count);
        Assert.Equal(returned < stored, logs.Contains("may lack messages"));
    }

    [Fact]
    public async Task Messages_that_only_share_the_hash_count_towards_the_limit()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var query = new Protocol.Headers.QueryMessageRequestHeader
        {
            Topic = await FillAsync(cluster, 32, 1),
            Key = "Aa",
            MaxNum = 32,
            BeginTimestamp = 0,
            EndTimestamp = long.MaxValue,
        };
        var others = await cluster.Connection.AskAsync(
            cluster.Address(), RemotingCommand.CreateRequest(RequestCode.QueryMessage, query.ToExtFields()), Ct);
        await using var stubs = new StubCluster();
        var broker = await stubs.ServeAsync((RequestCode.QueryMessage, request => request.CreateResponse(0, body: others.Body)));

        var (found, isCut) = await cluster.Admin.Messages.SearchAtAsync(broker, query.Topic, "BB", Ct);

        Assert.Equal((0, true), (found.Count, isCut));
    }

    [Fact]
    public async Task A_refused_account_is_not_taken_for_a_missing_message()
    {
        using var home = new TemporaryFolder();
        Directory.CreateDirectory(home["conf"]);
        await File.WriteAllTextAsync(home["conf/plain_acl.yml"], "accounts:\n- accessKey: an-account\n  secretKey: its-secret\n", Ct);
        await using var cluster = await EmbeddedCluster.StartWithAsync($"aclEnable=true\nrocketmqHome={home.AsSetting()}");
        var id = MessageId.Create(System.Net.IPEndPoint.Parse(cluster.Address()), 0);

        await Assert.ThrowsAsync<RocketMQResponseException>(() => cluster.Admin.Messages.GetByIdAsync(id, Ct));
    }

    private static async Task<string> FillAsync(EmbeddedCluster cluster, int count, int bytes)
    {
        var (topic, body) = (await cluster.TopicAsync(), new byte[bytes]);
        new Random(1).NextBytes(body);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        for (var i = 1; i <= count; i++) await producer.SendAsync(new RocketMQMessage(topic, body) { Keys = ["Aa", $"{i}"] }, Ct);
        await Eventually.TrueAsync(
            "the index", async () => await cluster.Admin.Messages.FindByKeyAsync(topic, $"{count}", cancellationToken: Ct) is [_]);
        return topic;
    }
}

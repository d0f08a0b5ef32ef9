using Grpc.Core;
using RocketAspire.Protocol.Config;
using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

public sealed class ReleaseTests(SharedCluster shared)
{
    private readonly ProxyCluster _cluster = shared.Cluster;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_transaction_has_the_id_of_its_message_and_one_end(bool commits)
    {
        var first = commits ? TransactionResolution.Commit : TransactionResolution.Rollback;
        using var caller = new Caller(await _cluster.StartProxyAsync(Like53));
        var topic = await _cluster.TopicAsync("TRANSACTION");
        var half = await HalfAsync(caller, topic);

        Assert.Equal(half.MessageId, half.TransactionId);
        Assert.Equal(Code.Ok, await EndAsync(caller, topic, half.TransactionId, first));
        Assert.Equal(Code.InternalServerError, await EndAsync(caller, topic, half.TransactionId, TransactionResolution.Commit));
    }

    [Fact]
    public async Task After_30_seconds_only_a_check_lets_a_transaction_end()
    {
        var time = new ManualTimeProvider(DateTimeOffset.UtcNow);
        using var caller = new Caller(await _cluster.StartProxyAsync(options => Like53(options) with { Time = time }), "late");
        var topic = await _cluster.TopicAsync("TRANSACTION");
        var half = await HalfAsync(caller, topic);

        time.Advance(TimeSpan.FromSeconds(31));
        Assert.Equal(Code.InternalServerError, await EndAsync(caller, topic, half.TransactionId, TransactionResolution.Commit));

        var (stream, _) = await caller.TellAsync(Caller.Producer(topic));
        using var told = stream;
        // The broker's check may overtake the answer to the settings.
        while (stream.ResponseStream.Current.RecoverOrphanedTransactionCommand is null)
            Assert.True(await stream.ResponseStream.MoveNext(Ct), "the stream ended");
        Assert.Equal(half.MessageId, stream.ResponseStream.Current.RecoverOrphanedTransactionCommand.TransactionId);
        Assert.Equal(Code.Ok, await EndAsync(caller, topic, half.TransactionId, TransactionResolution.Commit));
    }

    [Fact]
    public async Task A_send_creates_no_topic()
    {
        using var caller = new Caller(await _cluster.StartProxyAsync(Like53));

        Assert.Equal(Code.TopicNotFound, (await caller.SendAsync(Caller.Text($"Proxy-{Guid.NewGuid():N}", "a"))).Status.Code);
    }

    /// <summary>The broker of a release gives the properties of a batch to each of its messages.</summary>
    [Theory]
    [InlineData(true, 1, "a a")]
    [InlineData(false, 2, "a b")]
    public async Task Two_messages_of_one_send_keep_their_own_tags_unless_the_proxy_follows_the_release(
        bool follows, int results, string tags)
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 1, "behaveLike=5.3\n", follows ? Like53 : null);
        using var caller = new Caller(cluster.Proxy);
        var topic = await cluster.TopicAsync();

        var response = await caller.SendAsync(
            Caller.Text(topic, "1", static system => system.Tag = "a"), Caller.Text(topic, "2", static system => system.Tag = "b"));

        Assert.Equal((Code.Ok, results), (response.Status.Code, response.Entries.Count));
        var received = await caller.ReceivedAsync(topic, await cluster.GroupAsync(), 2);
        Assert.Equal(tags, string.Join(' ', received.Select(static message => message.SystemProperties.Tag)));
    }

    [Fact]
    public async Task The_proxy_of_5_5_refuses_a_simple_consumer_of_lite_topics()
    {
        using var caller = new Caller(await _cluster.StartProxyAsync(static options => options with { BehaveLike = ImitatedRelease.V5_5 }));

        var refused = await Assert.ThrowsAsync<RpcException>(
            () => caller.TellAsync(Caller.Consumer("readers", "Chats", ClientType.LiteSimpleConsumer)));

        Assert.Contains("LITE_SIMPLE_CONSUMER", refused.Status.Detail, StringComparison.Ordinal);
    }

    private static ProxyOptions Like53(ProxyOptions options) => options with { BehaveLike = ImitatedRelease.V5_3 };

    private static async Task<SendResultEntry> HalfAsync(Caller caller, string topic) =>
        Assert.Single(await caller.SentAsync(Caller.Text(topic, "half", static system => system.MessageType = MessageType.Transaction)));

    private static async Task<Code> EndAsync(Caller caller, string topic, string id, TransactionResolution resolution)
    {
        var end = new EndTransactionRequest { Topic = Caller.Named(topic), MessageId = id, TransactionId = id, Resolution = resolution };
        return (await caller.Service.EndTransactionAsync(end, caller.Options())).Status.Code;
    }
}

using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

public sealed class RemotingConsumerTests(SharedCluster shared) : IAsyncDisposable
{
    private readonly ProxyCluster _cluster = shared.Cluster;
    private readonly RemotingCaller _caller = new(shared.Cluster.Proxy);
    private readonly string _group = $"Group-{Guid.NewGuid():N}";

    public ValueTask DisposeAsync() => _caller.DisposeAsync();

    [Fact]
    public async Task Members_join_and_leave_at_the_proxy_without_a_notification()
    {
        var named = new ConsumerGroupRequestHeader(_group);
        Assert.Equal(ResponseCode.SystemError, (await _caller.AskAsync(RequestCode.GetConsumerListByGroup, named.ToExtFields())).Code);
        await _caller.JoinAsync(_group, "Any");
        await using (var second = new RemotingCaller(_cluster.Proxy))
        {
            await second.JoinAsync(_group, "Any");
            Assert.Equal(new[] { _caller.ClientId, second.ClientId }.Order(StringComparer.Ordinal), await _caller.MembersAsync(_group));
        }

        await Eventually.TrueAsync("the closed connection to leave", async () => (await _caller.MembersAsync(_group)).Length == 1);
        var listed = await _caller.AskAsync(RequestCode.GetConsumerConnectionList, named.ToExtFields());
        Assert.Equal(_caller.ClientId, Assert.Single(ConsumerConnections.Decode(listed.Body.Span).Connections).ClientId);
        Assert.False(_caller.Received.TryRead(out _));

        var leave = new UnregisterClientRequestHeader(_caller.ClientId, null, _group);
        await _caller.AskAsync(RequestCode.UnregisterClient, leave.ToExtFields());
        listed = await _caller.AskAsync(RequestCode.GetConsumerConnectionList, named.ToExtFields());
        Assert.Equal(ResponseCode.ConsumerNotOnline, listed.Code);
    }

    [Fact]
    public async Task A_member_without_heartbeats_loses_its_connection()
    {
        var proxy = await _cluster.StartProxyAsync(static options => options with { ClientTimeout = TimeSpan.FromSeconds(2) });
        await using var silent = new RemotingCaller(proxy);
        await silent.JoinAsync(_group, "Any");
        await Eventually.TrueAsync("the connection to close", () => !silent.IsConnected);
        await Eventually.TrueAsync("the member to leave", async () => (await silent.MembersAsync(_group)).Length == 0);
    }

    [Fact]
    public async Task A_pull_without_a_subscription_uses_the_newest_one_of_the_group()
    {
        var topic = await _cluster.TopicAsync();
        foreach (var tag in new[] { "A", "B" }) await _caller.SendAsync(topic, tag, (MessageProperties.Tags, tag));
        await Eventually.TrueAsync("both messages", async () => await _caller.MaxOffsetAsync(topic) == 2);
        var pull = new PullMessageRequestHeader { Topic = topic, ConsumerGroup = _group };
        Assert.Equal(ResponseCode.SubscriptionNotLatest, (await _caller.PullAsync(pull)).Code);
        await _caller.JoinAsync(_group, "Other");
        Assert.Equal(ResponseCode.SubscriptionNotExist, (await _caller.PullAsync(pull)).Code);

        await _caller.JoinAsync(_group, topic, "B", version: 2);
        await _caller.JoinAsync(_group, topic, "A", version: 1);

        Assert.Equal(["B"], RemotingCaller.Bodies(await _caller.PullAsync(pull)));
    }

    [Fact]
    public async Task Held_pulls_block_no_other_request_and_end_with_a_message()
    {
        var topic = await _cluster.TopicAsync();
        var pull = RemotingCaller.Pull(topic, await _cluster.GroupAsync());
        pull = pull with { SysFlag = pull.SysFlag | PullSysFlag.Suspend, SuspendTimeoutMillis = 50_000 };
        Assert.Equal(0, await _caller.MaxOffsetAsync(topic));
        var held = Enumerable.Range(0, 200).Select(_ => _caller.PullAsync(pull)).ToList();
        Assert.Equal(0, await _caller.MaxOffsetAsync(topic));
        Assert.DoesNotContain(held, static one => one.IsCompleted);

        await _caller.SendAsync(topic, "a");

        Assert.All(await Task.WhenAll(held), static answer => Assert.Equal(["a"], RemotingCaller.Bodies(answer)));
    }

    [Fact]
    public async Task Offsets_are_stored_at_the_broker()
    {
        var (topic, group) = (await _cluster.TopicAsync(), await _cluster.GroupAsync());
        await _caller.SendAsync(topic, "a");
        var update = new UpdateConsumerOffsetRequestHeader(group, topic, 0, 1).ToExtFields();

        await _caller.TellAsync(RequestCode.UpdateConsumerOffset, RemotingCaller.At(update));

        var query = RemotingCaller.At(new QueryConsumerOffsetRequestHeader(group, topic, 0).ToExtFields());
        await Eventually.TrueAsync("the offset", async () =>
            (await _caller.AskAsync(RequestCode.QueryConsumerOffset, query)).ExtFields["offset"] == "1"
        );
    }

    [Fact]
    public async Task A_lock_goes_to_the_broker_of_its_queue_and_needs_no_broker_name()
    {
        MessageQueue[] queues = [new(await _cluster.TopicAsync(), RemotingCaller.Broker, 0)];
        Task<RemotingCommand> AskAsync(int code, string client, MessageQueue[] wanted) =>
            _caller.AskAsync(code, body: new LockBatchBody(_group, client, wanted).Encode());
        async Task<int> LockAsync(string client) =>
            LockedQueuesBody.Decode((await AskAsync(RequestCode.LockBatchMq, client, queues)).Body.Span).Queues.Count;

        Assert.Equal(1, await LockAsync("first"));
        Assert.Equal(0, await LockAsync("second"));
        await AskAsync(RequestCode.UnlockBatchMq, "first", queues);
        Assert.Equal(1, await LockAsync("second"));
        Assert.Equal(ResponseCode.SystemError, (await AskAsync(RequestCode.LockBatchMq, "first", [])).Code);
    }

    [Fact]
    public async Task The_retry_topic_appears_with_the_first_send_back_and_not_with_a_heartbeat()
    {
        var topic = await _cluster.TopicAsync();
        await _caller.JoinAsync(_group, topic);
        var sent = await _caller.SendAsync(topic, "a");
        Assert.Equal(ResponseCode.TopicNotExist, (await _caller.RouteAsync(TopicNames.Retry(_group))).Code);
        Assert.True(MessageId.TryParse(sent.ExtFields["msgId"]!, out _, out var offset));

        var back = new ConsumerSendMsgBackRequestHeader { Group = _group, Offset = offset, DelayLevel = 1 }.ToExtFields();

        Assert.Equal(ResponseCode.Success, (await _caller.AskAsync(RequestCode.ConsumerSendMsgBack, RemotingCaller.At(back))).Code);
        await Eventually.TrueAsync("the retry topic's route", async () =>
            (await _caller.RouteAsync(TopicNames.Retry(_group))).Code == ResponseCode.Success
        );
    }
}

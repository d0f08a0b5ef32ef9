using System.Collections.Concurrent;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>Which messages a receiver of Lite topics takes, and what it leaves at the broker.</summary>
public sealed class LiteReceiverTests : OnEmbeddedCluster
{
    private const string Group = "gateways";

    [Fact]
    public async Task The_message_that_5_5_0_delivered_after_an_unsubscription_is_given_back()
    {
        var topic = RecordedAnswers.RequestOf("left-topic").GetProperty("extFields").GetProperty("topic").GetString()!;
        var (events, settled) = (new ConcurrentQueue<string>(), new ConcurrentQueue<RemotingCommand>());
        var apache = await Cluster.AsApacheAsync(request =>
        {
            if (request.Code is RequestCode.AckMessage or RequestCode.ChangeMessageInvisibletime) settled.Enqueue(request);
            return request.Code == RequestCode.PopLiteMessage && events.TryDequeue(out var name) ? request.Recorded(name) : null;
        });
        var receiver = await Cluster.JoinAsync(await BindAsync(Cluster, topic) with { NameServers = apache, LiteTopics = ["a"] });
        await receiver.UnsubscribeLiteAsync("a", Ct);
        await receiver.SubscribeLiteAsync("b", Ct);
        events.Enqueue("left-topic");

        Assert.Empty(await receiver.ReceiveAsync(1, TimeSpan.Zero, Ct));

        await receiver.DisposeAsync();
        var back = Assert.Single(settled);
        Assert.Equal(
            (RequestCode.ChangeMessageInvisibletime, "a", "3"), (back.Code, back.ExtFields["liteTopic"], back.ExtFields["offset"]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_next_member_gets_the_messages_of_a_left_topic_in_order_also_without_retries(bool hidesSettings)
    {
        var options = await BindAsync(Cluster, "Chats") with { LiteTopics = ["a"], MaxReconsumeTimes = 0 };
        var returned = 0;
        var apache = await Cluster.AsApacheAsync(request =>
        {
            if (request.Code == RequestCode.GetSubscriptiongroupConfig && hidesSettings)
                return request.CreateResponse(ResponseCode.NoPermission);
            if (request.Code == RequestCode.ChangeMessageInvisibletime)
            {
                Interlocked.Increment(ref returned);
                // The give-back then counts as an attempt.
                request.ExtFields["suspend"] = "false";
            }

            // The broker goes on delivering until the first message has come back.
            var isRemoval = request.Code == RequestCode.LiteSubscriptionCtl && Volatile.Read(ref returned) == 0
                && LiteSubscriptionsBody.Decode(request.Body.Span).Changes[0].Action != LiteAction.PartialAdd;
            return isRemoval ? request.CreateResponse(ResponseCode.Success) : null;
        });
        var first = await Cluster.JoinAsync(options with { NameServers = apache });
        await first.UnsubscribeLiteAsync("a", Ct);
        await SendAsync(Cluster, "a", "a");

        Assert.Empty(await first.ReceiveAsync(2, TimeSpan.Zero, Ct));
        await first.DisposeAsync();

        Assert.Equal(2, returned);
        var next = await Cluster.JoinAsync(options with { NameServers = apache });
        foreach (var text in (string[])["0", "1"])
        {
            var message = await next.OneAsync();
            Assert.Equal(text, message.Tag);
            await next.CompleteAsync(message, Ct);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_of_a_wildcard_group_gets_each_Lite_topic(bool hidesSettings)
    {
        var options = await BindAsync(Cluster, "Chats", GroupAttributes.LiteWildcard);
        var apache = await Cluster.AsApacheAsync(request => request.Code == RequestCode.GetSubscriptiongroupConfig && hidesSettings
            ? request.CreateResponse(ResponseCode.NoPermission)
            : null);
        var receiver = await Cluster.JoinAsync(options with { NameServers = apache, LiteTopics = ["other"] });

        await SendAsync(Cluster, "a");

        Assert.Equal("a", (await receiver.OneAsync()).LiteTopic);
    }

    [Fact]
    public async Task An_unbound_group_fails_at_its_start_although_5_5_0_accepts_its_subscription()
    {
        var apache = await Cluster.AsApacheAsync(static request => request.Code switch
        {
            RequestCode.LiteSubscriptionCtl => request.Recorded("unbound-subscription"),
            RequestCode.PopLiteMessage => request.Recorded("unbound-pop"),
            _ => null,
        });
        var options = await BindAsync(Cluster, "Chats") with { NameServers = apache, Group = "unbound" };

        var refusal = await Assert.ThrowsAsync<RocketMQResponseException>(() => Cluster.JoinAsync(options));

        Assert.Contains("lite.bind.topic", refusal.Advice);
    }

    [Fact]
    public async Task The_backlog_falls_while_a_receiver_is_connected_and_the_parent_gets_no_offsets()
    {
        var options = await BindAsync(Cluster, "Chats") with { LiteTopics = ["a"] };
        var codes = new ConcurrentQueue<int>();
        var relay = await Cluster.RelayAsync((request, forward) =>
        {
            codes.Enqueue(request.Code);
            return forward();
        });
        // Version 0.2.0 stored this.
        Cluster.Broker().Tables.ConsumerOffsets.Commit(Group, "Chats", 0, 0);
        var receiver = await Cluster.JoinAsync(options with { NameServers = relay });
        await SendAsync(Cluster, "a", "b", "b");

        await receiver.CompleteAsync(await receiver.OneAsync(), Ct);

        Assert.Equal(2, (await Cluster.Admin.Groups.GetProgressAsync(Group, null, Ct)).Backlog);
        await receiver.DisposeAsync();
        Assert.Equal(2, (await Cluster.Admin.Groups.GetProgressAsync(Group, "Chats", Ct)).Backlog);
        Assert.DoesNotContain(codes, static code => code is RequestCode.QueryConsumerOffset or RequestCode.UpdateConsumerOffset);
    }

    private static async Task<RocketMQReceiverOptions> BindAsync(EmbeddedCluster cluster, string topic, params string[] switches)
    {
        await cluster.TopicAsync(2, topic, "LITE");
        var group = new SubscriptionGroupConfig { GroupName = Group, Attributes = new() { ["+" + GroupAttributes.LiteBindTopic] = topic } };
        foreach (var name in switches) group.Attributes["+" + name] = "true";
        await cluster.Admin.Groups.CreateOrUpdateAsync(group, cancellationToken: Ct);
        return cluster.Receiving(topic) with { Group = Group, Subscriptions = [], LiteParent = topic };
    }

    /// <summary>Each message has its position as its tag. It returns when the broker can deliver them.</summary>
    private static async Task SendAsync(EmbeddedCluster cluster, params string[] liteTopics)
    {
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        foreach (var (index, name) in liteTopics.Index())
            await producer.SendAsync(new("Chats", "x"u8.ToArray()) { LiteTopic = name, Tag = $"{index}" }, Ct);
        await cluster.ReadAsync("Chats", liteTopics.Length);
    }
}

using RocketAspire.Client.Consuming;
using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>Members of one group that differ, as they do during a deployment. They share its retry topic and its queue locks.</summary>
public sealed class SharedGroupTests : OnEmbeddedCluster
{
    [Fact]
    public async Task A_receiver_leaves_a_retry_of_another_tag_to_the_member_that_subscribes_to_it()
    {
        var topic = await Cluster.TopicAsync(1);
        var options = Cluster.Receiving(topic) with { MaxReconsumeTimes = 0 };
        var other = await Cluster.JoinAsync(
            options with { Subscriptions = [TopicSubscription.Tags(topic, "paid")], LoggerFactory = Logs });
        await SendRetryAsync(Cluster, options.Group, topic, "cancelled");

        await Eventually.TrueAsync("the pass", async () =>
        {
            Assert.Empty(await other.ReceiveAsync(1, TimeSpan.FromMilliseconds(50), Ct));
            return Logs.Contains("leaves it to the other members");
        });
        await other.DisposeAsync();

        var message = await (await Cluster.JoinAsync(options)).OneAsync();
        Assert.Equal((topic, "cancelled", 0, 0), (message.Topic, message.Tag, message.ReconsumeTimes, message.UserProperties.Count));
    }

    [Fact]
    public async Task A_retry_that_no_receiver_takes_ends_as_a_dead_letter()
    {
        var receiver = await Cluster.JoinAsync(Cluster.Receiving(await Cluster.TopicAsync(1)));
        await SendRetryAsync(Cluster, receiver.Group, "Refunds", "paid", passes: 300);

        List<RocketMQReceivedMessage> dead = [];
        await Eventually.TrueAsync("the dead letter", async () =>
        {
            Assert.Empty(await receiver.ReceiveAsync(1, TimeSpan.FromMilliseconds(50), Ct));
            return (dead = await Cluster.ReadAsync(TopicNames.Dlq(receiver.Group))).Count > 0;
        });
        Assert.Equal("no receiver of the group has taken the topic Refunds and the tag paid", dead[0].DeadLetterReason);
    }

    [Theory]
    [InlineData("")]
    [InlineData("behaveLike=5.3")]
    public async Task No_copy_is_sent_while_the_group_holds_a_lock_also_not_when_the_broker_refuses_a_return(string settings)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(settings);
        var (topic, refusals) = (await cluster.TopicAsync(1), 0);
        var relay = await cluster.RelayAsync((request, forward) =>
            request.Code == RequestCode.ConsumerSendMsgBack && Interlocked.Increment(ref refusals) > 0
                ? Task.FromResult(request.CreateResponse(ResponseCode.SystemBusy))
                : forward());
        var options = cluster.Consumer(topic) with { NameServers = relay };
        var body = new LockBatchBody(options.Group, "killed", [new(topic, "broker-a", 0)]).Encode();
        await cluster.Connection.DemandAsync(cluster.Address(), RemotingCommand.CreateRequest(RequestCode.LockBatchMq, body: body), Ct);
        var consumer = await cluster.JoinAsync(options, static (_, _) => default);
        await cluster.SendAsync(topic, "a");
        var message = (await cluster.ReadAsync(topic, 1))[0];
        await Eventually.TrueAsync("the retry topic", () => consumer.Assignment.Count == 2);

        var sendBack = new SendBack(consumer.Client, null, options.Group, new CollectedLogs());

        Assert.False(await sendBack.TryAsync(message, 1, deadLetter: false));
        Assert.False(await sendBack.TryCopyAsync(message, 0));
        Assert.Equal(1, refusals);
        Assert.Empty(await cluster.ReadAsync(TopicNames.Dlq(options.Group)));
    }

    private static async Task SendRetryAsync(EmbeddedCluster cluster, string group, string topic, string tag, int passes = 0)
    {
        var retry = new OutgoingMessage
        {
            Topic = TopicNames.Retry(group),
            Id = "1",
            Body = new byte[1],
            Properties =
                [new(MessageProperties.RetryTopic, topic), new(MessageProperties.Tags, tag), new(SystemProperties.Passes, $"{passes}")],
        };
        var request = retry.ToRequest(group, new(retry.Topic, "broker-a", 0), 1, cluster.Connection.Options);
        await cluster.Connection.DemandAsync(cluster.Address(), request, Ct);
    }
}

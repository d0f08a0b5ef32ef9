using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Admin;

/// <summary>What <c>mqadmin resetOffsetByTime -q … -o …</c> of 5.x sends: one queue and its offset, beside a time of 0.</summary>
public sealed class QueueResetTests : BrokerTest
{
    private const string Group = "consumers";

    [Fact]
    public async Task A_reset_of_one_queue_leaves_the_others_where_they_are()
    {
        var told = new List<KeyValuePair<MessageQueue, long>>();
        var client = Broker.NewClient(Processor.Of(RequestCode.ResetConsumerClientOffset, request =>
        {
            lock (told) told.AddRange(QueueOffsetsBody.Decode(request.Body.Span).Offsets);
            return null;
        }));
        await Broker.HeartbeatAsync(client, "c1", Group, new SubscriptionData { Topic = "orders", SubVersion = 1 });

        var response = await ResetAsync(Broker, queueId: 1, offset: 2).SucceedsAsync();
        KeyValuePair<MessageQueue, long>[] expected = [new(new("orders", "broker-a", 1), 2)];
        Assert.Equal(expected, QueueOffsetsBody.Decode(response.Body.Span).Offsets);
        await Eventually.TrueAsync("the consumer to be told", () => Received().Length > 0);
        Assert.Equal(expected, Received());
        Assert.Equal((3, 2), (Offset(Broker, 0), Offset(Broker, 1)));

        KeyValuePair<MessageQueue, long>[] Received()
        {
            lock (told) return [.. told];
        }
    }

    [Fact]
    public async Task A_reset_of_one_queue_needs_no_consumer_online()
    {
        await ResetAsync(Broker, queueId: 1, offset: 0).SucceedsAsync();

        Assert.Equal((3, 0), (Offset(Broker, 0), Offset(Broker, 1)));
    }

    [Theory]
    [InlineData(1, 4, "Target offset 4 not in consume queue range [0-3]")]
    [InlineData(2, 0, "topic orders has no queue 2")]
    public async Task A_reset_to_a_place_that_is_not_there_changes_nothing(int queueId, long offset, string remark)
    {
        Assert.Equal((ResponseCode.SystemError, remark), await ResetAsync(Broker, queueId, offset).OutcomeAsync());

        Assert.Equal((3, 3), (Offset(Broker, 0), Offset(Broker, 1)));
    }

    /// <summary>Two queues of three messages, and a group that has them all.</summary>
    private protected override async Task<TestBroker> StartOwnAsync()
    {
        var broker = await TestBroker.StartAsync();
        await broker.CreateTopicAsync("orders", queues: 2);
        for (var i = 0; i < 6; i++) await broker.SentAsync("orders", $"m{i}", queueId: i % 2);
        for (var queueId = 0; queueId < 2; queueId++)
        {
            await broker.PulledAsync("orders", queueId);
            broker.Node.Tables.ConsumerOffsets.Commit(Group, "orders", queueId, 3);
        }

        return broker;
    }

    private static Task<RemotingCommand> ResetAsync(TestBroker broker, int queueId, long offset) =>
        broker.InvokeAsync(
            RequestCode.InvokeBrokerToResetOffset,
            new ExtFields
            {
                { "topic", "orders" },
                { "group", Group },
                { "timestamp", 0 },
                { "isForce", false },
                { "queueId", queueId },
                { "offset", offset },
            }
        );

    private static long Offset(TestBroker broker, int queueId) => broker.Node.Tables.ConsumerOffsets.Query(Group, "orders", queueId);
}

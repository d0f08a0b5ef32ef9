using RocketAspire.Client;
using RocketAspire.Hosting.Messages;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Messages;

/// <summary>Answers that list no messages, although the broker may have some.</summary>
public sealed class BrokerReadingTests : IAsyncDisposable
{
    private const string Topic = "Orders";

    private readonly StubCluster _stubs = new();

    public ValueTask DisposeAsync() => _stubs.DisposeAsync();

    [Fact]
    public async Task A_master_that_waits_for_its_log_does_not_count_as_one_without_messages()
    {
        var master = await ServeAsync(listedQueues: 2);

        var refusal = await Assert.ThrowsAsync<RocketMQResponseException>(() => master.FilledQueuesAsync(Topic));

        Assert.Equal(ResponseCode.ServiceNotAvailable, refusal.Code);
    }

    [Fact]
    public async Task A_topic_without_write_queues_does_not_count_as_listed()
    {
        var master = await ServeAsync(listedQueues: 0);

        Assert.Null(await master.TryListQueuesAsync(Topic));
    }

    private async Task<BrokerReading> ServeAsync(int listedQueues)
    {
        var topics = """{"topicConfigTable":{"Orders":{"topicName":"Orders","readQueueNums":2,"writeQueueNums":2}}}"""u8.ToArray();
        var queues = Enumerable.Range(0, listedQueues).Select(static id => new MessageQueue(Topic, "broker-a", id));
        var stats = new TopicStatsTable([.. queues.Select(static queue => KeyValuePair.Create(queue, new TopicOffset(0, 0, 0)))]);
        var address = await _stubs.ServeAsync(
            (RequestCode.GetAllTopicConfig, request => request.CreateResponse(ResponseCode.Success, body: topics)),
            (RequestCode.GetTopicStatsInfo, request => request.CreateResponse(ResponseCode.Success, body: stats.Encode(quoteKeys: false))),
            (RequestCode.GetMaxOffset, static request => request.CreateResponse(ResponseCode.ServiceNotAvailable, "its log is cut")));
        var connection = _stubs.Connect(address);
        var admin = new RocketMQAdmin(connection);
        return new(new(connection, admin, admin, GroupNames.Tools, TestContext.Current.CancellationToken), address) { Leads = true };
    }
}

using RocketAspire.Client.Consuming;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Scripted.ScriptedCluster;

namespace RocketAspire.Client.Tests;

/// <summary>The single messages that a consumer reads to compare its position with a broker's queue.</summary>
public sealed class ProbeTests
{
    private const string Group = "consumers";

    private readonly Received _received = new();

    [Fact]
    public async Task Few_probes_are_under_way_at_a_time()
    {
        const int Queues = 16;
        await using var cluster = await StartAsync(nameServers: 1, Queues, "broker-a");
        var (broker, open) = (cluster["broker-a"], new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        for (var queue = 0; queue < Queues; queue++) StoreRead(broker, queue);
        broker.Script = async (_, request, work) =>
        {
            if (IsProbe(request)) await open.Task.WaitAsync(Eventually.LongestHold, CancellationToken.None);
            return await work();
        };

        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(), _received.HandleAsync, Ct);
        await Eventually.TrueAsync("all offsets", () => broker.Count(RequestCode.QueryConsumerOffset) >= Queues);
        await Eventually.TrueAsync("the first probes", () => broker.Requests.Count(IsProbe) >= 4);
        var underWay = broker.Requests.Count(IsProbe);
        open.SetResult();

        await _received.HasAsync(Queues);
        Assert.Equal(4, underWay);
    }

    [Fact]
    public void A_message_at_another_place_in_the_log_is_the_same_one()
    {
        var host = new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, 1);
        var seen = SeenMessage.Of(Record(place: 900, storedMs: 5, crc: 7), seenAt: 0);

        Assert.True(seen.Is(Record(place: 0, storedMs: 5, crc: 7)));
        Assert.False(seen.Is(Record(place: 900, storedMs: 6, crc: 7)));
        Assert.False(seen.Is(Record(place: 900, storedMs: 5, crc: 8)));

        MessageRecord Record(long place, long storedMs, int crc) =>
            new() { Topic = Topic, BornHost = host, StoreHost = host, PhysicalOffset = place, StoreTimestamp = storedMs, BodyCrc = crc };
    }

    /// <summary>A proxy answers each request for a broker that it can't reach with the same error as for a damaged message.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_consumer_passes_a_damaged_message_but_asks_an_unreachable_broker_again(bool isDamaged)
    {
        await using var cluster = await StartAsync(nameServers: 1, queues: 1, "broker-a");
        var (broker, failures, answered) = (cluster["broker-a"], 0, 0);
        StoreRead(broker, 0);
        broker.Script = (_, request, work) =>
        {
            var fails = isDamaged ? IsProbe(request)
                : (IsProbe(request) || request.Code == RequestCode.GetMaxOffset) && Interlocked.Increment(ref failures) <= 2;
            if (!fails && IsProbe(request)) Interlocked.Increment(ref answered);
            return fails ? new(request.CreateResponse(ResponseCode.SystemError, "failed")) : work();
        };

        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(), _received.HandleAsync, Ct);

        await _received.HasAsync(1);
        Assert.Equal(!isDamaged, answered > 0);
    }

    private static bool IsProbe(RemotingCommand request) =>
        request.Code == RequestCode.PullMessage && request.ExtFields["maxMsgNums"] == "1";

    /// <summary>Stores a message that the group has read, and one that it hasn't.</summary>
    private static void StoreRead(ScriptedBroker broker, int queue)
    {
        broker.Content.Store(queue, "read", "new");
        broker.Content.SetProgress(Group, queue, 1);
    }
}

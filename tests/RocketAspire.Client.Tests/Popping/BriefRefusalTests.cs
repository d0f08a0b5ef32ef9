using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>A request that fails once must not hold a queue for an invisible time or a retry's delay.</summary>
public sealed class BriefRefusalTests : OnEmbeddedCluster
{
    [Fact]
    public async Task An_ordered_queue_continues_when_the_second_step_of_its_pop_is_refused()
    {
        var (topic, steps) = (await Cluster.TopicAsync(2), 0);
        await Cluster.SendAsync(topic, "a", "b", "c", "d");
        var relay = await Cluster.RelayAsync((request, forward) =>
            request.Code == RequestCode.PopMessage && request.ExtFields["queueId"] is "0" or "1" && Interlocked.Increment(ref steps) == 1
                ? Task.FromResult(request.CreateResponse(ResponseCode.SystemBusy, "not now"))
                : forward());

        await Cluster.JoinAsync(Cluster.Popping(topic) with { NameServers = relay, Orderly = true }, Received.HandleAsync);

        await Received.HasAsync(4);
        Assert.True(steps > 1);
    }

    [Fact]
    public async Task A_retry_with_a_long_delay_goes_to_the_broker_when_that_accepts_it_again()
    {
        var (topic, copies, calls) = (await Cluster.TopicAsync(1), 0, 0);
        await Cluster.SendAsync(topic, "a");
        var relay = await Cluster.RelayAsync((request, forward) =>
            request.Code == RequestCode.SendMessageV2 && Interlocked.Increment(ref copies) == 1
                ? Task.FromResult(request.CreateResponse(ResponseCode.SystemBusy, "not now"))
                : forward());

        var options = Cluster.Consumer(topic) with { NameServers = relay, PersistInterval = TimeSpan.FromMilliseconds(100) };
        await Cluster.JoinAsync(options, (_, _) => new(ConsumeResult.RetryAfter(TimeSpan.FromHours(Interlocked.Increment(ref calls)))));

        await Eventually.TrueAsync("the progress", async () => await Cluster.ProgressAsync(options.Group, new(topic, "broker-a", 0)) == 1);
        Assert.Equal((2, 1), (copies, calls));
    }
}

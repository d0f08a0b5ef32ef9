using RocketAspire.Client.Popping;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Popping.PopSetup;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>Pop at a broker that answers slowly, as Apache's synchronous master does without its slave.</summary>
public sealed class SlowBrokerTests
{
    [Fact]
    public async Task Handlers_run_a_limited_number_of_messages_ahead_of_their_acknowledgements_and_a_stop_waits_for_these()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        var (broker, received, isBusy) = (cluster["broker-a"], new Received(), true);
        broker.Content.Store(0, [.. Numbers(300)]);
        broker.Script = (_, request, work) => request.Code == RequestCode.AckMessage && Volatile.Read(ref isBusy)
            ? new(request.CreateResponse(ResponseCode.SystemBusy, "[TIMEOUT_CLEAN_QUEUE]broker busy"))
            : work();
        var options = cluster.Consumer() with
        {
            Pop = true,
            InvisibleTime = Long,
            RequestTimeout = Eventually.Limit,
            StopGrace = Eventually.Limit,
        };
        await using var consumer = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);
        var most = PopAcknowledgements.MaxInBackground + options.Concurrency;

        await received.HasAsync(most);
        // 30 attempts take longer than the time for which other failures are retried.
        await Eventually.TrueAsync("30 attempts for each", () => broker.Count(RequestCode.AckMessage) > 30 * most);
        Assert.Equal(most, received.Count);

        var stop = consumer.DisposeAsync();
        Volatile.Write(ref isBusy, false);
        await stop;
        Assert.All(broker.Content.Popped().Take(most), static message => Assert.True(message.IsAcknowledged));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_answer_after_the_pops_timeout_still_delivers_its_message(bool byReceiver)
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (topic, received, timeout) = (await cluster.TopicAsync(1), new Received(), TimeSpan.FromSeconds(2));
        await cluster.SendAsync(topic, "a");
        TaskCompletionSource? nextPop = null;
        var relay = await cluster.RelayAsync(async (request, forward) =>
        {
            if (request.Code != RequestCode.PopMessage || request.ExtFields["topic"] != topic) return await forward();
            Volatile.Read(ref nextPop)?.TrySetResult();
            var answer = await forward();
            if (answer.Body.IsEmpty) return answer;
            // The client pops again only after it has given up this pop.
            Volatile.Write(ref nextPop, new(TaskCreationOptions.RunContinuationsAsynchronously));
            await nextPop.Task;
            return answer;
        });

        if (byReceiver)
        {
            var receiver = await cluster.JoinAsync(cluster.Receiving(topic) with { NameServers = relay, RequestTimeout = timeout });
            received.Add(await receiver.OneAsync());
        }
        else
        {
            await cluster.JoinAsync(cluster.Popping(topic) with { NameServers = relay, RequestTimeout = timeout }, received.HandleAsync);
        }

        await received.HasAsync(1);
        Assert.Equal([("a", 0)], received.Messages.Select(static message => (message.Tag, message.ReconsumeTimes)));
    }
}

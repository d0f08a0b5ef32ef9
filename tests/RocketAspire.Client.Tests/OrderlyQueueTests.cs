using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client.Consuming;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class OrderlyQueueTests : OnScriptedCluster
{
    [Fact]
    public async Task A_rest_that_is_over_before_the_call_has_ended_wakes_the_queue_all_the_same()
    {
        var options = new RocketMQConsumerOptions { Group = "g", Orderly = true, Concurrency = 2 };
        await using var client = new RocketMQClient(new RocketMQClientOptions { NameServers = ["127.0.0.1:1"] });
        var calls = 0;
        var handler = new MessageHandler(client, options, "g", (_, _) =>
        {
            Interlocked.Increment(ref calls);
            return new(ConsumeResult.Success);
        }, NullLogger.Instance);
        var (queue, other) = (QueueWithOneMessage(0), QueueWithOneMessage(1));
        var outcome = new RestThatEndsEarly(queue, other);
        var pool = new DeliveryPool<ConsumerQueue>(options, handler, outcome, TimeProvider.System, NullLogger.Instance);
        pool.Start();

        pool.Offer(queue);

        // One call of each queue, and the second one of the queue that rested.
        await Eventually.TrueAsync("three calls", () => Volatile.Read(ref calls) == 3);
        Assert.Empty(await pool.StopAsync(Eventually.Limit));
    }

    [Fact]
    public async Task A_lock_that_was_not_renewed_is_asked_for_again_long_before_it_runs_out()
    {
        var clock = new ManualTimeProvider();
        var refused = false;
        Broker.Script = (_, request, work) =>
        {
            if (request.Code != RequestCode.LockBatchMq || !NamesQueue(request) || !Volatile.Read(ref refused)) return work();
            Volatile.Write(ref refused, false);
            return new(request.CreateResponse(ResponseCode.SystemBusy, "not now"));
        };
        await using var consumer = await RocketMQConsumer.StartAsync(
            Orderly(Cluster, clock), static (_, _) => new(ConsumeResult.Success), Ct);
        await AdvanceAsync(clock, TimeSpan.FromSeconds(10), "its queues", () => consumer.Assignment.Count == 2);

        Volatile.Write(ref refused, true);
        await AdvanceAsync(clock, TimeSpan.FromSeconds(25), "a refused renewal", () => !Volatile.Read(ref refused));
        var locks = Count(Broker, RequestCode.LockBatchMq);

        // At the usual pace the next one comes 20 s later.
        await AdvanceAsync(
            clock, TimeSpan.FromSeconds(9), "another renewal", () => Count(Broker, RequestCode.LockBatchMq) > locks);
    }

    [Fact]
    public async Task Locks_are_renewed_until_the_last_handler_has_ended()
    {
        var clock = new ManualTimeProvider();
        Broker.Content.Store(0, "long");
        var handler = new HeldHandler();
        var options = Orderly(Cluster, clock) with { StopGrace = TimeSpan.FromHours(1) };
        var consumer = await RocketMQConsumer.StartAsync(options, handler.HandleAsync, Ct);
        await AdvanceAsync(clock, TimeSpan.FromSeconds(10), "a handler at work", () => handler.Entered.IsCompleted);

        var leaving = consumer.DisposeAsync().AsTask();
        await Eventually.TrueAsync("an end of fetching", () => consumer.Queues.All(static queue => queue.IsPaused));
        var locks = Count(Broker, RequestCode.LockBatchMq);
        await AdvanceAsync(
            clock, TimeSpan.FromMinutes(2), "two renewals", () => Count(Broker, RequestCode.LockBatchMq) >= locks + 2);

        handler.Release();
        await AdvanceAsync(clock, TimeSpan.FromMinutes(5), "the consumer's end", () => leaving.IsCompleted);
        Assert.Equal(1, Broker.Content.Progress("consumers", 0));
    }

    [Fact]
    public async Task A_queue_that_is_given_up_stays_locked_for_as_long_as_its_handler_runs()
    {
        var clock = new ManualTimeProvider();
        var renewals = 0;
        Broker.Content.Store(0, "long");
        var handler = new HeldHandler();
        await using var consumer = await RocketMQConsumer.StartAsync(Orderly(Cluster, clock), handler.HandleAsync, Ct);
        await AdvanceAsync(clock, TimeSpan.FromSeconds(10), "a handler at work", () => handler.Entered.IsCompleted);
        await consumer.UnsubscribeAsync(ScriptedCluster.Topic, Ct);
        await Eventually.TrueAsync("the queue's release", () => consumer.Assignment.All(static one => one.Topic != ScriptedCluster.Topic));
        Broker.Script = (_, request, work) =>
        {
            if (request.Code == RequestCode.LockBatchMq && NamesQueue(request)) Interlocked.Increment(ref renewals);
            return work();
        };

        // They take 100 s, and a broker keeps a lock for 60 s.
        await AdvanceAsync(clock, TimeSpan.FromMinutes(5), "five renewals", () => Volatile.Read(ref renewals) >= 5);
        Assert.Equal(0, Count(Broker, RequestCode.UnlockBatchMq));
        handler.Release();
        await Eventually.TrueAsync("the end of the lock", () => Count(Broker, RequestCode.UnlockBatchMq) == 1);
    }

    /// <summary>Other requests for locks look for claims.</summary>
    private static bool NamesQueue(RemotingCommand request) =>
        LockBatchBody.Decode(request.Body.Span).Queues.Any(static queue => queue is { Topic: ScriptedCluster.Topic, QueueId: 0 });

    private static int Count(ScriptedBroker broker, int code) => broker.Requests.Count(one => one.Code == code && NamesQueue(one));

    private static RocketMQConsumerOptions Orderly(ScriptedCluster cluster, TimeProvider clock) => cluster.Consumer() with
    {
        Orderly = true,
        Time = clock,
        RequestTimeout = TimeSpan.FromDays(1),
        ConsumeTimeout = TimeSpan.FromDays(1),
        RebalanceInterval = TimeSpan.FromDays(1),
    };

    /// <summary>Moves the clock in small steps, each long enough for what a timer began, until it has happened.</summary>
    private static async Task AdvanceAsync(ManualTimeProvider clock, TimeSpan most, string what, Func<bool> happened)
    {
        var step = most / 100;
        for (var i = 0; i < 100 && !happened(); i++)
        {
            clock.Advance(step);
            await TestClock.DelayAsync(TimeSpan.FromMilliseconds(30));
        }

        await Eventually.TrueAsync(what, happened);
    }

    private static ConsumerQueue QueueWithOneMessage(int id)
    {
        var host = new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, 1);
        var queue = new ConsumerQueue(new(ScriptedCluster.Topic, "broker-a", id)) { IsOrdered = true };
        queue.Begin(0);
        var record = new MessageRecord { Topic = ScriptedCluster.Topic, QueueId = id, BornHost = host, StoreHost = host };
        queue.Put(0, [new RocketMQReceivedMessage(record, "broker-a")], 1);
        return queue;
    }

    /// <summary>
    /// Lets one queue rest, once, and ends the rest while the call that began it still runs and another worker has looked at the queue.
    /// </summary>
    private sealed class RestThatEndsEarly(ConsumerQueue resting, ConsumerQueue other) : IResultPolicy<ConsumerQueue>
    {
        private readonly TaskCompletionSource _looked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _rests;

        public bool MayDeliver(ConsumerQueue queue)
        {
            // The pool offers the resting queue first, so a worker that takes the other one has already looked at the resting one.
            if (queue == other) _looked.TrySetResult();
            return true;
        }

        public async ValueTask ApplyAsync(
            ConsumerQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, Exception? error, TimeSpan took,
            DeliveryPool<ConsumerQueue> pool)
        {
            if (queue != resting || _rests++ > 0) return;
            queue.Return(messages);
            pool.Offer(queue);
            pool.Offer(other);
            await _looked.Task.WaitAsync(Eventually.LongestHold, CancellationToken.None);
        }
    }
}

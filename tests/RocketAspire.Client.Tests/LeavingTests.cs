using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>A broker that still lists a stopped member leaves that member's queues unread.</summary>
public sealed class LeavingTests : OnScriptedCluster
{
    // An unregistration that doesn't wait for the heartbeat arrives within this time.
    private static readonly TimeSpan HeartbeatDelay = TimeSpan.FromSeconds(2);

    [Fact]
    public async Task A_slow_heartbeat_does_not_register_a_stopped_member_again()
    {
        await using var client = ClientOf(Cluster);
        var consumer = await StartAsync(client, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        var (arrived, done) = DelayHeartbeat(Broker);
        client.Heartbeats.SendSoon();
        await arrived;

        await consumer.DisposeAsync();

        await done;
        Assert.Empty(Broker.Content.Members("consumers"));
    }

    [Fact]
    public async Task A_cancelled_start_leaves_the_group_although_its_client_stays_connected()
    {
        await using var client = ClientOf(Cluster);
        var cancelled = new TaskCompletionSource();
        var (arrived, done) = DelayHeartbeat(Broker, holdAllUntil: cancelled.Task);

        await StartAndCancelAsync(client, arrived);
        cancelled.SetResult();

        await done;
        await Eventually.TrueAsync("a group without members", () => Broker.Content.Members("consumers").Count == 0);
    }

    [Fact]
    public async Task A_start_after_a_cancelled_one_stays_in_the_group()
    {
        await using var client = ClientOf(Cluster);
        var (cancelled, restarted) = (new TaskCompletionSource(), new TaskCompletionSource());
        var (arrived, done) = DelayHeartbeat(Broker, holdAllUntil: cancelled.Task, holdFirstUntil: restarted.Task);
        await StartAndCancelAsync(client, arrived);
        cancelled.SetResult();

        await using var consumer = await StartAsync(client, Ct);
        restarted.SetResult();

        await done;
        await client.Heartbeats.SendAsync(Ct);
        Assert.Equal(0, Broker.Count(RequestCode.UnregisterClient));
        Assert.Equal([client.ClientId], Broker.Content.Members("consumers"));
    }

    private static RocketMQClient ClientOf(ScriptedCluster cluster) =>
        new(new RocketMQClientOptions { NameServers = [cluster.NameServers], RequestTimeout = Eventually.Limit });

    private static async Task<RocketMQConsumer> StartAsync(RocketMQClient client, CancellationToken token) =>
        await RocketMQConsumer.StartAsync(
            new RocketMQConsumerOptions { Client = client, Group = "consumers", Subscriptions = [ScriptedCluster.Topic] },
            static (_, _) => new(ConsumeResult.Success),
            token);

    private static async Task StartAndCancelAsync(RocketMQClient client, Task heartbeatArrived)
    {
        using var cancel = new CancellationTokenSource();
        var start = StartAsync(client, cancel.Token);
        await heartbeatArrived;
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start);
    }

    /// <summary>Lets other requests overtake a consumer's next heartbeat, as Apache's brokers do.</summary>
    /// <remarks>The first heartbeat can come from the client's background loop, so only holding all of them blocks a start.</remarks>
    private static (Task Arrived, Task Done) DelayHeartbeat(ScriptedBroker broker, Task? holdAllUntil = null, Task? holdFirstUntil = null)
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        broker.Script = async (_, request, work) =>
        {
            if (request.Code != RequestCode.HeartBeat || HeartbeatData.Decode(request.Body.Span).Consumers is []) return await work();
            var isFirst = arrived.TrySetResult();
            if (holdAllUntil is not null) await holdAllUntil.SoonAsync();
            if (!isFirst) return await work();
            if (holdFirstUntil is not null) await holdFirstUntil.SoonAsync();
            await TestClock.DelayAsync(HeartbeatDelay);
            var answer = await work();
            done.SetResult();
            return answer;
        };
        return (arrived.Task.SoonAsync(), done.Task.SoonAsync());
    }
}

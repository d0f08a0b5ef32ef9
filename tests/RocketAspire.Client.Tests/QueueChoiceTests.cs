using System.Text;
using RocketAspire.Client.Routing;
using RocketAspire.Client.Sending;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class QueueChoiceTests
{
    [Fact]
    public void The_share_of_a_broker_that_is_passed_over_falls_to_all_other_queues_alike()
    {
        var queues = QueuesAt("abc");
        var faults = new LatencyFaults(TimeProvider.System, enabled: true);
        faults.Failed("b");

        var picked = Enumerable.Range(0, 24_000)
            .Select(_ => QueueChoice.InTurn.Pick(queues, [], faults)!).CountBy(static queue => queue).ToDictionary();

        Assert.Equal(8, picked.Count);
        Assert.DoesNotContain(picked.Keys, static queue => queue.BrokerName == "b");
        // 3,000 each; chance moves them by far less than 300.
        Assert.All(picked.Values, static count => Assert.InRange(count, 2700, 3300));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_timeout_a_send_moves_to_a_broker_that_was_only_slow(bool answersHeartbeats)
    {
        var queues = QueuesAt("ab");
        var faults = new LatencyFaults(TimeProvider.System, enabled: true);
        faults.Succeeded("b", TimeSpan.FromSeconds(1));
        faults.Failed("a");
        faults.HeartbeatCompleted("a", answersHeartbeats);
        SendAttempt[] tried = [new("a", "a:1", null, "no answer") { MayBeStored = true }];

        var picked = Enumerable.Range(0, 100).Select(_ => QueueChoice.InTurn.Pick(queues, tried, faults)!.BrokerName);

        Assert.Equal(["b"], picked.Distinct());
    }

    [Theory]
    [InlineData(ResponseCode.NoPermission)]
    [InlineData(ResponseCode.TopicNotExist)]
    public async Task A_broker_that_refuses_one_topic_keeps_its_share_of_the_others(int code)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a", "broker-b");
        foreach (var name in (string[])["broker-a", "broker-b"])
        {
            cluster[name].Script = (_, request, work) =>
                request.Code == RequestCode.SendMessageV2 && Encoding.UTF8.GetString(request.Body.Span) == "refused"
                ? new(request.CreateResponse(code, "not this one"))
                : work();
        }

        await using var producer = await RocketMQProducer.StartAsync(
            cluster.Producer() with { HeartbeatInterval = TimeSpan.FromMinutes(10) }, Ct);
        // With it the brokers' first heartbeats are over, which would forgive them.
        await producer.SendAsync(new RocketMQMessage(ScriptedCluster.Topic, "first"u8.ToArray()), Ct);
        await Eventually.TrueAsync("heartbeats", () => cluster["broker-a"].Count(RequestCode.HeartBeat) > 0
            && cluster["broker-b"].Count(RequestCode.HeartBeat) > 0);

        var refused = new RocketMQMessage(ScriptedCluster.Topic, "refused"u8.ToArray());
        var queue = new MessageQueue(ScriptedCluster.Topic, "broker-a", 0);
        await Assert.ThrowsAsync<RocketMQSendException>(() => producer.SendAsync(refused, queue, Ct).AsTask());
        var brokers = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < 4; i++)
            brokers.Add((await producer.SendAsync(new RocketMQMessage(ScriptedCluster.Topic, "well"u8.ToArray()), Ct)).Queue.BrokerName);

        Assert.Equal(["broker-a", "broker-b"], brokers.Order());
    }

    [Fact]
    public async Task A_request_ends_when_its_time_is_up_though_no_broker_answers()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        cluster["broker-a"].Script = static (_, request, work) =>
            request.Code == RequestCode.SendMessageV2 ? new((RemotingCommand?)null) : work();
        var slow = TimeSpan.FromMinutes(10);
        await using var producer = await RocketMQProducer.StartAsync(
            cluster.Producer() with { SendTimeout = slow, RequestTimeout = slow, StopGrace = TimeSpan.Zero }, Ct);

        var asking = producer.RequestAsync(new RocketMQMessage(ScriptedCluster.Topic, new byte[1]), TimeSpan.FromMilliseconds(300), Ct)
            .AsTask();

        await Assert.ThrowsAsync<RocketMQRequestTimeoutException>(() => asking.SoonAsync());
    }

    private static RoutedQueues QueuesAt(string brokers) => RoutedQueues.Of(
        "T", StubAnswers.Route(queues: 4, brokers.Select(static name => ($"{name}", new Dictionary<long, string> { [0] = $"{name}:1" }))));
}

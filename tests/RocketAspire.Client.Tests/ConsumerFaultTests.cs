using Microsoft.Extensions.Logging;
using RocketAspire.Client.Telemetry;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>What must not hold a consumer up: an operator's request, a broker that doesn't answer, a log that fails.</summary>
public sealed class ConsumerFaultTests : OnScriptedCluster
{
    [Fact]
    public async Task A_message_that_an_operator_sends_to_the_handler_does_not_block_its_connection()
    {
        using var open = new ManualResetEventSlim();
        var entered = new TaskCompletionSource();
        await using var consumer = await RocketMQConsumer.StartAsync(Cluster.Consumer(), (_, _) =>
        {
            entered.SetResult();
            open.Wait(Eventually.LongestHold, Ct);
            return new(ConsumeResult.Success);
        }, Ct);
        var connection = Broker.ConnectionsOf(consumer.Client.ClientId).First();
        var header = new ConsumeMessageDirectlyRequestHeader("consumers", consumer.Client.ClientId, "id", "broker-a").ToExtFields();
        var host = new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, 1);
        var record = new MessageRecord { Topic = ScriptedCluster.Topic, Body = new byte[1], BornHost = host, StoreHost = host };
        var body = MessageRecordCodec.EncodeAll(record);

        var direct = connection.InvokeAsync(
            RemotingCommand.CreateRequest(RequestCode.ConsumeMessageDirectly, header, body), TimeSpan.FromMinutes(5), Ct).AsTask();
        await entered.Task.SoonAsync();
        var info = new GetConsumerRunningInfoRequestHeader("consumers", consumer.Client.ClientId).ToExtFields();
        var other = await connection.InvokeAsync(
            RemotingCommand.CreateRequest(RequestCode.GetConsumerRunningInfo, info), Eventually.Limit, Ct);

        Assert.Equal(ResponseCode.Success, other.Code);
        Assert.False(direct.IsCompleted);
        open.Set();
        Assert.Equal("CR_SUCCESS", FastJson.Parse((await direct).Body.Span)["consumeResult"].AsString());
    }

    [Fact]
    public async Task Queues_that_leave_a_broker_that_does_not_answer_wait_for_it_once()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 8, "broker-a");
        var broker = cluster["broker-a"];
        broker.Script = static (_, request, work) =>
            request.Code == RequestCode.UpdateConsumerOffset ? new((RemotingCommand?)null) : work();
        var options = cluster.Consumer() with { PersistInterval = TimeSpan.FromMinutes(10), RequestTimeout = TimeSpan.FromSeconds(1) };
        await using var consumer = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);
        await Eventually.TrueAsync(
            "pulls of all queues", () => Queues() == 8 && broker.Requests.Where(static request => request.Code == RequestCode.PullMessage)
            .Select(static request => (request.ExtFields["topic"], request.ExtFields["queueId"])).Distinct().Count() == 9);

        broker.Content.Join("consumers", "zzz");
        consumer.Client.Groups.Consumer("consumers")!.GroupChanged();
        await Eventually.TrueAsync("half of the queues", () => Queues() == 4);

        Assert.InRange(broker.Count(RequestCode.UpdateConsumerOffset), 0, 1);

        int Queues() => consumer.Assignment.Count(static queue => queue.Topic == ScriptedCluster.Topic);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_log_and_an_observer_that_fail_cost_no_message(bool orderly)
    {
        var tries = 0;
        var options = Cluster.Consumer() with
        {
            Orderly = orderly,
            LoggerFactory = FailingLogs(),
            Observers = [new FailingObserver()],
            SuspendTime = TimeSpan.FromMilliseconds(20),
        };
        var consumer = await RocketMQConsumer.StartAsync(options, (message, token) =>
            Received.Text(message) == "bad" && Interlocked.Increment(ref tries) == 1
                ? throw new InvalidOperationException("no good") : Received.HandleAsync(message, token), Ct);

        Broker.Content.Store(0, "a", "bad", "b");

        await Received.HasAsync(3);
        Assert.Equal(["a", "b", "bad"], Received.Texts.Order());
        await Eventually.TrueAsync("progress at the end", () => Broker.Content.Progress("consumers", 0) == 3);
        await consumer.DisposeAsync();
        Assert.True(Broker.Count(RequestCode.UnregisterClient) > 0);
    }

    [Fact]
    public async Task A_log_and_an_observer_that_fail_leave_a_stored_message_acknowledged()
    {
        await using var producer = await RocketMQProducer.StartAsync(
            Cluster.Producer() with { LoggerFactory = FailingLogs(), Observers = [new FailingObserver()] }, Ct);

        Assert.True((await producer.SendAsync(new RocketMQMessage(ScriptedCluster.Topic, new byte[1]), Ct)).IsAcknowledged);
    }

    private sealed class FailingObserver : IClientObserver
    {
        public void BeforeSend(SendObservation send) => throw new InvalidOperationException("before a send");

        public void AfterSend(SendObservation send) => throw new InvalidOperationException("after a send");

        public void BeforeDelivery(DeliveryObservation delivery) => throw new InvalidOperationException("before a delivery");

        public void AfterDelivery(DeliveryObservation delivery) => throw new InvalidOperationException("after a delivery");
    }

    /// <summary>Loggers throw when a provider does.</summary>
    private static LineLog FailingLogs() =>
        new(LogLevel.Trace, static (_, _, _) => throw new AggregateException("An error occurred while writing to logger(s)."));
}

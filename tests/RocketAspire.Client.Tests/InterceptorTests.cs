using System.Collections.Concurrent;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class InterceptorTests : OnEmbeddedCluster
{
    private const string Header = "tenant";

    private static readonly AsyncLocal<string?> Tenant = new();

    [Fact]
    public async Task A_tenant_travels_with_messages_batches_and_retries()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(
            Cluster.Producer() with { Interceptors = [new TenantInterceptor()] }, Ct);
        var seen = new ConcurrentQueue<string>();
        await using var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer(topic) with { Interceptors = [new TenantInterceptor()] },
            async (message, _) =>
            {
                await Task.Yield();
                seen.Enqueue($"{Received.Text(message)} {Tenant.Value}");
                return message.ReconsumeTimes == 0 && Received.Text(message) == "1" ? ConsumeResult.RetryLater : ConsumeResult.Success;
            },
            Ct);

        Tenant.Value = "red";
        await producer.SendAsync(Message(topic, 1), Ct);
        Tenant.Value = "blue";
        await producer.SendBatchAsync([Message(topic, 2), Message(topic, 3)], Ct);
        Tenant.Value = null;
        await producer.SendOnewayAsync(Message(topic, 4), Ct);

        await Eventually.TrueAsync("all and one retry", () => seen.Count == 5);
        Assert.Equal(["1 red", "1 red", "2 blue", "3 blue", "4 "], seen.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Interceptors_enclose_each_other_and_learn_the_outcome()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        var calls = new ConcurrentQueue<string>();
        await using var producer = await RocketMQProducer.StartAsync(
            Cluster.Producer() with
            {
                Interceptors = [new Recorder("a", calls), new Recorder("b", calls)],
                MaxRetries = 0,
                RequestTimeout = Eventually.Limit,
            },
            Ct);
        var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer(topic) with { Interceptors = [new Recorder("c", calls), new Recorder("d", calls)], MaxReconsumeTimes = 0 },
            static (_, _) => throw new InvalidOperationException("a defect"), Ct);

        await producer.SendAsync(Message(topic, 1), Ct);
        await Eventually.TrueAsync("the delivery", () => calls.Count == 8);
        await consumer.DisposeAsync();
        Assert.Equal(
            ["a before", "b before", "b after Ok", "a after Ok"], calls.Where(static call => call[0] is 'a' or 'b'));
        Assert.Equal(
            ["c before", "d before", "d failed InvalidOperationException", "c failed InvalidOperationException"],
            calls.Where(static call => call[0] is 'c' or 'd'));

        calls.Clear();
        await Cluster.StopBrokerAsync("broker-a");
        await Assert.ThrowsAsync<RocketMQSendException>(() => producer.SendAsync(Message(topic, 2), Ct).AsTask());
        Assert.Equal(["a before", "b before", "b failed RocketMQSendException", "a failed RocketMQSendException"], calls);
    }

    [Fact]
    public async Task An_interceptor_that_fails_loses_no_message()
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(
            Cluster.Producer() with { Interceptors = [new FailingInterceptor(), new TenantInterceptor()] }, Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(
            Cluster.Consumer(topic) with { Interceptors = [new FailingInterceptor()] }, Received.HandleAsync, Ct);

        Tenant.Value = "red";
        Assert.True((await producer.SendAsync(Message(topic, 1), Ct)).IsAcknowledged);

        await Received.HasAsync(1);
        Assert.Equal("red", Received.Messages.Single().Property(Header));
        await Eventually.TrueAsync("its end", () => consumer.Queues.All(static queue => queue.Cached.Count == 0));
        Assert.Equal(1, Received.Count);
    }

    [Fact]
    public void A_property_that_messages_cannot_have_is_refused_at_once()
    {
        var send = new SendContext("group", [new RocketMQMessage("Orders", "1"u8.ToArray())]);

        Assert.Throws<ArgumentException>(() => send.SetProperty("KEYS", "reserved"));
        Assert.Throws<ArgumentException>(() => send.SetProperty(Header, ""));
        Assert.Throws<ArgumentException>(() => send.SetProperty(Header, "a\u0001b"));
        Assert.Empty(send.Messages[0].Properties);
    }

    private sealed class TenantInterceptor : ISendInterceptor, IDeliveryInterceptor
    {
        public void BeforeSend(SendContext send)
        {
            if (Tenant.Value is { } tenant) send.SetProperty(Header, tenant);
        }

        public void BeforeDelivery(DeliveryContext delivery) => Tenant.Value = delivery.Messages[0].Property(Header);
    }

    private sealed class Recorder(string name, ConcurrentQueue<string> calls) : ISendInterceptor, IDeliveryInterceptor
    {
        public void BeforeSend(SendContext send) => calls.Enqueue($"{name} before");

        public void AfterSend(SendContext send, SendResult? result) => calls.Enqueue($"{name} after {result?.Status}");

        public void SendFailed(SendContext send, Exception error) => calls.Enqueue($"{name} failed {error.GetType().Name}");

        public void BeforeDelivery(DeliveryContext delivery) => calls.Enqueue($"{name} before");

        public void AfterDelivery(DeliveryContext delivery, ConsumeResult result) => calls.Enqueue($"{name} after {result.Action}");

        public void DeliveryFailed(DeliveryContext delivery, Exception error) => calls.Enqueue($"{name} failed {error.GetType().Name}");
    }

    private sealed class FailingInterceptor : ISendInterceptor, IDeliveryInterceptor
    {
        public void BeforeSend(SendContext send) => throw new InvalidOperationException("a defect");

        public void BeforeDelivery(DeliveryContext delivery)
        {
        }

        public void AfterDelivery(DeliveryContext delivery, ConsumeResult result) => throw new InvalidOperationException("a defect");
    }
}

using System.Collections.Concurrent;
using DotNetCore.CAP.Internal;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Tests;

/// <summary>Apache's proxy accepts only messages of their topic's type, and serves no administration.</summary>
public sealed class TopicTypeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Events_with_and_without_a_key_pass_the_check_of_a_NORMAL_and_of_a_FIFO_topic(bool isFifo)
    {
        await using var proxy = await TypedProxy.StartAsync(isFifo);
        await using var shop = await Application.StartAsync(proxy.Address, null);
        for (var i = 0; i < 12; i++)
        {
            var headers = new Dictionary<string, string?> { [RocketMQCapHeaders.ShardingKey] = i % 3 == 0 ? null : $"customer-{i % 3}" };
            await shop.Publisher.PublishAsync("order.created", new Order(i, ""), headers, Ct);
        }

        Assert.Equal(Enumerable.Repeat(StatusName.Succeeded, 12), shop.Storage.Published);
        Assert.Equal((12, 1), (proxy.Stored.Count, proxy.Refused));
        // The queues that Java's hash codes of these keys select among four.
        Assert.Equal([("customer-1", "2"), ("customer-2", "1")], proxy.Stored.Where(static one => one.Key is not null).Distinct());
    }

    [Fact]
    public async Task A_missing_topic_that_a_proxy_cannot_create_is_reported_with_what_to_do()
    {
        await using var proxy = await TypedProxy.StartAsync(isFifo: false);
        await using var shop = await Application.StartAsync(proxy.Address, null, new PaidOrders());
        await Eventually.TrueAsync("a line", () => shop.Log.Contains("Topic order_paid was not created", StringComparison.Ordinal));
        Assert.Contains("Create it with the message type NORMAL", shop.Log, StringComparison.Ordinal);
    }

    /// <summary>Serves the route and the sends of the topic <c>order_created</c>.</summary>
    private sealed class TypedProxy(bool isFifo) : IAsyncDisposable
    {
        private readonly StubCluster _stubs = new();
        private int _refused;

        public string Address { get; private set; } = "";

        public int Refused => _refused;

        public ConcurrentQueue<(string? Key, string? QueueId)> Stored { get; } = new();

        public static async Task<TypedProxy> StartAsync(bool isFifo)
        {
            var proxy = new TypedProxy(isFifo);
            proxy.Address = await proxy._stubs.ServeAsync(
                (RequestCode.GetRouteinfoByTopic, proxy.Route),
                (RequestCode.SendMessageV2, proxy.Send),
                (RequestCode.HeartBeat, static request => request.CreateResponse(ResponseCode.Success)));
            return proxy;
        }

        public ValueTask DisposeAsync() => _stubs.DisposeAsync();

        private RemotingCommand Route(RemotingCommand request)
        {
            if (request.ExtFields["topic"] != "order_created") return request.CreateResponse(ResponseCode.TopicNotExist, "no route");
            var route = StubAnswers.Route(queues: 4, ("broker-a", new() { [0] = Address }));
            return request.CreateResponse(ResponseCode.Success, body: route.Encode(quoteKeys: true));
        }

        private RemotingCommand Send(RemotingCommand request)
        {
            // The short names of a send's header: i are the properties, e is the queue.
            var properties = request.ExtFields["i"]!.Split('\u0002', StringSplitOptions.RemoveEmptyEntries)
                .Select(static pair => pair.Split('\u0001')).ToDictionary(static pair => pair[0], static pair => pair[1]);
            if (properties.ContainsKey(MessageProperties.ShardingKey) != isFifo)
            {
                Interlocked.Increment(ref _refused);
                return request.CreateResponse(ResponseCode.MessageIllegal, "the message has another type than its topic");
            }

            Stored.Enqueue((properties.GetValueOrDefault(RocketMQCapHeaders.ShardingKey), request.ExtFields["e"]));
            var response = request.Stored();
            response.ExtFields["queueId"] = request.ExtFields["e"];
            return response;
        }
    }
}

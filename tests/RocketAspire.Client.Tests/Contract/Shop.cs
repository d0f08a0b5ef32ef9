using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Tests.Integration;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Contract;

/// <summary>A cluster with the topics of <see cref="ShopEvent"/>, and the instances of a service that consumes them.</summary>
internal sealed class Shop(EmbeddedCluster cluster, RocketMQProducer producer) : IAsyncDisposable
{
    public const string Group = "shop";

    public static readonly JsonPayloadSerializer SnakeCase =
        new(new JsonSerializerOptions { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower });

    private readonly List<TestApplication> _instances = [];

    public EmbeddedCluster Cluster => cluster;

    public RocketMQProducer Producer => producer;

    /// <summary>The events whose work has begun, in this order.</summary>
    public ConcurrentQueue<ShopEvent> Begun { get; } = [];

    /// <summary>The events whose work has succeeded, in this order.</summary>
    public ConcurrentQueue<ShopEvent> Done { get; } = [];

    public static async Task<Shop> OpenAsync(string brokerSettings = "")
    {
        var cluster = await EmbeddedCluster.StartWithAsync(brokerSettings);
        await cluster.TopicAsync(2, "Orders");
        await cluster.TopicAsync(2, "Refunds");
        var options = cluster.Producer() with { Serializer = SnakeCase, RequestTimeout = Eventually.Limit, SendTimeout = Eventually.Limit };
        return new(cluster, cluster.Own(await RocketMQProducer.StartAsync(options, Ct)));
    }

    /// <summary>The three types in turn.</summary>
    public static ShopEvent[] Events(int first, int count) =>
    [
        .. Enumerable.Range(first, count)
            .Select(static ShopEvent (i) => (i % 3) switch { 0 => new Paid(i), 1 => new Cancelled(i), _ => new Refunded(i) }),
    ];

    /// <param name="address">Null: the cluster's name servers.</param>
    public async Task<TestApplication> StartAsync(Action<HostApplicationBuilder> add, Work? work = null, string? address = null)
    {
        var app = new TestApplication(address ?? cluster.NameServers);
        _instances.Add(app);
        app.Builder.Services.AddSingleton<IPayloadSerializer>(SnakeCase).AddSingleton<Work>(async (received, token) =>
        {
            Begun.Enqueue(received);
            if (work is not null) await work(received, token);
            Done.Enqueue(received);
        });
        add(app.Builder);
        await app.StartAsync();
        return app;
    }

    /// <summary>Events with an even number go to queue 0 of their topic, and the others to queue 1.</summary>
    public async Task SendAsync(params ShopEvent[] events)
    {
        foreach (var one in events)
        {
            var message = producer.CreateMessage(one);
            await producer.SendAsync(message, new MessageQueue(message.Topic, "broker-a", one.OrderNumber % 2), Ct);
        }
    }

    public Task DoneAsync(params ShopEvent[] events) =>
        Eventually.TrueAsync($"{events.Length} events from {events[0]} on", () => !events.Except(Done).Any());

    public async Task DeliverAsync(params ShopEvent[] events)
    {
        await SendAsync(events);
        await DoneAsync(events);
    }

    /// <summary>Sends an event and waits until its work has begun.</summary>
    public async Task BeginAsync(ShopEvent one)
    {
        await SendAsync(one);
        await Eventually.TrueAsync($"the work for {one}", () => Begun.Contains(one));
    }

    public Task<List<RocketMQReceivedMessage>> DeadLettersAsync(int count) => cluster.ReadAsync(TopicNames.Dlq(Group), count);

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_instances.Select(static app => app.DisposeAsync().AsTask()));
        await cluster.DisposeAsync();
    }
}

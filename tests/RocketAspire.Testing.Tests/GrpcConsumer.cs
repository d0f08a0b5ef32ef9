using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Grpc.Net.Client;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Testing.Tests;

/// <summary>Pops messages through a proxy, with the calls of the official clients.</summary>
internal sealed class GrpcConsumer : IAsyncDisposable
{
    private readonly RocketMQTestProxy _proxy;
    private readonly GrpcChannel _channel;
    private readonly MessagingService.MessagingServiceClient _service;
    private readonly AsyncDuplexStreamingCall<TelemetryCommand, TelemetryCommand> _telemetry;
    private readonly Resource _topic;
    private readonly Resource _group = new() { Name = "workers" };

    private GrpcConsumer(RocketMQTestProxy proxy, string topic)
    {
        (_proxy, _topic, _channel) = (proxy, new() { Name = topic }, GrpcChannel.ForAddress($"http://{proxy.Endpoint}"));
        _service = new MessagingService.MessagingServiceClient(_channel);
        _telemetry = _service.Telemetry(Options());
    }

    private static FilterExpression All => new() { Type = FilterType.Tag, Expression = "*" };

    /// <param name="liteTopic">Null: it reads the topic's queues.</param>
    public static async Task<GrpcConsumer> StartAsync(RocketMQTestServer server, string topic = "orders", string? liteTopic = null)
    {
        var consumer = new GrpcConsumer(await RocketMQTestProxy.StartAsync(server, Ct), topic);
        var type = liteTopic is null ? ClientType.SimpleConsumer : ClientType.LitePushConsumer;
        var settings = new Settings
        {
            ClientType = type,
            RequestTimeout = Duration.FromTimeSpan(TimeSpan.FromSeconds(3)),
            Subscription =
                new() { Group = consumer._group, Subscriptions = { new SubscriptionEntry { Topic = consumer._topic, Expression = All } } },
        };
        await consumer._telemetry.RequestStream.WriteAsync(new TelemetryCommand { Settings = settings });
        Assert.True(await consumer._telemetry.ResponseStream.MoveNext());
        if (liteTopic is null) return consumer;
        var sync = new SyncLiteSubscriptionRequest { Topic = consumer._topic, Group = consumer._group, LiteTopicSet = { liteTopic } };
        Assert.Equal(Code.Ok, (await consumer._service.SyncLiteSubscriptionAsync(sync, Options())).Status.Code);
        return consumer;
    }

    public async Task SendAsync(string text, string liteTopic)
    {
        var system = new SystemProperties { MessageId = Guid.NewGuid().ToString("N"), BornHost = "here", LiteTopic = liteTopic };
        var message = new Message { Topic = _topic, Body = ByteString.CopyFromUtf8(text), SystemProperties = system };
        Assert.Equal(Code.Ok, (await _service.SendMessageAsync(new() { Messages = { message } }, Options())).Status.Code);
    }

    /// <summary>Returns the next message, which stays invisible for an hour.</summary>
    public async Task<Message> ReceiveAsync()
    {
        var request = new ReceiveMessageRequest
        {
            Group = _group,
            MessageQueue = new MessageQueue { Topic = _topic, Id = -1 },
            FilterExpression = All,
            BatchSize = 1,
            InvisibleDuration = Duration.FromTimeSpan(TimeSpan.FromHours(1)),
            LongPollingTimeout = Duration.FromTimeSpan(TimeSpan.FromSeconds(5)),
        };
        for (var attempt = 0; attempt < 4; attempt++)
        {
            using var call = _service.ReceiveMessage(request, Options());
            var parts = await call.ResponseStream.ReadAllAsync().ToListAsync();
            if (parts.Find(static part => part.Message is not null) is { } found) return found.Message;
            Assert.Equal(Code.MessageNotFound, parts.Single(static part => part.Status is not null).Status.Code);
        }

        throw new TimeoutException("no message came");
    }

    public async Task AcknowledgeAsync(Message message)
    {
        var entry =
            new AckMessageEntry { MessageId = message.SystemProperties.MessageId, ReceiptHandle = message.SystemProperties.ReceiptHandle };
        var answer = await _service.AckMessageAsync(new() { Topic = _topic, Group = _group, Entries = { entry } }, Options());
        Assert.Equal(Code.Ok, answer.Status.Code);
    }

    public async ValueTask DisposeAsync()
    {
        _telemetry.Dispose();
        _channel.Dispose();
        await _proxy.DisposeAsync();
    }

    private static CallOptions Options() => new(
        new Metadata { { "x-mq-client-id", "tester" }, { "x-mq-client-version", "5.2.1" }, { "x-mq-language", "DOT_NET" } },
        DateTime.UtcNow.AddSeconds(60), Ct);
}

using System.Globalization;
using System.Security.Cryptography;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Grpc.Net.Client;
using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;
using Encoding = System.Text.Encoding;
using Status = RocketAspire.Proxy.V2.Status;

namespace RocketAspire.Scenarios.Tests.Combinations;

/// <summary>Pops the message of a combination through a proxy, with the calls of the official clients of RocketMQ 5.</summary>
internal sealed class GrpcReceiver(string address, Combination combination, TimeSpan limit) : IDisposable
{
    private static readonly Resource Topic = new() { Name = Combination.Topic };
    private static readonly Resource Group = new() { Name = Combination.Group };
    private static readonly FilterExpression All = new() { Type = FilterType.Tag, Expression = "*" };

    private readonly GrpcChannel _channel = GrpcChannel.ForAddress($"http://{address}");
    private AsyncDuplexStreamingCall<TelemetryCommand, TelemetryCommand>? _telemetry;
    private List<MessageQueue> _queues = [];
    private int _turn;

    private MessagingService.MessagingServiceClient Service => new(_channel);

    public async Task StartAsync()
    {
        var (host, port) = (address.Split(':')[0], int.Parse(address.Split(':')[1], CultureInfo.InvariantCulture));
        var endpoints = new Endpoints { Scheme = AddressScheme.Ipv4, Addresses = { new Address { Host = host, Port = port } } };
        var route = await Service.QueryRouteAsync(new() { Topic = Topic, Endpoints = endpoints }, Options());
        Check(route.Status);
        _queues = [.. route.MessageQueues.DistinctBy(static queue => queue.Broker.Name)];
        _telemetry = Service.Telemetry(Options());
        var settings = new Settings
        {
            ClientType = combination.ReadsLiteTopic ? ClientType.LitePushConsumer : ClientType.SimpleConsumer,
            RequestTimeout = Duration.FromTimeSpan(TimeSpan.FromSeconds(3)),
            Subscription = new() { Group = Group, Subscriptions = { new SubscriptionEntry { Topic = Topic, Expression = All } } },
        };
        await _telemetry.RequestStream.WriteAsync(new TelemetryCommand { Settings = settings });
        Assert.True(await _telemetry.ResponseStream.MoveNext());
        Check(_telemetry.ResponseStream.Current.Status);
        if (!combination.ReadsLiteTopic) return;
        var sync = new SyncLiteSubscriptionRequest { Topic = Topic, Group = Group, LiteTopicSet = { Combination.LiteTopic } };
        Check((await Service.SyncLiteSubscriptionAsync(sync, Options())).Status);
    }

    public async Task<SystemProperties> NextAsync(string body)
    {
        Message? message = null;
        await Eventually.TrueAsync("a message through gRPC", async () => (message = await ReceiveAsync()) is not null, limit);
        Assert.Equal(body, message!.Body.ToStringUtf8());
        return message.SystemProperties;
    }

    /// <returns>Null when a long poll finds no message.</returns>
    public async Task<Message?> ReceiveAsync()
    {
        using var call = Service.ReceiveMessage(new()
        {
            Group = Group,
            MessageQueue = new(_queues[_turn++ % _queues.Count]) { Id = -1 },
            FilterExpression = All,
            BatchSize = 1,
            InvisibleDuration = Duration.FromTimeSpan(limit),
            LongPollingTimeout = Duration.FromTimeSpan(TimeSpan.FromSeconds(5)),
        }, Options());
        var parts = await call.ResponseStream.ReadAllAsync().ToListAsync();
        var status = parts.Single(static part => part.Status is not null).Status;
        if (status.Code != Code.MessageNotFound) Check(status);
        return parts.Find(static part => part.Message is not null)?.Message;
    }

    public async Task RetryAsync(SystemProperties message)
    {
        var request = new ChangeInvisibleDurationRequest
        {
            Group = Group,
            Topic = Topic,
            MessageId = message.MessageId,
            ReceiptHandle = message.ReceiptHandle,
            InvisibleDuration = Duration.FromTimeSpan(TimeSpan.FromSeconds(1)),
        };
        if (combination.ReadsLiteTopic) request.LiteTopic = Combination.LiteTopic;
        Check((await Service.ChangeInvisibleDurationAsync(request, Options())).Status);
    }

    public async Task DeadLetterAsync(SystemProperties message)
    {
        var request = new ForwardMessageToDeadLetterQueueRequest
        {
            Group = Group,
            Topic = Topic,
            MessageId = message.MessageId,
            ReceiptHandle = message.ReceiptHandle,
            DeliveryAttempt = message.DeliveryAttempt,
            MaxDeliveryAttempts = Combination.MaxRetries + 1,
        };
        if (combination.ReadsLiteTopic) request.LiteTopic = Combination.LiteTopic;
        Check((await Service.ForwardMessageToDeadLetterQueueAsync(request, Options())).Status);
    }

    public void Dispose()
    {
        _telemetry?.Dispose();
        _channel.Dispose();
    }

    private static void Check(Status status) => Assert.True(status.Code == Code.Ok, $"{status.Code}: {status.Message}");

    private CallOptions Options()
    {
        Metadata headers = new() { { "x-mq-client-id", "shop" }, { "x-mq-client-version", "5.2.1" }, { "x-mq-language", "DOTNET" } };
        if (combination.Account is { } account)
        {
            var now = DateTime.UtcNow.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
#pragma warning disable CA5350 // The protocol's own choice.
            var hash = Convert.ToHexString(HMACSHA1.HashData(Encoding.UTF8.GetBytes(account.SecretKey), Encoding.UTF8.GetBytes(now)));
#pragma warning restore CA5350
            headers.Add("x-mq-date-time", now);
            headers.Add("authorization", $"MQv2-HMAC-SHA1 Credential={account.AccessKey}, SignedHeaders=x-mq-date-time, Signature={hash}");
        }

        return new(headers, DateTime.UtcNow + limit, Ct);
    }
}

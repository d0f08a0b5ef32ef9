using System.Text;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

/// <summary>One connection to a proxy's remoting port that sends raw requests and collects the proxy's own requests.</summary>
internal sealed class RemotingCaller : IAsyncDisposable
{
    public const string Broker = "broker-a";

    private readonly Channel<RemotingCommand> _received = Channel.CreateUnbounded<RemotingCommand>();
    private readonly RemotingClient _client;

    public RemotingCaller(EmbeddedProxy proxy, RemotingClientOptions? options = null)
    {
        Address = proxy.RemotingEndpoint!.ToString();
        _client = new(
            options ?? new(),
            NullLoggerFactory.Instance,
            [Processor.Of(RequestCode.CheckTransactionState, Collect), Processor.Of(RequestCode.NotifyConsumerIdsChanged, Collect)]
        );
    }

    public string Address { get; }

    public string ClientId { get; } = $"caller-{Guid.NewGuid():N}";

    public bool IsConnected => _client.ConnectedAddresses.Count > 0;

    public ChannelReader<RemotingCommand> Received => _received.Reader;

    public static ExtFields At(ExtFields fields, string? broker = Broker)
    {
        fields.Add("bname", broker);
        return fields;
    }

    public static ExtFields SendFields(string topic, string? broker = Broker, params (string Name, string Value)[] properties) =>
        new SendMessageRequestHeader
        {
            ProducerGroup = "P-" + topic,
            Topic = topic,
            BrokerName = broker,
            BornTimestamp = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
            Properties = MessageProperties.Join(properties.Select(static pair => KeyValuePair.Create(pair.Name, pair.Value))),
        }.ToExtFieldsV2();

    public static PullMessageRequestHeader Pull(string topic, string group) =>
        new() { Topic = topic, ConsumerGroup = group, SysFlag = PullSysFlag.Subscription, Subscription = "*" };

    public static string[] Bodies(RemotingCommand pulled) =>
        [.. MessageRecordCodec.DecodeAll(pulled.Body).Select(static record => Encoding.UTF8.GetString(record.Body.Span))];

    public async Task<RemotingCommand> AskAsync(int code, ExtFields? fields = null, byte[]? body = null, TimeSpan? timeout = null) =>
        await _client.InvokeAsync(Address, RemotingCommand.CreateRequest(code, fields, body), timeout ?? Eventually.Limit, Ct);

    public async Task TellAsync(int code, ExtFields fields, byte[]? body = null) =>
        await _client.SendOnewayAsync(Address, RemotingCommand.CreateRequest(code, fields, body), Eventually.Limit, Ct);

    public Task<RemotingCommand> RouteAsync(string topic) =>
        AskAsync(RequestCode.GetRouteinfoByTopic, new TopicRequestHeader(topic).ToExtFields());

    public Task<RemotingCommand> SendAsync(string topic, string body, params (string Name, string Value)[] properties) =>
        AskAsync(RequestCode.SendMessageV2, SendFields(topic, Broker, properties), Encoding.UTF8.GetBytes(body));

    public Task<RemotingCommand> PullAsync(PullMessageRequestHeader header) =>
        AskAsync(RequestCode.PullMessage, At(header.ToExtFields()), timeout: 3 * Eventually.Limit);

    public async Task<long> MaxOffsetAsync(string topic, string broker = Broker) =>
        (await AskAsync(RequestCode.GetMaxOffset, At(new TopicQueueRequestHeader(topic, 0).ToExtFields(), broker)))
            .ExtFields.GetInt64("offset", -1);

    public Task<RemotingCommand> JoinAsync(string group, string topic, string tags = "*", long version = 1)
    {
        Assert.True(SubscriptionData.TryBuild(topic, tags, SubscriptionData.Tag, out var subscription));
        var consumer = new ConsumerData { GroupName = group, Subscriptions = [subscription with { SubVersion = version }] };
        return AskAsync(RequestCode.HeartBeat, body: new HeartbeatData { ClientId = ClientId, Consumers = [consumer] }.Encode());
    }

    public Task<RemotingCommand> JoinProducersAsync(string topic) =>
        AskAsync(RequestCode.HeartBeat, body: new HeartbeatData { ClientId = ClientId, Producers = ["P-" + topic] }.Encode());

    /// <summary>The sorted client ids; empty when the proxy answers with an error.</summary>
    public async Task<string[]> MembersAsync(string group)
    {
        var answer = await AskAsync(RequestCode.GetConsumerListByGroup, new ConsumerGroupRequestHeader(group).ToExtFields());
        if (answer.Code != ResponseCode.Success) return [];
        return [.. ConsumerIdList.Decode(answer.Body.Span).ClientIds.Order(StringComparer.Ordinal)];
    }

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    private RemotingCommand? Collect(RemotingCommand request)
    {
        _received.Writer.TryWrite(request);
        return null;
    }
}

using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Scenarios.Tests.Harness;

/// <summary>Single requests of a scenario, directly to the first master.</summary>
internal static class Wire
{
    public static long Now => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public static string Text(MessageRecord record) => Encoding.UTF8.GetString(record.Body.Span);

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public static string Properties(params (string Name, string Value)[] pairs) =>
        string.Concat(pairs.Select(static pair => $"{pair.Name}\u0001{pair.Value}\u0002"));

    public static string Property(MessageRecord record, string name) => MessageProperties.Get(record.Properties.Span, name) ?? "";

    public static async Task<RemotingCommand> AskAsync(
        this Scenario scenario, int code, ExtFields? fields = null, byte[]? body = null, RocketMQConnection? client = null) =>
        await (client ?? scenario.Connection).AskAsync(scenario.Broker, RemotingCommand.CreateRequest(code, fields, body), scenario.Ct);

    /// <summary>Asks and insists on success.</summary>
    public static async Task<RemotingCommand> DemandAsync(
        this Scenario scenario, int code, ExtFields? fields = null, byte[]? body = null, RocketMQConnection? client = null)
    {
        var answer = await scenario.AskAsync(code, fields, body, client);
        Assert.True(answer.Code == ResponseCode.Success, $"request {code} was answered with {answer.Code}: {answer.Remark}");
        return answer;
    }

    public static Task CommitAsync(this Scenario scenario, string group, string topic, long offset) => scenario.DemandAsync(
        RequestCode.UpdateConsumerOffset, new UpdateConsumerOffsetRequestHeader(group, topic, 0, offset).ToExtFields());

    /// <summary>The client ids of a group's members, sorted.</summary>
    public static async Task<List<string>> MembersAsync(this Scenario scenario, string group)
    {
        var answer = await scenario.DemandAsync(RequestCode.GetConsumerListByGroup, new ConsumerGroupRequestHeader(group).ToExtFields());
        return [.. ConsumerIdList.Decode(answer.Body.Span).ClientIds.Order(StringComparer.Ordinal)];
    }

    /// <summary>Sends one message and insists that it is stored.</summary>
    public static async Task<SendResult> SendAsync(
        this Scenario scenario,
        string topic,
        string body,
        string? tag = null,
        string[]? keys = null,
        Dictionary<string, string>? properties = null,
        int queueId = 0
    )
    {
        var message = new RocketMQMessage(topic, Bytes(body)) { Tag = tag, Keys = keys ?? [], Properties = properties ?? [] };
        var result = await scenario.Sender.SendAsync(scenario.Broker, scenario.Queue(topic, queueId), message, scenario.Ct);
        Assert.Equal(SendStatus.Ok, result.Status);
        return result;
    }

    /// <summary>A send's header for a frame made by hand.</summary>
    public static SendMessageRequestHeader SendHeader(string topic, string? properties = null, string group = "scenario-producers") => new()
    {
        ProducerGroup = group,
        Topic = topic,
        BornTimestamp = Now,
        Properties = properties,
        ReconsumeTimes = 0,
    };

    public static Task<RemotingCommand> SendFrameAsync(this Scenario scenario, SendMessageRequestHeader header, byte[] body) =>
        scenario.AskAsync(header.Batch ? RequestCode.SendBatchMessage : RequestCode.SendMessageV2, header.ToExtFieldsV2(), body);

    /// <summary>Pulls until so many messages have come from a queue's start.</summary>
    public static async Task<List<MessageRecord>> PulledAsync(
        this Scenario scenario, string topic, int count, string tags = "*", int queueId = 0)
    {
        var puller = new MessagePuller(scenario.Connection);
        var messages = new List<MessageRecord>();
        var offset = 0L;
        await scenario.UntilAsync($"{count} messages of {topic}:{queueId}", async () =>
        {
            try
            {
                var result = await puller.PullAsync(scenario.Broker, topic, queueId, offset, tags: tags, cancellationToken: scenario.Ct);
                messages.AddRange(result.Messages);
                offset = result.NextBeginOffset;
                return messages.Count >= count;
            }
            catch (RocketMQResponseException e) when (e.Code == ResponseCode.TopicNotExist)
            {
                // A topic that the broker creates by itself (retries) may not be there yet.
                return false;
            }
        });
        return messages;
    }

    public static PullMessageRequestHeader PullHeader(
        string topic, string group, long offset = 0, string subscription = "*", string expressionType = "TAG") => new()
        {
            ConsumerGroup = group,
            Topic = topic,
            QueueOffset = offset,
            Subscription = subscription,
            ExpressionType = expressionType,
            SysFlag = PullSysFlag.Subscription,
        };

    public static Task<RemotingCommand> HeartbeatAsync(
        this Scenario scenario,
        RocketMQConnection client,
        string clientId,
        string? consumerGroup,
        string? topic = null,
        string? producerGroup = null
    )
    {
        SubscriptionData[] subscriptions = topic is null ? [] : [new SubscriptionData { Topic = topic, SubVersion = Now }];
        var heartbeat = new HeartbeatData
        {
            ClientId = clientId,
            Consumers = consumerGroup is null ? [] : [new ConsumerData { GroupName = consumerGroup, Subscriptions = subscriptions }],
            Producers = producerGroup is null ? [] : [producerGroup],
        };
        return scenario.DemandAsync(RequestCode.HeartBeat, null, heartbeat.Encode(), client);
    }

    public static T Read<T>(RemotingCommand answer)
        where T : class, IRequestHeader<T>
    {
        Assert.True(RequestHeader.TryRead<T>(answer.ExtFields, out var header, out var problem), problem);
        return header;
    }
}

/// <summary>Collects what the broker asks of a client.</summary>
internal sealed class Calls(int code, Func<RemotingConnection, RemotingCommand, RemotingCommand?>? answer = null) : IRequestProcessor
{
    public ConcurrentQueue<RemotingCommand> Seen { get; } = [];

    public int Code => code;

    public ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        var response = answer?.Invoke(connection, request);
        Seen.Enqueue(request);
        return new(response);
    }
}

using System.Diagnostics;
using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.Messages;
using RocketAspire.Proxy.V2;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Callbacks;

/// <summary>A broker's requests for a consumer of this proxy. Most are questions of admin tools.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/client/ClientActivity.java
/// </remarks>
internal sealed class ConsumerCallbacks(ClientTable clients, ClientQuestions questions, ProxyOptions options)
{
    public IRequestProcessor[] Processors =>
    [
        Processor.Of<GetConsumerRunningInfoRequestHeader>(RequestCode.GetConsumerRunningInfo, GetRunningInfoAsync),
        Processor.Of<ConsumeMessageDirectlyRequestHeader>(RequestCode.ConsumeMessageDirectly, ConsumeDirectlyAsync),
        Processor.Of<NotifyUnsubscribeLiteRequestHeader>(RequestCode.NotifyUnsubscribeLite, UnsubscribeLiteAsync),
    ];

    /// <summary>
    /// GET_CONSUMER_RUNNING_INFO (307), from a broker: what is known of a client here and, when its stacks are wanted, what it prints.
    /// </summary>
    private async ValueTask<RemotingCommand?> GetRunningInfoAsync(
        RemotingConnection connection, RemotingCommand request, GetConsumerRunningInfoRequestHeader header,
        CancellationToken cancellationToken)
    {
        if (clients.Find(header.ClientId) is not { } client || ConsumerHeartbeats.Describe(client) is not { } consumer)
            return NotOnline(request, header.ConsumerGroup, header.ClientId);
        var info = new ConsumerRunningInfo
        {
            Properties = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["PROP_CONSUME_TYPE"] = consumer.Consumer.ConsumeType,
                ["PROP_CONSUMEORDERLY"] = client.Settings.Subscription.Fifo ? "true" : "false",
                ["PROP_CLIENT_VERSION"] = client.ClientVersion,
                ["PROP_NAMESERVER_ADDR"] = string.Join(';', options.NameServers),
                ["PROP_CONSUMER_START_TIMESTAMP"] = client.Since.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture),
            },
            Subscriptions = consumer.Consumer.Subscriptions,
        };
        if (!header.JstackEnable) return request.CreateResponse(ResponseCode.Success, body: info.Encode(quoteKeys: true));
        var answer = await questions
            .AskAsync(
                client,
                static nonce => new() { PrintThreadStackTraceCommand = new PrintThreadStackTraceCommand { Nonce = nonce } },
                cancellationToken
            )
            .ConfigureAwait(false);
        if (answer is null) return request.CreateResponse(ResponseCode.SystemBusy, "call remote timeout");
        return answer.Status?.Code is V2.Code.Ok
            ? request.CreateResponse(
                ResponseCode.Success,
                body: (info with { Jstack = answer.ThreadStackTrace.ThreadStackTrace_ }).Encode(quoteKeys: true)
            )
            : request.CreateResponse(ResponseCode.SystemError, $"the client printed no stacks: {answer.Status?.Message}");
    }

    /// <summary>CONSUME_MESSAGE_DIRECTLY (309), from a broker: a push consumer is given one message and tells how it fared.</summary>
    private async ValueTask<RemotingCommand?> ConsumeDirectlyAsync(
        RemotingConnection connection, RemotingCommand request, ConsumeMessageDirectlyRequestHeader header,
        CancellationToken cancellationToken)
    {
        if (header.ClientId is null || clients.Find(header.ClientId) is not { } client)
            return NotOnline(request, header.ConsumerGroup, header.ClientId);
        if (!MessageRecordCodec.TryDecode(request.Body.Span, out var record))
            return request.CreateResponse(ResponseCode.SystemError, "the message can't be read");
        var message = MessageToClient.Create(record!.Topic, record, receiptHandle: null, attempt: record.ReconsumeTimes + 1, options.Time);
        var started = Stopwatch.GetTimestamp();
        var answer = await questions
            .AskAsync(
                client,
                nonce =>
                    new()
                    {
                        VerifyMessageCommand = new VerifyMessageCommand { Nonce = nonce, Message = message },
                    },
                cancellationToken
            )
            .ConfigureAwait(false);
        if (answer is null) return request.CreateResponse(ResponseCode.SystemBusy, "call remote timeout");
        var result = answer.Status?.Code switch
        {
            V2.Code.Ok => "CR_SUCCESS",
            V2.Code.FailedToConsumeMessage => "CR_LATER",
            V2.Code.MessageCorrupted => "CR_RETURN_NULL",
            // Apache leaves it out, and mqadmin prints null.
            _ => "CR_THROW_EXCEPTION",
        };
        var remark = string.IsNullOrEmpty(answer.Status?.Message) ? "from gRPC client" : "from gRPC client: " + answer.Status.Message;
        var spent = (long)Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        var isOrdered = client.Settings.Subscription?.Fifo ?? false;
        var outcome = new ConsumeMessageDirectlyResult(isOrdered, AutoCommit: true, result, remark, spent);
        return request.CreateResponse(ResponseCode.Success, body: outcome.Encode());
    }

    /// <summary>NOTIFY_UNSUBSCRIBE_LITE (200073), from a broker: tells a client that another one took a lite topic over.</summary>
    private async ValueTask<RemotingCommand?> UnsubscribeLiteAsync(
        RemotingConnection connection, RemotingCommand request, NotifyUnsubscribeLiteRequestHeader header,
        CancellationToken cancellationToken)
    {
        if (clients.Find(header.ClientId) is not { } client)
            return request.CreateResponse(ResponseCode.SystemError, $"the client {header.ClientId} isn't connected here");
        using (await SemaphoreTurn.TakeAsync(client.Lite.Turn, cancellationToken).ConfigureAwait(false))
            client.Lite.LiteTopics.Remove(header.LiteTopic);

        if (client.Stream is { } stream)
        {
            await stream
                .WriteAsync(new() { NotifyUnsubscribeLiteCommand = new NotifyUnsubscribeLiteCommand { LiteTopic = header.LiteTopic } })
                .ConfigureAwait(false);
        }
        return request.CreateResponse(ResponseCode.Success);
    }

    private static RemotingCommand NotOnline(RemotingCommand request, string group, string? clientId) =>
        request.CreateResponse(ResponseCode.SystemError, $"The Consumer <{group}> <{clientId}> not online");
}

using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Clients;

/// <summary>Questions of an admin tool that only a connected consumer can answer: passed on to it, its answer passed back.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/client/net/Broker2Client.java
/// </remarks>
internal sealed class ClientCalls(ConsumerGroupTable consumers, MessageStore store, BrokerAddress address)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan OffsetsTimeout = TimeSpan.FromSeconds(5);

    /// <summary>GET_CONSUMER_RUNNING_INFO (307): forwards the request to a consumer and returns its report.</summary>
    public async ValueTask<RemotingCommand?> GetRunningInfoAsync(
        RemotingConnection connection, RemotingCommand request, GetConsumerRunningInfoRequestHeader header,
        CancellationToken cancellationToken) =>
        await PassOnAsync(request, request.ExtFields, request.Body, header.ConsumerGroup, header.ClientId, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>
    /// CONSUME_MESSAGE_DIRECTLY (309): gives one message to one consumer and tells how it fared. The group's progress stays as it is.
    /// </summary>
    public async ValueTask<RemotingCommand?> ConsumeDirectlyAsync(
        RemotingConnection connection, RemotingCommand request, ConsumeMessageDirectlyRequestHeader header,
        CancellationToken cancellationToken)
    {
        if (header.MsgId is null || !MessageId.TryParse(header.MsgId, out _, out var offset))
            return request.CreateResponse(ResponseCode.SystemError, $"{header.MsgId} is no message id");

        if (store.Queries.ReadRecordBytes(offset) is not { Length: > 0 } body)
            return request.CreateResponse(ResponseCode.SystemError, $"can not find message by the offset, {offset}");

        var fields = (header with { BrokerName = address.BrokerName }).ToExtFields();
        return await PassOnAsync(request, fields, body, header.ConsumerGroup, header.ClientId, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223): asks a group's consumers for their offsets (GET_CONSUMER_STATUS_FROM_CLIENT, 221).
    /// Consumers that don't answer are left out.
    /// </summary>
    public async ValueTask<RemotingCommand?> GetOffsetsAsync(
        RemotingConnection connection, RemotingCommand request, GetConsumerStatusRequestHeader header, CancellationToken cancellationToken)
    {
        var clients = consumers.Clients(header.Group);
        if (clients.Count == 0)
            return request.CreateResponse(ResponseCode.SystemError, $"No Any Consumer online in the consumer group: [{header.Group}]");
        if (clients.Find(static client => client.Version < RocketMQVersion.V3_0_7) is { } old)
            return request.CreateResponse(ResponseCode.SystemError, $"the client does not support this feature. version={old.Version}");

        var asked = clients.FindAll(client => string.IsNullOrWhiteSpace(header.ClientAddr) || client.ClientId == header.ClientAddr);
        var questions = asked.ConvertAll(client => AskOffsetsAsync(client, header, cancellationToken));
        var answers = await Task.WhenAll(questions).ConfigureAwait(false);
        var told = new List<KeyValuePair<string, IReadOnlyList<KeyValuePair<MessageQueue, long>>>>();
        for (var i = 0; i < answers.Length; i++)
        {
            if (answers[i] is { } offsets) told.Add(new(asked[i].ClientId, offsets));
        }

        return request.CreateResponse(ResponseCode.Success, body: new ConsumerStatusBody(told, []).Encode(StandardJson.IsWanted(request)));
    }

    /// <summary>Returns the client's answer as the answer to the tool's request, or an error that says why there is none.</summary>
    private async ValueTask<RemotingCommand> PassOnAsync(
        RemotingCommand request,
        ExtFields fields,
        ReadOnlyMemory<byte> body,
        string group,
        string? clientId,
        CancellationToken cancellationToken
    )
    {
        var client = clientId is null ? null : consumers.FindClient(group, clientId);
        var connection = client?.Connection ?? (clientId is null ? null : consumers.Proxied.FindProxy(group, clientId));
        if (connection is null) return request.CreateResponse(ResponseCode.SystemError, $"The Consumer <{group}> <{clientId}> not online");
        if (client?.Version < RocketMQVersion.V3_1_8)
        {
            return request.CreateResponse(
                ResponseCode.SystemError,
                $"The Consumer <{clientId}> Version <{client.Version}> too low to finish, please upgrade it to V3_1_8_SNAPSHOT"
            );
        }

        try
        {
            var answer = await connection
                .InvokeAsync(RemotingCommand.CreateRequest(request.Code, fields, body), CallTimeout, cancellationToken)
                .ConfigureAwait(false);
            var response = request.CreateResponse(answer.Code, answer.Remark, answer.Body);
            foreach (var (key, value) in answer.ExtFields) response.ExtFields.Add(key, value);
            return response;
        }
        catch (RemotingTimeoutException e)
        {
            return request.CreateResponse(ResponseCode.ConsumeMsgTimeout, $"consumer <{group}> <{clientId}> Timeout: {e.Message}");
        }
        catch (RemotingSendException e)
        {
            return request.CreateResponse(ResponseCode.SystemError, $"invoke consumer <{group}> <{clientId}> Exception: {e.Message}");
        }
    }

    private static async Task<IReadOnlyList<KeyValuePair<MessageQueue, long>>?> AskOffsetsAsync(
        ClientInfo client,
        GetConsumerStatusRequestHeader header,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var fields = (header with { ClientAddr = null }).ToExtFields();
            var answer = await client
                .Connection.InvokeAsync(
                    RemotingCommand.CreateRequest(RequestCode.GetConsumerStatusFromClient, fields),
                    OffsetsTimeout,
                    cancellationToken
                )
                .ConfigureAwait(false);
            return answer.Code == ResponseCode.Success && !answer.Body.IsEmpty ? ConsumerStatusBody.Decode(answer.Body.Span).Own : null;
        }
        catch (Exception e) when (e is RemotingTimeoutException or RemotingSendException or FastJsonException)
        {
            return null;
        }
    }
}

using RocketAspire.Broker.Settings;
using RocketAspire.Protocol;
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
}

using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Queries;

/// <summary>VIEW_MESSAGE_BY_ID (33): one message by its place in the commit log.</summary>
internal sealed class ViewMessageByIdProcessor(MessageStore store)
    : ImmediateProcessor<ViewMessageRequestHeader>(RequestCode.ViewMessageById)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, ViewMessageRequestHeader header)
    {
        if (store.Queries.ReadRecordBytes(header.Offset) is not { Length: > 0 } body)
            return request.CreateResponse(ResponseCode.SystemError, $"can not find message by the offset, {header.Offset}");

        return request.CreateResponse(ResponseCode.Success, body: body);
    }
}

using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Clients;

internal sealed class UnlockBatchMqProcessor(QueueLockTable locks) : ImmediateProcessor(RequestCode.UnlockBatchMq)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        if (request.Read(LockBatchBody.Decode, out var body) is { } unreadable) return unreadable;
        if (body.ConsumerGroup.Length == 0 || body.ClientId.Length == 0)
            return request.CreateResponse(ResponseCode.SystemError, "consumerGroup and clientId must be given");

        locks.Unlock(body.ConsumerGroup, body.ClientId, body.Queues);
        return request.CreateResponse(ResponseCode.Success);
    }
}

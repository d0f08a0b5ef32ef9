using RocketAspire.Broker.Requests;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Filtering;

/// <summary>CHECK_CLIENT_CONFIG (46): whether this broker can filter as a consumer wants to.</summary>
internal sealed class CheckClientConfigProcessor(FilterFactory filters) : ImmediateProcessor(RequestCode.CheckClientConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        // Old clients ask with an empty body.
        if (request.Body.IsEmpty) return request.CreateResponse(ResponseCode.Success);
        if (request.Read(CheckClientBody.Decode, out var body) is { } unreadable) return unreadable;
        return body.Subscription is { } subscription && filters.Check(subscription) is { } refusal
            ? request.CreateResponse(refusal.Code, refusal.Remark)
            : request.CreateResponse(ResponseCode.Success);
    }
}

using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

internal sealed class GetKvListProcessor(KvConfigTable kv) : ImmediateProcessor(RequestCode.GetKvlistByNamespace)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var space = fields.Text("namespace");
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        return kv.List(space) is { } table
            ? Answers.Ok(request, table.Encode())
            : request.CreateResponse(ResponseCode.QueryNotFound, $"No config item, Namespace: {space}");
    }
}

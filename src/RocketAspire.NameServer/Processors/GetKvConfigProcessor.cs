using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

internal sealed class GetKvConfigProcessor(KvConfigTable kv) : ImmediateProcessor(RequestCode.GetKvConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var (space, key) = (fields.Text("namespace"), fields.Text("key"));
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        if (kv.Get(space, key) is not { } value)
            return request.CreateResponse(ResponseCode.QueryNotFound, $"No config item, Namespace: {space} Key: {key}");
        var answer = request.CreateResponse(ResponseCode.Success);
        answer.ExtFields.Add("value", value);
        return answer;
    }
}

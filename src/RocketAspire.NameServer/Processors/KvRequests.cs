using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

/// <summary>The requests that read and change the KV configuration.</summary>
internal sealed class KvRequests(KvConfigTable kv)
{
    public RemotingCommand Get(RemotingCommand request)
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

    public RemotingCommand List(RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var space = fields.Text("namespace");
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        return kv.List(space) is { } table
            ? Answers.Ok(request, table.Encode())
            : request.CreateResponse(ResponseCode.QueryNotFound, $"No config item, Namespace: {space}");
    }

    public async ValueTask<RemotingCommand?> PutAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        var fields = new HeaderReader(request.ExtFields);
        var (space, key, value) = (fields.Text("namespace"), fields.Text("key"), fields.Text("value"));
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        await kv.PutAsync(space, key, value, cancellationToken).ConfigureAwait(false);
        return Answers.Ok(request);
    }

    public async ValueTask<RemotingCommand?> DeleteAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        var fields = new HeaderReader(request.ExtFields);
        var (space, key) = (fields.Text("namespace"), fields.Text("key"));
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        if (kv.Get(space, key) is not null) await kv.DeleteAsync(space, key, cancellationToken).ConfigureAwait(false);
        return Answers.Ok(request);
    }
}

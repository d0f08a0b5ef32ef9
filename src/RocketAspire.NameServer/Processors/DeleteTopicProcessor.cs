using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

internal sealed class DeleteTopicProcessor(RouteTable routes) : ImmediateProcessor(RequestCode.DeleteTopicInNamesrv)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var topic = fields.Text("topic");
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        routes.DeleteTopic(topic, fields.TextOrNull("clusterName"));
        return Answers.Ok(request);
    }
}

using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

internal sealed class GetBrokerMemberGroupProcessor(RouteTable routes) : ImmediateProcessor(RequestCode.GetBrokerMemberGroup)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var (cluster, name) = (fields.Text("clusterName"), fields.Text("brokerName"));
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        return Answers.Ok(request, routes.Members(cluster, name).Encode(Answers.WantsStandardJson(request)));
    }
}

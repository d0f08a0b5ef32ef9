using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

internal sealed class UnregisterBrokerProcessor(RouteTable routes) : ImmediateProcessor(RequestCode.UnregisterBroker)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var (name, address, cluster) = (fields.Text("brokerName"), fields.Text("brokerAddr"), fields.Text("clusterName"));
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        routes.Unregister(cluster, address, name);
        return Answers.Ok(request);
    }
}

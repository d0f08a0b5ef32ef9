using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

internal sealed class BrokerHeartbeatProcessor(RouteTable routes) : ImmediateProcessor(RequestCode.BrokerHeartbeat)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        var fields = new HeaderReader(request.ExtFields);
        var (address, cluster) = (fields.Text("brokerAddr"), fields.Text("clusterName"));
        if (fields.Problem is { } problem) return Answers.Refused(request, problem);
        routes.Touch(cluster, address);
        return Answers.Ok(request);
    }
}

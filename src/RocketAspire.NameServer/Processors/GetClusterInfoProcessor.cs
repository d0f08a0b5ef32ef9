using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

internal sealed class GetClusterInfoProcessor(RouteTable routes) : ImmediateProcessor(RequestCode.GetBrokerClusterInfo)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        Answers.Ok(request, routes.Clusters().Encode(Answers.WantsStandardJson(request)));
}

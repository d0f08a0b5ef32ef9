using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Controllers;

/// <summary>UPDATE_CONTROLLER_CONFIG (1009): refused, where Apache's takes any key.</summary>
internal sealed class UpdateControllerConfigProcessor() : ImmediateProcessor(RequestCode.UpdateControllerConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(
            ResponseCode.NoPermission,
            "no setting of this controller changes while it runs; change the file of its name server and restart it");
}

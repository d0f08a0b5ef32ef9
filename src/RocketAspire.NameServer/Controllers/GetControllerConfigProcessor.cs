using System.Text;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Controllers;

internal sealed class GetControllerConfigProcessor(ControllerOptions options) : ImmediateProcessor(RequestCode.GetControllerConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: Encoding.UTF8.GetBytes(PropertiesFile.Write(options.Pairs)));
}

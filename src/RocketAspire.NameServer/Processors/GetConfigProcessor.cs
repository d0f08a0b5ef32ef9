using System.Text;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Processors;

internal sealed class GetConfigProcessor(SettingsTable settings) : ImmediateProcessor(RequestCode.GetNamesrvConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        Answers.Ok(request, Encoding.UTF8.GetBytes(settings.Describe()));
}

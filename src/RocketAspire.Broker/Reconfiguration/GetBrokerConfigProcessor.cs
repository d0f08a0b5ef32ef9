using System.Text;
using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Reconfiguration;

/// <summary>GET_BROKER_CONFIG (26): all settings in force, as properties.</summary>
internal sealed class GetBrokerConfigProcessor(LiveOptions liveOptions, TimeProvider time) : ImmediateProcessor(RequestCode.GetBrokerConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        Process(request);

    private readonly long _startedAt = time.GetUtcNow().ToUnixTimeMilliseconds();

    private RemotingCommand Process(RemotingCommand request)
    {
        var settings = BrokerSettings.Read(liveOptions.Current.File, out _);
        var all = settings.InForce();
        // As Apache does, the broker reports the address with which it registers, also when its file names none.
        all[BrokerConf.BrokerIP1.Name] = liveOptions.Current.BrokerIP1;
        // Any client may read the settings, so secrets are left out.
        all.Remove(TlsConf.ServerKeyPassword.Name);
        all.Remove(TlsConf.ClientKeyPassword.Name);
        all.Remove(AuthConf.InitAuthenticationUser.Name);
        all.Remove(AuthConf.InnerClientAuthenticationCredentials.Name);
        var body = Encoding.UTF8.GetBytes(PropertiesFile.Write(all));
        var response = request.CreateResponse(ResponseCode.Success, body: body);
        response.ExtFields.Add("version", Encoding.UTF8.GetString(new DataVersion(_startedAt, liveOptions.Changes).Encode()));
        if (liveOptions is { IsSlave: true, Current.IsSlave: false }) response.ExtFields.Add(SlaveRemarks.FollowsField, true);
        return response;
    }
}

using System.Text;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Reconfiguration;

internal sealed class GetBrokerConfigProcessor(LiveOptions liveOptions, TimeProvider time) : ImmediateProcessor(RequestCode.GetBrokerConfig)
{
    private readonly long _startedAt = time.GetUtcNow().ToUnixTimeMilliseconds();

    // AppHosts and consoles ask every few seconds, and the settings rarely change.
    private volatile Answer? _last;

    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        var (options, answer) = (liveOptions.Current, _last);
        if (answer is null || !ReferenceEquals(answer.Options, options)) _last = answer = new(options, Encode(options));
        var response = request.CreateResponse(ResponseCode.Success, body: answer.Body);
        response.ExtFields.Add("version", Encoding.UTF8.GetString(new DataVersion(_startedAt, liveOptions.Changes).Encode()));
        if (liveOptions is { IsSlave: true, Current.IsSlave: false }) response.ExtFields.Add(SlaveRemarks.FollowsField, true);
        return response;
    }

    private static byte[] Encode(BrokerOptions options)
    {
        var settings = BrokerSettings.Read(options.File, out _);
        var all = settings.InForce();
        // As Apache does, the broker reports the address with which it registers, also when its file names none.
        all[BrokerConf.BrokerIP1.Name] = options.BrokerIP1;
        // Any client may read the settings, so secrets are left out.
        all.Remove(TlsConf.ServerKeyPassword.Name);
        all.Remove(TlsConf.ClientKeyPassword.Name);
        all.Remove(AuthConf.InitAuthenticationUser.Name);
        all.Remove(AuthConf.InnerClientAuthenticationCredentials.Name);
        return Encoding.UTF8.GetBytes(PropertiesFile.Write(all));
    }

    private sealed record Answer(BrokerOptions Options, byte[] Body);
}

using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Calls;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/client/ClientActivity.java
/// </remarks>
internal sealed class HeartbeatCall(ClientTable clients)
{
    public HeartbeatResponse Answer(CallContext call, HeartbeatRequest request)
    {
        if (clients.Find(call.ClientId) is not { } session) return new() { Status = NoSettings };
        var type = session.Settings.ClientType;
        if (Refuse(type, request.Group) is { } wrong) return new() { Status = wrong };
        clients.Touch(session);
        if (session.Stream is { } stream && session.TakeRepeat() is { } settings)
            _ = stream.WriteAsync(new() { Status = Statuses.Ok, Settings = settings });
        return new() { Status = Statuses.Ok };
    }

    public static Status NoSettings => Statuses.Of(Code.UnrecognizedClientType, "cannot find client settings for this client");

    public static Status? Refuse(ClientType type, Resource? group) => type switch
    {
        ClientType.Producer => null,
        ClientType.PushConsumer or ClientType.SimpleConsumer or ClientType.LitePushConsumer or ClientType.LiteSimpleConsumer =>
            Checks.Group(group),
        _ => Statuses.Of(Code.UnrecognizedClientType, type.ToString()),
    };
}

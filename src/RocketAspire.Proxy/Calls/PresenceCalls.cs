using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Calls;

/// <summary>The calls in which a client says that it lives, or that it stops.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/client/ClientActivity.java
/// </remarks>
internal sealed class PresenceCalls(ClientTable clients, SyncLiteSubscriptionCall lite)
{
    /// <summary>NotifyClientTermination: a client stops, and its in-flight messages soon go to other consumers.</summary>
    public async Task<NotifyClientTerminationResponse> TerminateAsync(CallContext call, NotifyClientTerminationRequest request)
    {
        if (clients.Remove(call.ClientId) is not { } session) return new() { Status = NoSettings };
        await lite.EndAsync(session, call.Ended).ConfigureAwait(false);
        return new() { Status = Refuse(session.Settings.ClientType, request.Group) ?? Statuses.Ok };
    }

    public HeartbeatResponse Heartbeat(CallContext call, HeartbeatRequest request)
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

    private static Status? Refuse(ClientType type, Resource? group) => type switch
    {
        ClientType.Producer => null,
        ClientType.PushConsumer or ClientType.SimpleConsumer or ClientType.LitePushConsumer or ClientType.LiteSimpleConsumer =>
            Checks.Group(group),
        _ => Statuses.Of(Code.UnrecognizedClientType, type.ToString()),
    };
}

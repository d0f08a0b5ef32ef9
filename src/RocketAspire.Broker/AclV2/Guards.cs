using RocketAspire.Broker.AclV1;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV2;

/// <summary>Both ACLs, where both are on: as in Apache's 5.3.2 a request has to pass each.</summary>
internal sealed class Guards(IRequestGuard first, IRequestGuard second) : IRequestGuard
{
    /// <summary>Null when all clients may send all requests.</summary>
    public static IRequestGuard? Of(AclV1Store? accounts, AclV2Store? users, BrokerOptions options)
    {
        var first = accounts is null ? null : new AclV1Guard(accounts);
        var second =
            users is not null && options.Auth is { } auth && (auth.Authentication || auth.Authorization)
                ? new AclV2Guard(users, auth, options.ClusterName, options.Rules)
                : null;
        return first is not null && second is not null ? new Guards(first, second) : first ?? (IRequestGuard?)second;
    }

    public (int Code, string Remark)? Refuse(RemotingConnection connection, RemotingCommand request) =>
        first.Refuse(connection, request) ?? second.Refuse(connection, request);
}

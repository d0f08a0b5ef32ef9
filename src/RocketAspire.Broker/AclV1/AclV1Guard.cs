using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV1;

/// <summary>Asks the rules before each request. Apache answers SYSTEM_ERROR with the exception's text, and so does this.</summary>
/// <remarks>
/// Clients react only to Apache's codes and texts. The rules are one immutable object, so a request never sees half of a change.
/// </remarks>
internal sealed class AclV1Guard(AclV1Store store) : IRequestGuard
{
    private const string ExceptionName = "org.apache.rocketmq.acl.common.AclException: ";

    public (int Code, string Remark)? Refuse(RemotingConnection connection, RemotingCommand request) =>
        store.Rules.Refuse(request, connection.RemoteEndPoint.Address) is { } reason
            ? (ResponseCode.SystemError, ExceptionName + reason)
            : null;
}

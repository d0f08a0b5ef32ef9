using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV2;

/// <summary>AUTH_LIST_ACL (3010): all policies, or those whose subject and resource have the filters in them.</summary>
internal sealed class AuthListAclProcessor(AclV2Store? store) : AclV2Processor(RequestCode.AuthListAcl, store)
{
    protected override ValueTask<RemotingCommand> AnswerAsync(AclV2Store store, RemotingConnection connection, RemotingCommand request)
    {
        var (subject, resource) = (request.ExtFields["subjectFilter"], request.ExtFields["resourceFilter"]);
        var acls = new List<AclInfo>();
        foreach (var (user, policies) in store.Current.Policies)
        {
            var acl = policies.Info(user, resource);
            if (acl.Policies.Count > 0 && (string.IsNullOrWhiteSpace(subject) || acl.Subject!.Contains(subject, StringComparison.Ordinal)))
                acls.Add(acl);
        }

        return ValueTask.FromResult(request.CreateResponse(ResponseCode.Success, body: acls.Count == 0 ? null : AclInfo.EncodeList(acls)));
    }
}

using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV1;

/// <summary>LIST_ACCOUNTS (7305): the accounts in force and the white addresses, without secrets, to an admin.</summary>
/// <remarks>Apache's GET_BROKER_CLUSTER_ACL_CONFIG (54), which exposed secrets, is gone since 4.9.8, and so it is here.</remarks>
internal sealed class ListAccountsProcessor(AclV1Store? acl) : ImmediateProcessor(RequestCode.ListAccounts)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        acl is null
            ? request.CreateResponse(ResponseCode.SystemError, AclV1Answers.NotEnabled)
            : request.CreateResponse(ResponseCode.Success, body: Config(acl.Rules).Encode());

    private static AclConfig Config(AclV1Rules rules) => new(
        [.. rules.Files.SelectMany(static file => file.White).Select(static rule => rule.Text).Distinct()],
        // The first account of a name counts, as it does when requests are checked.
        [.. rules.Files.SelectMany(static file => file.Accounts).DistinctBy(static account => account.AccessKey).Select(Tell)]);

    private static AclAccountInfo Tell(AclV1Account account) => new(account.AccessKey)
    {
        WhiteRemoteAddress = account.White.Text,
        Admin = account.Admin,
        DefaultTopicPerm = account.DefaultTopic.Text(),
        DefaultGroupPerm = account.DefaultGroup.Text(),
        TopicPerms = [.. account.Topics.Select(static pair => $"{pair.Key}={pair.Value.Text()}")],
        GroupPerms = [.. account.Groups.Select(static pair => $"{pair.Key}={pair.Value.Text()}")],
    };
}

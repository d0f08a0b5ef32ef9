using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV1;

/// <summary>The requests that read and change the files of rules.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/AdminBrokerProcessor.java
/// </remarks>
internal sealed class AclV1Requests(AclV1Store? acl, BrokerAddress address, ILogger logger)
{
    private const string NotEnabled = "aclEnable is false at this broker";

    /// <summary>UPDATE_AND_CREATE_ACL_CONFIG (50): adds or changes an account in its file.</summary>
    public RemotingCommand PutAccount(RemotingConnection connection, RemotingCommand request, CreateAccessConfigRequestHeader header)
    {
        return Change(request, ResponseCode.UpdateAndCreateAclConfigFailed, store =>
        {
            store.Update(new AclV1AccountConfig
            {
                AccessKey = header.AccessKey,
                SecretKey = header.SecretKey,
                WhiteRemoteAddress = header.WhiteRemoteAddress,
                Admin = header.Admin,
                DefaultTopicPerm = header.DefaultTopicPerm,
                DefaultGroupPerm = header.DefaultGroupPerm,
                TopicPerms = Split(header.TopicPerms),
                GroupPerms = Split(header.GroupPerms),
            });
            AclV1Log.AccountChanged(logger, header.AccessKey, connection.RemoteAddress);
        });
    }

    /// <summary>DELETE_ACL_CONFIG (51): takes an account out of its file.</summary>
    public RemotingCommand DeleteAccount(RemotingConnection connection, RemotingCommand request)
    {
        if (request.ExtFields["accessKey"] is not { } accessKey)
            return request.CreateResponse(ResponseCode.SystemError, "header field accessKey is missing");
        return Change(request, ResponseCode.DeleteAclConfigFailed, store =>
        {
            if (!store.Delete(accessKey))
                throw new AclV1Exception($"The accesskey[{accessKey}] corresponding to accessConfig has been deleted failed.");
            AclV1Log.AccountChanged(logger, accessKey, connection.RemoteAddress);
        });
    }

    /// <summary>UPDATE_GLOBAL_WHITE_ADDRS_CONFIG (53): whose requests pass without an account.</summary>
    public RemotingCommand PutWhiteAddresses(RemotingConnection connection, RemotingCommand request)
    {
        if (request.ExtFields["globalWhiteAddrs"] is not { } text)
            return request.CreateResponse(ResponseCode.SystemError, "header field globalWhiteAddrs is missing");
        return Change(request, ResponseCode.UpdateGlobalWhiteAddrsConfigFailed, store =>
        {
            if (!store.UpdateWhiteAddresses(Split(text)!, request.ExtFields["aclFileFullPath"]))
                throw new AclV1Exception($"The globalWhiteAddresses[{text}] has been updated failed.");
            AclV1Log.WhiteAddressesChanged(logger, connection.RemoteAddress);
        });
    }

    /// <summary>GET_BROKER_CLUSTER_ACL_INFO (52): how often each file of rules has changed.</summary>
    /// <remarks>
    /// Sources: AdminBrokerProcessor and
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/header/GetBrokerAclConfigResponseHeader.java.
    /// Without ACL Apache's broker doesn't answer at all.
    /// </remarks>
    public RemotingCommand GetVersions(RemotingCommand request)
    {
        if (acl is null) return request.CreateResponse(ResponseCode.SystemError, NotEnabled);
        var all = new FastJsonWriter();
        var own = new FastJsonWriter();
        var version = DataVersion.Zero;
        all.StartObject();
        foreach (var file in acl.Rules.Files)
        {
            all.Key(file.Path);
            all.Value(file.Version);
            if (file.Path == acl.DefaultFile) version = file.Version;
        }

        all.EndObject();
        own.Value(version);
        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("version", own.ToString());
        response.ExtFields.Add("allAclFileVersion", all.ToString());
        response.ExtFields.Add("brokerName", address.BrokerName);
        response.ExtFields.Add("brokerAddr", address.Text);
        response.ExtFields.Add("clusterName", address.ClusterName);
        return response;
    }

    /// <summary>LIST_ACCOUNTS (7305): the accounts in force and the white addresses, without secrets, to an admin.</summary>
    /// <remarks>Apache's GET_BROKER_CLUSTER_ACL_CONFIG (54), which exposed secrets, is gone since 4.9.8, and so it is here.</remarks>
    public RemotingCommand ListAccounts(RemotingCommand request) =>
        acl is null
            ? request.CreateResponse(ResponseCode.SystemError, NotEnabled)
            : request.CreateResponse(ResponseCode.Success, body: Config(acl.Rules).Encode());

    private RemotingCommand Change(RemotingCommand request, int failureCode, Action<AclV1Store> change)
    {
        if (acl is null) return request.CreateResponse(failureCode, NotEnabled);
        try
        {
            change(acl);
            return request.CreateResponse(ResponseCode.Success);
        }
        catch (AclV1Exception e)
        {
            return request.CreateResponse(failureCode, e.Message);
        }
    }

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

    /// <summary>As Java splits: empty pieces at the end are left out.</summary>
    private static IReadOnlyList<string>? Split(string? text)
    {
        if (text is null) return null;
        var parts = text.Split(',').ToList();
        while (parts.Count > 1 && parts[^1].Length == 0) parts.RemoveAt(parts.Count - 1);
        return parts is [""] ? [] : parts;
    }
}

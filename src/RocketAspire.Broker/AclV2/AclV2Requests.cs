using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV2;

/// <summary>The requests that read and change users and policies.</summary>
/// <remarks>
/// Source, with its words:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/broker/src/main/java/org/apache/rocketmq/broker/processor/AdminBrokerProcessor.java
/// </remarks>
internal sealed class AclV2Requests(AclV2Store store, ILogger logger)
{
    private const string Off = "authenticationEnabled is false at this broker";
    private const string BlankName = "The username is blank";
    private const string OnlySuper = "The super user can only be update by super user";

    /// <param name="store">Null: the broker keeps no users, and refuses these requests.</param>
    public static IEnumerable<IRequestProcessor> Processors(AclV2Store? store, ILogger logger)
    {
        var requests = store is null ? null : new AclV2Requests(store, logger);
        int[] codes =
        [
            RequestCode.AuthCreateUser, RequestCode.AuthUpdateUser, RequestCode.AuthDeleteUser, RequestCode.AuthGetUser,
            RequestCode.AuthListUser, RequestCode.AuthCreateAcl, RequestCode.AuthUpdateAcl, RequestCode.AuthDeleteAcl,
            RequestCode.AuthGetAcl, RequestCode.AuthListAcl,
        ];
        return codes.Select(code => requests is null
            ? Processor.Of(code, static request => request.CreateResponse(ResponseCode.SystemError, Off))
            : Processor.Of(code, requests.ProcessAsync));
    }

    private async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        try
        {
            return request.Code switch
            {
                RequestCode.AuthCreateUser => await CreateUserAsync(connection, request).ConfigureAwait(false),
                RequestCode.AuthUpdateUser => await UpdateUserAsync(connection, request).ConfigureAwait(false),
                RequestCode.AuthDeleteUser => await DeleteUserAsync(connection, request).ConfigureAwait(false),
                RequestCode.AuthCreateAcl or RequestCode.AuthUpdateAcl => await PutAclAsync(connection, request).ConfigureAwait(false),
                RequestCode.AuthDeleteAcl => await DeleteAclAsync(connection, request).ConfigureAwait(false),
                RequestCode.AuthGetUser => GetUser(request),
                RequestCode.AuthListUser => ListUsers(request),
                RequestCode.AuthGetAcl => GetAcl(request),
                _ => ListAcls(request),
            };
        }
        catch (AclV2Exception e)
        {
            return request.CreateResponse(ResponseCode.NoPermission, e.Message);
        }
        catch (IOException)
        {
            return request.CreateResponse(ResponseCode.SystemError, "An system error occurred, please try again later.");
        }
    }

    private async Task<RemotingCommand> CreateUserAsync(RemotingConnection connection, RemotingCommand request)
    {
        if (request.ExtFields["username"] is not { Length: > 0 } name)
            return request.CreateResponse(ResponseCode.InvalidParameter, BlankName);
        var info = UserInfo.Decode(request.Body.Span) with { Username = name };
        if (AclV2User.Is(info.UserType, UserInfo.Super) && IsNoSuperUser(request))
            return request.CreateResponse(ResponseCode.SystemError, "The super user can only be create by super user");
        var user = AclV2User.From(info);
        await store.ChangeAsync(metadata => metadata.Create(user)).ConfigureAwait(false);
        return Changed(connection, request, name);
    }

    /// <summary>AUTH_UPDATE_USER (3002): changes what the body says and leaves the rest.</summary>
    private async Task<RemotingCommand> UpdateUserAsync(RemotingConnection connection, RemotingCommand request)
    {
        if (request.ExtFields["username"] is not { Length: > 0 } name)
            return request.CreateResponse(ResponseCode.InvalidParameter, BlankName);
        var info = UserInfo.Decode(request.Body.Span);
        var isNoSuperUser = IsNoSuperUser(request);
        if (AclV2User.Is(info.UserType, UserInfo.Super) && isNoSuperUser)
            return request.CreateResponse(ResponseCode.SystemError, OnlySuper);
        await ChangeUserAsync(name, isNoSuperUser, metadata => metadata.Update(name, info)).ConfigureAwait(false);
        return Changed(connection, request, name);
    }

    /// <summary>AUTH_DELETE_USER (3003): deletes a user and its policies. An unknown user counts as deleted.</summary>
    private async Task<RemotingCommand> DeleteUserAsync(RemotingConnection connection, RemotingCommand request)
    {
        if (request.ExtFields["username"] is not { Length: > 0 } name) throw new AclV2Exception("username can not be blank");
        await ChangeUserAsync(name, IsNoSuperUser(request), metadata => metadata.DeleteUser(name)).ConfigureAwait(false);
        return Changed(connection, request, name);
    }

    /// <summary>AUTH_GET_USER (3004): an empty answer when there is no such user.</summary>
    private RemotingCommand GetUser(RemotingCommand request)
    {
        var name = request.ExtFields["username"];
        return string.IsNullOrWhiteSpace(name)
            ? request.CreateResponse(ResponseCode.InvalidParameter, BlankName)
            : request.CreateResponse(ResponseCode.Success, body: store.Current.Users.GetValueOrDefault(name)?.Info.Encode());
    }

    /// <summary>AUTH_LIST_USER (3005): all users, or those whose name has the filter in it.</summary>
    private RemotingCommand ListUsers(RemotingCommand request)
    {
        var filter = request.ExtFields["filter"];
        List<UserInfo> users = [.. store.Current.Users.Values.Where(user => Passes(user.Name, filter)).Select(static user => user.Info)];
        return request.CreateResponse(ResponseCode.Success, body: users.Count == 0 ? null : UserInfo.EncodeList(users));
    }

    /// <summary>AUTH_CREATE_ACL (3006) and AUTH_UPDATE_ACL (3007) do the same: each policy replaces the one for its resource.</summary>
    private async Task<RemotingCommand> PutAclAsync(RemotingConnection connection, RemotingCommand request)
    {
        if (request.Body.IsEmpty || AclInfo.Decode(request.Body.Span) is not { Policies.Count: > 0 } acl)
            return request.CreateResponse(ResponseCode.SystemError, "The body of acl is null");
        var user = AclV2Metadata.UserOf(acl.Subject)
            ?? AclV2Metadata.UserOf(request.ExtFields["subject"])
            ?? throw new AclV2Exception("The subject type is null.");
        await store.ChangeAsync(metadata => metadata.PutPolicies(user, acl.Policies)).ConfigureAwait(false);
        return Changed(connection, request, user);
    }

    /// <summary>AUTH_DELETE_ACL (3008): a user's policy for a resource, or all of the user's.</summary>
    private async Task<RemotingCommand> DeleteAclAsync(RemotingConnection connection, RemotingCommand request)
    {
        var user = AclV2Metadata.UserOf(request.ExtFields["subject"]) ?? throw new AclV2Exception("The subject is null.");
        var text = request.ExtFields["resource"];
        var resource = AclV2Resource.Parse(text);
        // Apache's broker deletes all policies when it can't read the resource.
        if (resource is null && !string.IsNullOrWhiteSpace(text)) throw new AclV2Exception("The resource type is null.");
        await store.ChangeAsync(metadata => metadata.DeletePolicies(user, request.ExtFields["policyType"], resource)).ConfigureAwait(false);
        return Changed(connection, request, user);
    }

    /// <summary>AUTH_GET_ACL (3009): a user's policies; an empty answer when there are none.</summary>
    private RemotingCommand GetAcl(RemotingCommand request)
    {
        var metadata = store.Current;
        if (AclV2Metadata.UserOf(request.ExtFields["subject"]) is not { } user || !metadata.Users.ContainsKey(user))
            throw new AclV2Exception("The subject is not exist.");
        return request.CreateResponse(ResponseCode.Success, body: metadata.Policies.GetValueOrDefault(user)?.Info(user).Encode());
    }

    /// <summary>AUTH_LIST_ACL (3010): all policies, or those whose subject and resource have the filters in them.</summary>
    private RemotingCommand ListAcls(RemotingCommand request)
    {
        var (subject, resource) = (request.ExtFields["subjectFilter"], request.ExtFields["resourceFilter"]);
        var acls = new List<AclInfo>();
        foreach (var (user, policies) in store.Current.Policies)
        {
            var acl = policies.Info(user, resource);
            if (acl.Policies.Count > 0 && Passes(acl.Subject!, subject)) acls.Add(acl);
        }
        return request.CreateResponse(ResponseCode.Success, body: acls.Count == 0 ? null : AclInfo.EncodeList(acls));
    }

    private static bool Passes(string name, string? filter) =>
        string.IsNullOrWhiteSpace(filter) || name.Contains(filter, StringComparison.Ordinal);

    private Task ChangeUserAsync(string name, bool isNoSuperUser, Func<AclV2Metadata, AclV2Metadata> change) =>
        store.ChangeAsync(metadata => isNoSuperUser && metadata.Users.GetValueOrDefault(name) is { IsSuper: true }
            ? throw new AclV2Exception(OnlySuper)
            : change(metadata));

    private RemotingCommand Changed(RemotingConnection connection, RemotingCommand request, string user)
    {
        AclV2Log.Changed(logger, AclInfo.UserPrefix + user, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>Whether the caller may not change super users. Without an AccessKey the broker asks for no account.</summary>
    private bool IsNoSuperUser(RemotingCommand request)
    {
        var name = request.ExtFields[AclCredentials.AccessKeyField];
        if (string.IsNullOrEmpty(name)) return false;
        return store.Current.Users.TryGetValue(name, out var user) ? !user.IsSuper : throw new AclV2Exception($"User:{name} is not found");
    }
}

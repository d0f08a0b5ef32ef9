using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>
/// Manages the users and policies of ACL 2.0 (RocketMQ 5.3 and later). Each broker stores its own copy, so changes go to every registered
/// broker, including slaves, and queries go to one. A stopped broker keeps its old users and policies, so a change fails, after it has
/// reached the others, when a group has no master. The client's account must be a super user, or have the permission <c>Update</c> (for
/// changes) or <c>Get</c> (for queries) on the cluster.
/// </summary>
public sealed class UserAdmin
{
    private readonly AdminCalls _calls;

    internal UserAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Creates a user on each broker. By default, the user is enabled and isn't a super user.</summary>
    /// <exception cref="RocketMQPartialChangeException">
    /// A broker didn't answer, or refused because the user exists or the account lacks the permission.
    /// </exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No broker is registered.</exception>
    public Task CreateAsync(UserInfo user, CancellationToken cancellationToken = default) =>
        OnEachNodeAsync(
            $"{user} was not created on all brokers",
            RequestCode.AuthCreateUser,
            "username",
            user.Username,
            user.Encode(),
            cancellationToken
        );

    /// <summary>Changes a user on each broker. Properties of <paramref name="user"/> that are null keep their current values.</summary>
    /// <exception cref="RocketMQPartialChangeException">A broker refused the change, didn't answer or has no such user.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No broker is registered.</exception>
    public Task UpdateAsync(UserInfo user, CancellationToken cancellationToken = default) =>
        OnEachNodeAsync(
            $"{user} was not changed on all brokers",
            RequestCode.AuthUpdateUser,
            "username",
            user.Username,
            user.Encode(),
            cancellationToken
        );

    /// <summary>Deletes a user and its policies on each broker. It succeeds even if the user doesn't exist.</summary>
    /// <exception cref="RocketMQPartialChangeException">At least one broker refused the change or didn't answer.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No broker is registered.</exception>
    public Task DeleteAsync(string username, CancellationToken cancellationToken = default) =>
        OnEachNodeAsync(
            $"user {username} was not deleted on all brokers",
            RequestCode.AuthDeleteUser,
            "username",
            username,
            null,
            cancellationToken
        );

    /// <summary>Returns a broker's user with its password, or null when the broker has no such user.</summary>
    /// <exception cref="RocketMQResponseException">ACL 2.0 is off at the broker, or the account lacks the permission.</exception>
    public async Task<UserInfo?> GetAsync(string brokerAddress, string username, CancellationToken cancellationToken = default)
    {
        var answer = await _calls
            .DemandAsync(brokerAddress, RequestCode.AuthGetUser, new() { { "username", username } }, cancellationToken)
            .ConfigureAwait(false);
        return answer.Body.IsEmpty ? null : ResponseBody.Read(brokerAddress, RequestCode.AuthGetUser, answer, UserInfo.Decode);
    }

    /// <summary>Returns a user and its policies from the first broker that answers, or null when the broker has no such user.</summary>
    /// <exception cref="RocketMQException">No broker is registered, or all brokers failed and the last one refused the request.</exception>
    /// <exception cref="RemotingConnectException">All brokers failed, and the last one can't be reached.</exception>
    /// <exception cref="RemotingTimeoutException">All brokers failed, and the last one didn't answer in time.</exception>
    public async Task<(UserInfo User, AclInfo? Policies)?> FindAsync(string username, CancellationToken cancellationToken = default)
    {
        var view = await _calls.AllNodesAsync(cancellationToken).ConfigureAwait(false);
        var nodes = _calls.SilentLast(view.Nodes).Select(static node => node.Address).ToList();
        for (var i = 0; ; i++)
        {
            try
            {
                if (await GetAsync(nodes[i], username, cancellationToken).ConfigureAwait(false) is { } user)
                    return (user, await GetPoliciesAsync(nodes[i], username, cancellationToken).ConfigureAwait(false));
                _calls.Report(view.Gaps);
                return null;
            }
            catch (Exception e) when (AdminCalls.IsRefusal(e) && i + 1 < nodes.Count)
            {
                // The next broker may answer.
                if (Failures.IsTransport(e)) _calls.Silent.Note(nodes[i], e);
            }
        }
    }

    /// <summary>Returns a broker's users with their passwords.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <param name="filter">Selects users whose name contains this text. By default, all users are returned.</param>
    /// <exception cref="RocketMQResponseException">ACL 2.0 is off at the broker, or the account lacks the permission.</exception>
    public async Task<IReadOnlyList<UserInfo>> ListAsync(
        string brokerAddress,
        string? filter = null,
        CancellationToken cancellationToken = default
    ) =>
        await _calls
            .ReadAsync(brokerAddress, RequestCode.AuthListUser, new() { { "filter", filter } }, UserInfo.DecodeList, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Sets a user's policies on each broker. A policy replaces the one for the same resource.</summary>
    /// <exception cref="RocketMQPartialChangeException">A broker refused the change, didn't answer or has no such user.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No broker is registered.</exception>
    public Task PutPoliciesAsync(AclInfo acl, CancellationToken cancellationToken = default) =>
        OnEachNodeAsync(
            $"the policies of {acl.Subject} were not changed on all brokers",
            RequestCode.AuthUpdateAcl,
            "subject",
            acl.Subject,
            acl.Encode(),
            cancellationToken
        );

    /// <summary>Deletes a user's policy for a resource on each broker, or all of the user's policies.</summary>
    /// <param name="username">The user's name.</param>
    /// <param name="resource">
    /// The resource, such as <c>Topic:orders*</c>. By default, all of the user's policies are deleted, both custom and default ones.
    /// </param>
    /// <param name="policyType">
    /// The kind of policy: <see cref="AclInfo.Custom"/>, which is used if you pass null, or <see cref="AclInfo.Default"/>.
    /// </param>
    /// <exception cref="ArgumentException">The resource has no type, as in <c>orders</c> without <c>Topic:</c>.</exception>
    /// <exception cref="RocketMQPartialChangeException">A broker refused the change, or the user has no policies there.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No broker is registered.</exception>
    public Task DeletePoliciesAsync(
        string username,
        string? resource = null,
        string? policyType = null,
        CancellationToken cancellationToken = default
    )
    {
        // Apache's brokers take a resource of an unknown type for none, and delete all policies.
        var type = resource?.Split(':')[0].ToUpperInvariant();
        if (resource != "*" && type is not (null or "TOPIC" or "GROUP" or "CLUSTER" or "NAMESPACE"))
            throw new ArgumentException($"'{resource}' must be * or begin with Topic:, Group:, Cluster: or Namespace:", nameof(resource));
        return OnEachNodeAsync(
            $"the policies of user {username} were not deleted on all brokers",
            RequestCode.AuthDeleteAcl,
            () =>
                new()
                {
                    { "subject", AclInfo.UserPrefix + username },
                    { "resource", resource },
                    { "policyType", policyType },
                },
            null,
            cancellationToken
        );
    }

    /// <summary>Returns a broker's policies by user.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <param name="subjectFilter">Selects users whose <c>User:name</c> contains this text.</param>
    /// <param name="resourceFilter">Selects policies whose resource contains this text.</param>
    /// <exception cref="RocketMQResponseException">ACL 2.0 is off at the broker, or the account lacks the permission.</exception>
    public async Task<IReadOnlyList<AclInfo>> ListPoliciesAsync(
        string brokerAddress,
        string? subjectFilter = null,
        string? resourceFilter = null,
        CancellationToken cancellationToken = default
    ) =>
        await _calls
            .ReadAsync(
                brokerAddress,
                RequestCode.AuthListAcl,
                new() { { "subjectFilter", subjectFilter }, { "resourceFilter", resourceFilter } },
                AclInfo.DecodeList,
                cancellationToken
            )
            .ConfigureAwait(false);

    /// <summary>Returns a user's policies at a broker, or null when it has none.</summary>
    /// <exception cref="RocketMQResponseException">The user doesn't exist, ACL 2.0 is off at the broker, or the account lacks the
    /// permission.</exception>
    public async Task<AclInfo?> GetPoliciesAsync(string brokerAddress, string username, CancellationToken cancellationToken = default)
    {
        var answer = await _calls
            .DemandAsync(brokerAddress, RequestCode.AuthGetAcl, new() { { "subject", AclInfo.UserPrefix + username } }, cancellationToken)
            .ConfigureAwait(false);
        return answer.Body.IsEmpty ? null : ResponseBody.Read(brokerAddress, RequestCode.AuthGetAcl, answer, AclInfo.Decode);
    }

    private Task OnEachNodeAsync(string change, int code, string field, string? value, byte[]? body, CancellationToken cancellationToken) =>
        OnEachNodeAsync(change, code, () => new() { { field, value } }, body, cancellationToken);

    private Task OnEachNodeAsync(string change, int code, Func<ExtFields> fields, byte[]? body, CancellationToken cancellationToken) =>
        _calls.OnAllNodesAsync(change, address => _calls.DemandAsync(address, code, fields(), cancellationToken, body), cancellationToken);
}

using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>
/// Manages the accounts of ACL 1.0, RocketMQ's older access control. Changes go to every registered broker. A stopped broker keeps its
/// old accounts, so a change fails, after it has reached the others, when a group has no master.
/// </summary>
public sealed class AclAdmin
{
    private readonly AdminCalls _calls;

    internal AclAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>
    /// Returns a broker's accounts without their secrets. Returns null if the broker doesn't support the request, like Apache's brokers of
    /// 4.9.8 and from 5.2 on.
    /// </summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <exception cref="RocketMQResponseException">ACL is off at the broker, or the account lacks the permission.</exception>
    public async Task<AclConfig?> GetAsync(string brokerAddress, CancellationToken cancellationToken = default)
    {
        foreach (var code in (int[])[RequestCode.ListAccounts, RequestCode.GetBrokerClusterAclConfig])
        {
            if (code == RequestCode.GetBrokerClusterAclConfig) await DemandAclAsync(brokerAddress, cancellationToken).ConfigureAwait(false);
            var answer = await _calls.AskAsync(brokerAddress, code, null, cancellationToken).ConfigureAwait(false);
            if (answer.Code == ResponseCode.Success) return ResponseBody.Read(brokerAddress, code, answer, AclConfig.Decode);
            if (answer.Code != ResponseCode.RequestCodeNotSupported || answer.Remark is ProxyDetector.Refusal)
                throw new RocketMQResponseException(brokerAddress, code, answer.Code, answer.Remark);
        }

        return null;
    }

    /// <summary>Creates or replaces an account on each broker, including slaves, because each broker has its own file.</summary>
    /// <exception cref="RocketMQPartialChangeException">At least one broker refused the change or didn't answer.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No broker is registered.</exception>
    public Task CreateOrUpdateAccountAsync(AclAccountInfo account, string secretKey, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(account);
        return CreateOrUpdateAccountAsync(CreateAccessConfigRequestHeader.Of(account, secretKey), cancellationToken);
    }

    internal async Task CreateOrUpdateAccountAsync(CreateAccessConfigRequestHeader account, CancellationToken cancellationToken) =>
        await OnEachNodeAsync(
                $"account {account.AccessKey} was not changed on all brokers",
                RequestCode.UpdateAndCreateAclConfig,
                account.ToExtFields,
                cancellationToken
            )
            .ConfigureAwait(false);

    /// <summary>Deletes an account on each broker.</summary>
    /// <exception cref="RocketMQPartialChangeException">At least one broker refused the change or didn't answer.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No broker is registered.</exception>
    public async Task DeleteAccountAsync(string accessKey, CancellationToken cancellationToken = default) =>
        await OnEachNodeAsync(
                $"account {accessKey} was not deleted on all brokers",
                RequestCode.DeleteAclConfig,
                () => new ExtFields { { "accessKey", accessKey } },
                cancellationToken
            )
            .ConfigureAwait(false);

    /// <summary>Sets the client addresses that may connect without an account (the global allow list) on each broker.</summary>
    /// <exception cref="RocketMQPartialChangeException">At least one broker refused the change or didn't answer.</exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No broker is registered.</exception>
    public async Task SetWhiteAddressesAsync(IEnumerable<string> addresses, CancellationToken cancellationToken = default)
    {
        var joined = string.Join(',', addresses);
        await OnEachNodeAsync(
                "the global white addresses were not changed on all brokers",
                RequestCode.UpdateGlobalWhiteAddrsConfig,
                () => new ExtFields { { "globalWhiteAddrs", joined } },
                cancellationToken
            )
            .ConfigureAwait(false);
    }

    /// <summary>Without ACL, the releases that have the request for the accounts fail on it and send no answer.</summary>
    private async Task DemandAclAsync(string broker, CancellationToken cancellationToken)
    {
        var release = await _calls.Connection.Releases.ReleaseAsync(broker, cancellationToken).ConfigureAwait(false);
        if (release is not ((4, 6 or 7 or 8, _) or (4, 9, < 8) or (5, 0 or 1, _))) return;
        var settings = await _calls.SettingsAsync(broker, RequestCode.GetBrokerConfig, cancellationToken).ConfigureAwait(false);
        if (settings.GetValueOrDefault("aclEnable") == "true") return;
        throw new RocketMQResponseException(
            broker, RequestCode.GetBrokerClusterAclConfig, ResponseCode.SystemError, "ACL is off at this broker (aclEnable=false)");
    }

    private Task OnEachNodeAsync(string change, int code, Func<ExtFields> fields, CancellationToken cancellationToken) =>
        _calls.OnAllNodesAsync(change, address => _calls.DemandAsync(address, code, fields(), cancellationToken), cancellationToken);
}

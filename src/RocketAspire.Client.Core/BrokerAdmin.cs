using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>Inspects and manages brokers: their runtime statistics, settings, replication, producers and cleanup.</summary>
public sealed class BrokerAdmin
{
    private readonly AdminCalls _calls;

    internal BrokerAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Returns every broker that the name servers know. Within each broker group, the master comes first.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    public async Task<IReadOnlyList<BrokerEndpoint>> ListAsync(CancellationToken cancellationToken = default)
    {
        var view = await _calls.Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        _calls.Report(view.Gaps);
        return view.Nodes;
    }

    /// <summary>
    /// Returns the broker's version, message rates, disk usage and log offsets, under the keys that Apache's brokers use.
    /// </summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<IReadOnlyDictionary<string, string>> GetRuntimeInfoAsync(
        string brokerAddress,
        CancellationToken cancellationToken = default
    ) =>
        (
            await _calls
                .ReadAsync(brokerAddress, RequestCode.GetBrokerRuntimeInfo, null, KvTable.Decode, cancellationToken)
                .ConfigureAwait(false)
        ).Table;

    /// <summary>Returns the broker's settings, including changed values that take effect only at the next start.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task<IReadOnlyDictionary<string, string>> GetConfigAsync(string brokerAddress, CancellationToken cancellationToken = default) =>
        _calls.SettingsAsync(brokerAddress, RequestCode.GetBrokerConfig, cancellationToken);

    /// <summary>
    /// Changes settings of a running broker. The call also succeeds for a setting that takes effect only at the next start, and for an
    /// unknown name, which the broker ignores.
    /// </summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <param name="settings">The new values by setting name.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task UpdateConfigAsync(
        string brokerAddress,
        IReadOnlyDictionary<string, string> settings,
        CancellationToken cancellationToken = default
    ) => _calls.UpdateSettingsAsync(brokerAddress, RequestCode.UpdateBrokerConfig, settings, cancellationToken);

    /// <summary>Returns the replication status, or null when the broker doesn't support the request (before 5.0).</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<HaRuntimeInfo?> GetHaStatusAsync(string brokerAddress, CancellationToken cancellationToken = default)
    {
        const int Code = RequestCode.GetBrokerHaStatus;
        var answer = await _calls.AskAsync(brokerAddress, Code, null, cancellationToken).ConfigureAwait(false);
        if (answer is { Code: ResponseCode.RequestCodeNotSupported, Remark: not ProxyDetector.Refusal }) return null;
        return ResponseBody.Read(brokerAddress, Code, answer.Demand(brokerAddress, Code), HaRuntimeInfo.Decode);
    }

    /// <summary>
    /// Returns the broker's epochs, which show which master wrote each part of its log. The broker must run in controller mode.
    /// </summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task<BrokerEpochs> GetEpochsAsync(string brokerAddress, CancellationToken cancellationToken = default) =>
        _calls.ReadAsync(brokerAddress, RequestCode.GetBrokerEpochCache, null, BrokerEpochs.Decode, cancellationToken);

    /// <summary>
    /// Returns a broker's counter over the last minute, hour and day, or null when it has counted nothing.
    /// </summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <param name="name">The counter, such as <c>TOPIC_PUT_NUMS</c> or <c>GROUP_GET_NUMS</c>.</param>
    /// <param name="key">A topic's name, or <c>topic@group</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<BrokerStatsData?> GetStatsAsync(
        string brokerAddress,
        string name,
        string key,
        CancellationToken cancellationToken = default
    )
    {
        const int Code = RequestCode.ViewBrokerStatsData;
        var fields = new ViewBrokerStatsDataRequestHeader(name, key).ToExtFields();
        var answer = await _calls.AskAsync(brokerAddress, Code, fields, cancellationToken).ConfigureAwait(false);
        // Apache's broker answers SYSTEM_ERROR for a counter that has no value yet.
        if (answer.Code == ResponseCode.SystemError && !IsRefused()) return null;
        return ResponseBody.Read(brokerAddress, Code, answer.Demand(brokerAddress, Code), BrokerStatsData.Decode);

        // The remark about a missing counter repeats its key, which may contain any word.
        bool IsRefused() => answer.Remark?.Contains($"<{key}>", StringComparison.Ordinal) != true
            && RefusedCodes.AreAboutAccount(answer.Code, answer.Remark);
    }

    /// <summary>Returns all connected producer groups with their clients.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<ProducerTableInfo> GetProducersAsync(string brokerAddress, CancellationToken cancellationToken = default) =>
        await _calls
            .ReadAsync(brokerAddress, RequestCode.GetAllProducerInfo, null, ProducerTableInfo.Decode, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>
    /// Makes the broker delete the queue indexes whose messages have all expired. RocketAspire's brokers do so only for topics that they no
    /// longer have. Apache's brokers include existing topics: such a queue restarts at offset 0, so its consumer groups can miss new
    /// messages.
    /// </summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task CleanExpiredQueuesAsync(string brokerAddress, CancellationToken cancellationToken = default) =>
        _calls.DemandAsync(brokerAddress, RequestCode.CleanExpiredConsumequeue, null, cancellationToken);

    /// <summary>Makes the broker delete its expired log files now, instead of at the hour in its setting <c>deleteWhen</c>.</summary>
    /// <param name="brokerAddress">The broker's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task DeleteExpiredLogAsync(string brokerAddress, CancellationToken cancellationToken = default) =>
        _calls.DemandAsync(brokerAddress, RequestCode.DeleteExpiredCommitlog, null, cancellationToken);

    /// <summary>
    /// Revokes or restores the write permission of a broker group at each name server. Producers follow when they next query the route. A
    /// revocation ends when the master or the name server restarts, and at Apache's name servers also when the broker's topics change.
    /// Restoring makes the routes of all the group's topics readable and writable.
    /// </summary>
    /// <param name="brokerName">The broker group.</param>
    /// <param name="mayWrite">Whether producers may write to the group.</param>
    /// <exception cref="RocketMQPartialChangeException">
    /// A name server refused the change or didn't answer. Or it doesn't know the group, and would list it as writable when it registers.
    /// </exception>
    /// <exception cref="RocketMQBrokerNotFoundException">No name server knows the broker group.</exception>
    public async Task SetWritableAsync(string brokerName, bool mayWrite, CancellationToken cancellationToken = default)
    {
        var (code, count) = mayWrite
            ? (RequestCode.AddWritePermOfBroker, "addTopicCount")
            : (RequestCode.WipeWritePermOfBroker, "wipeTopicCount");
        try
        {
            await AdminCalls.OnEachAsync(
                $"write permission of {brokerName} was not changed on all name servers", _calls.Connection.NameServers, SetAtAsync)
                .ConfigureAwait(false);
        }
        catch (RocketMQPartialChangeException e) when (e.Failed.All(static one => one.Reason is RocketMQBrokerNotFoundException))
        {
            if (e.Done is []) throw new RocketMQBrokerNotFoundException(brokerName);
            if (!mayWrite) throw;
        }

        async Task SetAtAsync(string address)
        {
            var answer = await _calls.DemandAsync(address, code, new() { { "brokerName", brokerName } }, cancellationToken)
                .ConfigureAwait(false);
            if (answer.ExtFields[count] == "0")
                throw ClusterGap.Of(brokerName, $"is not registered at {address}", "repeat the change when it has registered").Reason;
        }
    }
}

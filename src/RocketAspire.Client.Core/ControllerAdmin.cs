using System.Globalization;
using System.Text;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>Inspects and manages the controllers, which elect a new master when the master of a broker group fails.</summary>
public sealed class ControllerAdmin
{
    /// <summary>An election takes longer than other requests.</summary>
    private static readonly TimeSpan LeastElectionTimeout = TimeSpan.FromSeconds(3);

    private readonly AdminCalls _calls;

    internal ControllerAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>
    /// Finds the controllers' addresses. It reads them from the settings of a name server with an embedded controller, or else from the
    /// brokers' setting <c>controllerAddr</c>. The list is empty if no setting names a controller.
    /// </summary>
    /// <remarks>
    /// You need to know only the name servers, even if the controllers are separate processes. The result has the addresses that the nodes
    /// use among each other, so a client outside their network needs other ones.
    /// </remarks>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">A name server or broker refused to return its settings.</exception>
    public async Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken = default)
    {
        var all = await _calls.Views
            .AskAllAsync(RequestCode.GetNamesrvConfig, static body => PropertiesFile.Parse(body), cancellationToken).ConfigureAwait(false);
        var isInside = NameServerConf.EnableControllerInNamesrv;
        foreach (var settings in all.Where(one => isInside.Parse(one.Get(isInside.Name))))
        {
            var peers = PeerList.Read(settings.Get(NameServerConf.ControllerDLegerPeers.Name) ?? "");
            List<string> inside = [.. peers.Select(static peer => string.Create(CultureInfo.InvariantCulture, $"{peer.Host}:{peer.Port}"))];
            if (inside.Count > 0) return inside;
        }

        var brokers = _calls.Serving(await _calls.Views.ReadAsync(cancellationToken).ConfigureAwait(false));
        var found = await Task.WhenAll(brokers.Select(broker => NamedByAsync(broker, cancellationToken))).ConfigureAwait(false);
        return Array.Find(found, static addresses => addresses.Length > 0) ?? [];
    }

    /// <summary>Returns the members and the leader of a controller's group.</summary>
    /// <param name="controller">The controller's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<ControllerStatus> GetStatusAsync(string controller, CancellationToken cancellationToken = default) =>
        ControllerStatus.Read(
            controller,
            await DemandAsync(controller, RequestCode.ControllerGetMetadataInfo, null, cancellationToken).ConfigureAwait(false)
        );

    /// <summary>
    /// Returns the replicas of the given broker groups, by group name. Groups that the controllers don't manage are omitted.
    /// </summary>
    /// <param name="leader">The address of the leading controller. See <see cref="ControllerStatus.LeaderAddress"/>.</param>
    /// <param name="brokerNames">The broker groups.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<IReadOnlyDictionary<string, GroupReplicas>> GetReplicasAsync(
        string leader,
        IEnumerable<string> brokerNames,
        CancellationToken cancellationToken = default
    )
    {
        var names = new FastJsonWriter();
        names.StartArray();
        foreach (var name in brokerNames) names.Value(name);
        names.EndArray();
        var answer = await DemandAsync(leader, RequestCode.ControllerGetSyncStateData, null, cancellationToken, names.ToArray())
            .ConfigureAwait(false);
        // Without names, Apache's controller answers without a body.
        return answer.Body.IsEmpty
            ? new Dictionary<string, GroupReplicas>()
            : ResponseBody.Read(leader, RequestCode.ControllerGetSyncStateData, answer, BrokerReplicasInfo.Decode).Groups;
    }

    /// <summary>
    /// Makes a replica the master of its broker group. The replica must be running and in sync. With <c>enableElectUncleanMaster</c>,
    /// Apache's controllers also elect one that isn't in sync, which loses the messages that it lacks.
    /// </summary>
    /// <param name="leader">The address of the leading controller. See <see cref="ControllerStatus.LeaderAddress"/>.</param>
    /// <param name="cluster">The cluster of the brokers.</param>
    /// <param name="brokerName">The broker group.</param>
    /// <param name="brokerId">The replica's id, as <see cref="GetReplicasAsync"/> reports it.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task ElectMasterAsync(
        string leader,
        string cluster,
        string brokerName,
        long brokerId,
        CancellationToken cancellationToken = default
    )
    {
        var fields = new ExtFields
        {
            { "clusterName", cluster },
            { "brokerName", brokerName },
            { "brokerId", brokerId },
            // Otherwise the controllers keep a master that runs.
            { "designateElect", true },
        };
        return DemandAsync(leader, RequestCode.ControllerElectMaster, fields, cancellationToken);
    }

    /// <summary>
    /// Removes replicas from the controllers' records. The controllers refuse this while a replica is running. A removed Apache broker
    /// can't rejoin its group with its old data.
    /// </summary>
    /// <param name="leader">The address of the leading controller. See <see cref="ControllerStatus.LeaderAddress"/>.</param>
    /// <param name="cluster">The brokers' cluster. The controllers need it to check whether a replica is running.</param>
    /// <param name="brokerName">The broker group.</param>
    /// <param name="brokerIds">The replicas' ids, as <see cref="GetReplicasAsync"/> reports them.</param>
    /// <exception cref="ArgumentException"><paramref name="brokerIds"/> is empty.</exception>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task ForgetReplicasAsync(
        string leader,
        string cluster,
        string brokerName,
        IReadOnlyCollection<long> brokerIds,
        CancellationToken cancellationToken = default
    )
    {
        // Without numbers, controllers would forget the whole group.
        if (brokerIds.Count == 0) throw new ArgumentException("at least one replica is needed", nameof(brokerIds));
        var fields = new ExtFields
        {
            { "clusterName", cluster },
            { "brokerName", brokerName },
            { "brokerControllerIdsToClean", string.Join(';', brokerIds.Select(static id => id.ToString(CultureInfo.InvariantCulture))) },
            { "isCleanLivingBroker", false },
        };
        return DemandAsync(leader, RequestCode.CleanBrokerData, fields, cancellationToken);
    }

    /// <summary>Returns a controller's settings.</summary>
    /// <param name="controller">The controller's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public async Task<IReadOnlyDictionary<string, string>> GetConfigAsync(
        string controller,
        CancellationToken cancellationToken = default
    ) =>
        AdminCalls.Properties(
            await DemandAsync(controller, RequestCode.GetControllerConfig, null, cancellationToken).ConfigureAwait(false)
        );

    /// <summary>
    /// Changes a controller's settings. Apache's controllers ignore unknown names, and RocketAspire's controllers refuse every change.
    /// </summary>
    /// <param name="controller">The controller's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task UpdateConfigAsync(
        string controller,
        IReadOnlyDictionary<string, string> settings,
        CancellationToken cancellationToken = default
    ) =>
        DemandAsync(
            controller,
            RequestCode.UpdateControllerConfig,
            null,
            cancellationToken,
            Encoding.UTF8.GetBytes(PropertiesFile.Write(settings))
        );

    private async Task<string[]> NamedByAsync(BrokerEndpoint broker, CancellationToken cancellationToken)
    {
        try
        {
            var settings = await _calls.SettingsAsync(broker.Address, RequestCode.GetBrokerConfig, cancellationToken).ConfigureAwait(false);
            return settings
                .GetValueOrDefault(BrokerConf.ControllerAddr.Name, "")
                .Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            // Another group's broker can know them too.
            return [];
        }
    }

    /// <summary>Controllers have no VIP port, so that requests go to exactly this address.</summary>
    private async Task<RemotingCommand> DemandAsync(
        string controller,
        int code,
        ExtFields? fields,
        CancellationToken cancellationToken,
        byte[]? body = null
    )
    {
        var timeout = _calls.Connection.Options.RequestTimeout;
        if (code == RequestCode.ControllerElectMaster && timeout < LeastElectionTimeout) timeout = LeastElectionTimeout;
        var request = RemotingCommand.CreateRequest(code, fields, body ?? default(ReadOnlyMemory<byte>));
        var answer = await _calls.Connection.AskExactlyAsync(controller, request, timeout, cancellationToken).ConfigureAwait(false);
        return answer.Demand(controller, code);
    }
}

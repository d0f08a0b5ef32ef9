using System.Collections.Concurrent;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Controllers;

/// <summary>Forwards administrators' queries to the masters of groups in controller mode, with the administrator's account.</summary>
internal sealed class ControlledGroups(RouteTable routes, RemotingClient client)
{
    // Less than the three seconds that mqadmin waits; a hand-over takes longer than an answer.
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HandOverTimeout = TimeSpan.FromSeconds(2.8);

    // Also of nodes that are gone; a master has the number 0 at the name server and is in it from before or by its own word.
    private readonly ConcurrentDictionary<(string BrokerName, long Id), string> _addresses = new();

    public void Note(BrokerRegistration broker)
    {
        if (broker.BrokerId != BrokerData.MasterId) _addresses[(broker.BrokerName, broker.BrokerId)] = broker.Address;
    }

    /// <param name="asked">The administrator's request, whose signature the broker checks.</param>
    public async Task<GroupAnswer> DescribeAsync(string brokerName, RemotingCommand asked, CancellationToken cancellationToken)
    {
        var nodes = routes.Members("", brokerName).BrokerAddrs;
        if (nodes.TryGetValue(BrokerData.MasterId, out var master))
        {
            var answer = await AskAsync(master, RequestCode.ControllerGetSyncStateData, asked, QueryTimeout, cancellationToken)
                .ConfigureAwait(false);
            if (answer is { Code: ResponseCode.Success })
            {
                return BrokerReplicasInfo.Decode(answer.Body.Span).Groups.TryGetValue(brokerName, out var group)
                    ? new(Addressed(group), null)
                    : default;
            }
            // A group that no controller leads, Apache's brokers among them.
            if (answer is { Code: ResponseCode.RequestCodeNotSupported }) return default;
            if (answer is { Code: not ResponseCode.ControllerNotLeader }) return new(null, answer);
        }

        // Only a master knows which copies are in sync.
        var known = _addresses.Where(one => one.Key.BrokerName == brokerName).OrderBy(static one => one.Key.Id).ToList();
        var copies = known.Select(one => new ReplicaIdentity(brokerName, one.Key.Id, one.Value, nodes.ContainsKey(one.Key.Id)));
        return known.Count == 0 ? default : new(new GroupReplicas { NotInSync = [.. copies] }, null);
    }

    /// <summary>Null when the master can't be asked.</summary>
    /// <param name="master">At its own address: the one that a group's masters share closes with the lead.</param>
    public Task<RemotingCommand?> ElectMasterAsync(string master, RemotingCommand asked, CancellationToken cancellationToken) =>
        AskAsync(master, RequestCode.ControllerElectMaster, asked, HandOverTimeout, cancellationToken);

    public string? AddressOf(string brokerName, long id) =>
        _addresses.GetValueOrDefault((brokerName, id)) ?? routes.Members("", brokerName).BrokerAddrs.GetValueOrDefault(id);

    /// <summary>Forgets the nodes of these numbers, or of all, unless they live.</summary>
    /// <param name="ids">None: all.</param>
    /// <param name="asked">The administrator's request; null to forget living nodes too.</param>
    /// <returns>Why it doesn't; null when it has.</returns>
    public async Task<string?> ForgetAsync(
        string brokerName,
        IReadOnlyCollection<long> ids,
        RemotingCommand? asked,
        CancellationToken cancellationToken
    )
    {
        var known = _addresses.Keys.Where(key => key.BrokerName == brokerName && (ids.Count == 0 || ids.Contains(key.Id))).ToList();
        if (known.Count == 0) return $"no controller knows such nodes of {brokerName}";
        if (asked is not null)
        {
            // The name server has the master under 0, so only its own answer tells which node it is.
            var living = routes.Members("", brokerName).BrokerAddrs;
            var group = await DescribeAsync(brokerName, asked, cancellationToken).ConfigureAwait(false);
            if (living.ContainsKey(BrokerData.MasterId) && group.Replicas?.MasterBrokerId is null)
                return $"the master of {brokerName} doesn't tell its number; try again";
            if (known.Find(key => living.ContainsKey(key.Id) || key.Id == group.Replicas?.MasterBrokerId) is { BrokerName: not null } alive)
                return $"broker {alive.Id} of {brokerName} is alive";
        }

        foreach (var key in known) _addresses.TryRemove(key, out _);
        return null;
    }

    /// <summary>The master knows other nodes by their ports for peers only.</summary>
    private GroupReplicas Addressed(GroupReplicas group)
    {
        foreach (var replica in group.InSync)
            if (replica.BrokerId == group.MasterBrokerId) _addresses[(replica.BrokerName, replica.BrokerId)] = replica.Address;
        return group with { InSync = [.. group.InSync.Select(WithAddress)], NotInSync = [.. group.NotInSync.Select(WithAddress)] };

        ReplicaIdentity WithAddress(ReplicaIdentity replica) =>
            replica with { Address = AddressOf(replica.BrokerName, replica.BrokerId) ?? replica.Address };
    }

    private async Task<RemotingCommand?> AskAsync(
        string address,
        int code,
        RemotingCommand asked,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var question = RemotingCommand.CreateRequest(code, asked.ExtFields, asked.Body);
            return await client.InvokeAsync(address, question, timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RemotingConnectException or RemotingSendException or RemotingTimeoutException)
        {
            return null;
        }
    }
}

/// <summary>What is known of a group; neither when controllers lead no group of that name.</summary>
/// <param name="Refusal">Why its master doesn't tell.</param>
internal readonly record struct GroupAnswer(GroupReplicas? Replicas, RemotingCommand? Refusal);

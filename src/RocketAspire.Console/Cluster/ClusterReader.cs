using System.Net.Sockets;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;
using RocketAspire.Operations.Health;
using RocketAspire.Operations.Lag;

namespace RocketAspire.Console.Cluster;

/// <summary>Reads the state of the cluster. Only the poller calls it, and never twice at the same time.</summary>
public sealed class ClusterReader(ClusterGateway gateway, TimeProvider time)
{
    private readonly RocketMQAdmin _ofAllClusters = new(gateway.Connection);
    private readonly RuntimeReader _runtime = new(time);
    private readonly DeadLetterReader _deadLetters = new();
    private readonly ProgressReader _progress = new(time);
    private readonly ControllerReader _controllers = new();
    private readonly ReplicaMarks _replicas = new(time);
    private readonly TimelineRecorder _timeline = new();

    public IReadOnlyList<ExpectedNode> Expected { get; init; } = [];

    private NodeRoster Roster => field ??= new(gateway.Target.Among(Expected));

    internal GroupRowReader Groups { get; } = new(gateway, time);

    internal TopicRowReader Topics { get; } = new(gateway, time);

    public async Task<ClusterSnapshot> ReadNodesAsync(ClusterSnapshot last, CancellationToken cancellationToken)
    {
        var nameServers = await Task.WhenAll(gateway.NameServers.Select(address => ReadNameServerAsync(address, cancellationToken)))
            .ConfigureAwait(false);
        var states = nameServers.Select(n => n.State with { Name = Expected.FirstOrDefault(node => node.Address == n.State.Address)?.Name })
            .ToList();
        if (nameServers.All(static n => n.Info is null))
        {
            return _timeline.Add(last with
            {
                At = time.GetUtcNow(),
                NameServers = states,
                SelectedCluster = gateway.Target.Cluster,
                Problem = new RocketMQNameServersUnavailableException([.. nameServers.Select(static n => (n.State.Address, n.Failure!))]),
            });
        }

        var view = await gateway.ViewOfAsync([.. nameServers.Select(static n => n.Info).OfType<ClusterInfo>()], cancellationToken)
            .ConfigureAwait(false);
        var askedAt = time.GetTimestamp();
        var nodes = await ReadBrokersAsync(view, cancellationToken).ConfigureAwait(false);
        var sizes = nodes.CountBy(static node => node.Group).Where(group => view.Nodes.Any(node => node.BrokerName == group.Key));
        gateway.Shown = [.. sizes.Select(static group => new ExpectedGroup(group.Key, Nodes: group.Value))];
        var cluster = gateway.Target.Cluster ?? nodes.FirstOrDefault()?.Cluster ?? "";
        var groups = nodes
            .GroupBy(static node => (node.Cluster, node.Group))
            .Select(g => _replicas.AddTo(new(g.Key.Cluster, g.Key.Group, [.. g]), last, askedAt))
            .Concat(view.Groups.Except(nodes.Select(static node => node.Group)).Select(name => new BrokerGroupState(cluster, name, [])))
            .OrderBy(static group => group.Cluster, StringComparer.Ordinal)
            .ThenBy(static group => group.Name, StringComparer.Ordinal);
        return _timeline.Add(last with
        {
            At = time.GetUtcNow(),
            Problem = null,
            NameServers = states,
            SelectedCluster = gateway.Target.Cluster,
            Groups = await Task.WhenAll(groups.Select(group => WithRouteAsync(group, cancellationToken))).ConfigureAwait(false),
        });
    }

    /// <summary>Each broker has a topic of its name, whose route tells whether name servers let clients write.</summary>
    private async Task<BrokerGroupState> WithRouteAsync(BrokerGroupState group, CancellationToken cancellationToken)
    {
        if (group.Master is null) return group;
        var (route, failure) = await ClusterAnswer.OfAsync(gateway.Admin.GetRouteAsync(group.Name, cancellationToken))
            .ConfigureAwait(false);
        if (failure is not null) return group;
        var queues = route?.QueueDatas.FirstOrDefault(queues => queues.BrokerName == group.Name);
        return group with { IsClosed = queues is not null && (queues.Perm & PermName.Write) == 0 };
    }

    /// <summary>Reads topics, groups, backlog and producers. Parts that fail appear in the gaps; lists keep their last value.</summary>
    /// <param name="lists">Includes the lists of topics and groups, which are long and rarely change.</param>
    public async Task<ClusterSnapshot> ReadTablesAsync(ClusterSnapshot last, bool lists, CancellationToken cancellationToken)
    {
        // A broker that refuses this console's account refuses these requests too, and the pages already show the refusal.
        if (last.Refusal is not null) return last with { Gaps = [] };
        var gaps = new List<string>();
        var next = last;
        if (lists)
        {
            var topics = await ClusterAnswer.OfAsync(gateway.Admin.Topics.ListAsync(cancellationToken)).ConfigureAwait(false);
            if (topics.Failure is null) next = next with { Topics = MarkSystemTopics(topics.Value!, next.Groups) };
            else gaps.Add(topics.Failure.Message);

            var groups = await ClusterAnswer.OfAsync(gateway.Admin.Groups.ListAsync(cancellationToken)).ConfigureAwait(false);
            if (groups.Failure is null) next = next with { ConsumerGroups = groups.Value! };
            else gaps.Add(groups.Failure.Message);
        }

        (next, var offsets) = await _progress.ReadAsync(gateway.Context, next, gaps, cancellationToken).ConfigureAwait(false);
        next = await ReadProducersAsync(next, gaps, cancellationToken).ConfigureAwait(false);
        var deadLetters = await _deadLetters.ReadAsync(gateway.Context, next, cancellationToken).ConfigureAwait(false);
        next = next with { Gaps = gaps, DeadLetters = deadLetters, KeptDeadLetters = _deadLetters.Kept };
        var (groupRows, topicRows) = (Groups.ReadAsync(next, offsets, cancellationToken), Topics.ReadAsync(next, cancellationToken));
        next = await _controllers.ReadAsync(gateway.Admin, next, cancellationToken).ConfigureAwait(false);
        return next with { GroupRows = await groupRows.ConfigureAwait(false), TopicRows = await topicRows.ConfigureAwait(false) };
    }

    /// <summary>Whether the cluster or the network caused an exception, and not a defect of the console.</summary>
    public static bool IsClusterFault(Exception e) => FigureReader.IsFailure(e) || e is SocketException;

    /// <summary>
    /// Marks the topics that brokers create for themselves. Only their names, which contain the cluster or the broker, identify them.
    /// </summary>
    private static List<TopicSummary> MarkSystemTopics(IReadOnlyList<TopicSummary> topics, IReadOnlyList<BrokerGroupState> groups)
    {
        var own = groups.SelectMany(static group => Lookup.OwnTopics(group.Cluster, group.Name)).ToHashSet();
        return [.. topics.Select(topic => own.Contains(topic.Name) ? topic with { Kind = TopicKind.System } : topic)];
    }

    private async Task<(NameServerState State, ClusterInfo? Info, Exception? Failure)> ReadNameServerAsync(
        string address,
        CancellationToken cancellationToken
    )
    {
        var start = time.GetTimestamp();
        var (all, failure) = await ClusterAnswer.OfAsync(_ofAllClusters.GetClusterInfoAsync(address, cancellationToken))
            .ConfigureAwait(false);
        if (all is null) return (new NameServerState(address, failure!.Message, time.GetElapsedTime(start), []), null, failure);

        var info = all.Of(gateway.Target.Cluster);
        var brokers = info.BrokerAddrTable.Values.SelectMany(static group => group.BrokerAddrs.Values).Order(StringComparer.Ordinal);
        var state = new NameServerState(address, null, time.GetElapsedTime(start), [.. brokers])
        {
            Clusters = [.. all.BrokerAddrTable.Values.Select(static group => group.Cluster).Distinct()],
        };
        return (state, info, null);
    }

    private async Task<BrokerState> ReadNodeAsync(BrokerState node, CancellationToken cancellationToken)
    {
        var (settings, failure) = await ClusterAnswer.OfAsync(gateway.Admin.Brokers.GetConfigAsync(node.Address, cancellationToken))
            .ConfigureAwait(false);
        if (failure is null) return WithSettings(node, settings!);

        var refusal = AclRefusal.Of(failure);
        return node with
        {
            Health = refusal is null ? BrokerHealth.Silent : BrokerHealth.Refusing,
            Refusal = refusal,
            Problem = refusal?.Text ?? failure.Message,
        };
    }

    private async Task<BrokerState[]> ReadBrokersAsync(BrokerView view, CancellationToken cancellationToken)
    {
        while (gateway.Forgotten.TryDequeue(out var group))
            if (!view.Nodes.Any(node => node.BrokerName == group)) Roster.Forget(group);
        var registered = view.Nodes.DistinctBy(static node => (node.BrokerName, node.Address)).Select(static node =>
            new BrokerState { Cluster = node.Cluster, Group = node.BrokerName, Id = node.BrokerId, Address = node.Address });
        var listed = await Task.WhenAll(registered.Select(node => ReadNodeAsync(node, cancellationToken))).ConfigureAwait(false);
        var unlisted = await Task.WhenAll(Roster.Unlisted(listed).Select(node => ReadNodeAsync(node, cancellationToken)))
            .ConfigureAwait(false);
        return await Task.WhenAll(Roster.Merge(listed, unlisted, time.GetUtcNow()).Select(WithRuntimeAsync)).ConfigureAwait(false);

        Task<BrokerState> WithRuntimeAsync(BrokerState node)
        {
            if (node.Health == BrokerHealth.Up) return _runtime.AddAsync(gateway.Connection, node, cancellationToken);
            _runtime.Forget(node.Address);
            return Task.FromResult(node);
        }
    }

    /// <summary>Adds what a broker's settings tell about it. Its name is the one that an AppHost or a publish gives such a node.</summary>
    private static BrokerState WithSettings(BrokerState node, IReadOnlyDictionary<string, string> settings)
    {
        // The names are Apache's, spelling errors included.
        var isDLedger = settings.GetValueOrDefault("enableDLegerCommitLog") == "true";
        var isElected = isDLedger || settings.GetValueOrDefault("enableControllerMode") == "true";
        var port = settings.GetValueOrDefault("listenPort");
        var own = isElected && port is not (null or "0") ? $"{node.Address[..node.Address.LastIndexOf(':')]}:{port}" : node.Address;
        var peer = isDLedger ? settings.GetValueOrDefault("dLegerSelfId") : null;
        var name = (isElected, node.Id) switch
        {
            (true, _) => string.IsNullOrEmpty(peer) ? null : $"{node.Group}-{peer}",
            (_, 0) => node.Group,
            (_, 1) => node.Group + "-s",
            _ => $"{node.Group}-s{node.Id}",
        };
        var shared = own == node.Address ? null : node.Address;
        return node with
        {
            Elects = isDLedger,
            IsElected = isElected,
            KnownName = name,
            Address = own,
            SharedAddress = shared,
            DiskSettings = settings.IntersectBy(DiskRule.Keys, static line => line.Key).ToDictionary(),
        };
    }

    private async Task<ClusterSnapshot> ReadProducersAsync(ClusterSnapshot now, List<string> gaps, CancellationToken cancellationToken)
    {
        var found = new List<(string Group, ProducerInfo Client, string Broker)>();
        var unknown = new List<string>();
        foreach (var node in now.Nodes.Where(static node => node is { IsMaster: true, Health: BrokerHealth.Up }))
        {
            try
            {
                var table = await gateway.Admin.Brokers.GetProducersAsync(node.Address, cancellationToken).ConfigureAwait(false);
                found.AddRange(table.Groups.SelectMany(group => group.Value.Select(client => (group.Key, client, node.Group))));
            }
            catch (Exception e) when (IsClusterFault(e))
            {
                unknown.Add(node.Group);
                // Brokers before 4.9.4 have no such list, which is no fault of the cluster.
                if (e is not RocketMQResponseException { Code: ResponseCode.RequestCodeNotSupported }) gaps.Add(e.Message);
            }
        }

        var clients = found.GroupBy(static one => (one.Group, one.Client.ClientId))
            .OrderBy(static same => same.Key.Group, StringComparer.Ordinal);
        return now with { Producers = [.. clients.Select(ProducerOf)], UnknownProducers = unknown };
    }

    /// <param name="sightings">One client, as each broker knows it.</param>
    private static ProducerClient ProducerOf(IEnumerable<(string Group, ProducerInfo Client, string Broker)> sightings)
    {
        var (group, client, _) = sightings.MaxBy(static one => one.Client.LastUpdateTimestamp);
        var lastSeen = DateTimeOffset.FromUnixTimeMilliseconds(client.LastUpdateTimestamp);
        var brokers = sightings.Select(static one => one.Broker).Distinct();
        return new(group, client.ClientId, client.RemoteIp, client.Language, client.Version, lastSeen, [.. brokers]);
    }
}

using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Messages;

/// <summary>One round of questions to a cluster's brokers. It records each broker group that didn't answer.</summary>
/// <remarks>
/// It asks the planned brokers, because name servers drop a dead group, whose backlog would then count as 0. For an existing cluster it
/// knows only the registered groups.
/// </remarks>
internal sealed class ClusterReading(RetryCache retries)
{
    /// <summary>Each call of a handle has its own connection and readings, and all share what earlier ones have pulled.</summary>
    private static readonly ConditionalWeakTable<RocketMQClusterResource, RetryCache> Caches = [];

    private readonly ConcurrentQueue<ReadGap> _gaps = new();

    /// <summary>All brokers, with the leaders first and those that don't answer last.</summary>
    public IReadOnlyList<BrokerReading> Brokers { get; private set; } = [];

    public RetryCache Retries => retries;

    /// <summary>Whether each question has had an answer from each broker group.</summary>
    public bool IsComplete => _gaps.IsEmpty;

    /// <summary>Describes the gaps; null while the reading is complete.</summary>
    public string? GapText => IsComplete ? null : string.Join("; ", _gaps.Select(static gap => gap.Text).Order(StringComparer.Ordinal));

    public static bool IsFault(Exception e) => AdminCalls.IsRefusal(e) || e is FastJsonException or InvalidDataException;

    /// <summary>A request that fails is a reason too.</summary>
    public static Task<string?> ReasonAsync(Func<Task<string?>> whyNot) => Reasons.AskAsync(whyNot, IsFault);

    public static async Task<ClusterReading> BeginAsync(
        RocketMQClusterResource cluster, RocketMQConnection connection, CancellationToken token)
    {
        var admin = new RocketMQAdmin(connection);
        var call = new OperationContext(connection, admin, admin, GroupNames.Tools, token);
        var reading = new ClusterReading(Caches.GetValue(cluster, static _ => new()));
        var brokers = cluster.Existing is null ? Planned(cluster, call) : await reading.RegisteredAsync(call).ConfigureAwait(false);
        reading.Brokers = [.. brokers.OrderByDescending(static broker => (broker.Answers, broker.Leads, !broker.IsStale))];
        return reading;
    }

    /// <summary>Asks the leader of each broker group, or else a replica. A group that has failed once isn't asked again.</summary>
    public async Task<List<T>> AskEachGroupAsync<T>(Func<BrokerReading, Task<T>> ask)
    {
        var failed = _gaps.Select(static gap => gap.Group).ToHashSet();
        var serving = Brokers.DistinctBy(static broker => broker.Group).Where(broker => !failed.Contains(broker.Group));
        var answers = await Task.WhenAll(serving.Select(broker => TryAskAsync(broker, ask))).ConfigureAwait(false);
        return [.. answers.SelectMany(static answer => answer)];
    }

    /// <summary>The plan also knows the groups that the name servers have dropped.</summary>
    private static IEnumerable<BrokerReading> Planned(RocketMQClusterResource cluster, OperationContext call)
    {
        foreach (var node in cluster.Nodes)
        {
            if (node.Broker is not { } broker) continue;
            var status = node.State.Probe;
            var leads = broker.IsMaster || status.Leads;
            yield return new(call, node.Address)
            {
                Group = broker.BrokerName,
                Name = node.Name,
                Answers = status.Answers,
                Leads = leads,
                IsStale = !leads && ClusterReadiness.MayLackMessages(node),
            };
        }
    }

    /// <returns>The answer, or none after a gap.</returns>
    private async Task<T[]> TryAskAsync<T>(BrokerReading broker, Func<BrokerReading, Task<T>> ask)
    {
        if (!broker.Answers) return Missing(new(GapReason.NoNode, broker.Group));
        if (broker.IsStale) return Missing(broker.GapOf(GapReason.StaleReplica));
        try
        {
            return [await ask(broker).ConfigureAwait(false)];
        }
        catch (Exception e) when (IsFault(e))
        {
            return Missing(broker.GapOf(GapReason.Failed, e));
        }

        T[] Missing(ReadGap gap)
        {
            _gaps.Enqueue(gap);
            return [];
        }
    }

    private async Task<IEnumerable<BrokerReading>> RegisteredAsync(OperationContext call)
    {
        try
        {
            var view = await call.ViewAsync().ConfigureAwait(false);
            view.DemandGroups();
            return view.Nodes.Select(one => new BrokerReading(call, one.Address) { Group = one.BrokerName, Leads = one.IsMaster });
        }
        catch (Exception e) when (IsFault(e))
        {
            _gaps.Enqueue(new(GapReason.NoBrokerList, Failure: e));
            return [];
        }
    }
}

using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Messages;

/// <summary>One round of questions to a cluster's brokers. It records each broker group that didn't answer.</summary>
internal sealed class ClusterReading
{
    private readonly ConcurrentDictionary<string, string> _gaps = new(StringComparer.Ordinal);

    /// <summary>All brokers, with the leaders first and those that don't answer last.</summary>
    public IReadOnlyList<BrokerReading> Brokers { get; private set; } = [];

    /// <summary>Null while each question has had an answer from each broker group.</summary>
    public string? Gap => _gaps.IsEmpty ? null : string.Join("; ", _gaps.Values.Order(StringComparer.Ordinal));

    public static bool IsFault(Exception e) => AdminCalls.IsRefusal(e) || e is FastJsonException or InvalidDataException;

    public static async Task<ClusterReading> BeginAsync(
        RocketMQClusterResource cluster, RocketMQConnection connection, CancellationToken token)
    {
        var admin = new RocketMQAdmin(connection);
        var call = new OperationContext(connection, admin, admin, GroupNames.Tools, token);
        var reading = new ClusterReading();
        var brokers = cluster.Existing is null ? Planned(cluster, call) : await reading.RegisteredAsync(call).ConfigureAwait(false);
        reading.Brokers = [.. brokers.OrderByDescending(static broker => (broker.Answers, broker.Leads, !broker.IsStale))];
        return reading;
    }

    /// <summary>Asks the leader of each broker group, or else a replica. A group that has failed once isn't asked again.</summary>
    public async Task<List<T>> AskEachGroupAsync<T>(Func<BrokerReading, Task<T>> ask)
    {
        var serving = Brokers.DistinctBy(static broker => broker.Group).Where(broker => !_gaps.ContainsKey(broker.Group));
        var answers = await Task.WhenAll(serving.Select(TryAsync)).ConfigureAwait(false);
        return [.. answers.SelectMany(static answer => answer)];

        async Task<T[]> TryAsync(BrokerReading broker)
        {
            try
            {
                if (broker is { Answers: true, IsStale: false }) return [await ask(broker).ConfigureAwait(false)];
                _gaps[broker.Group] = broker.Answers
                    ? $"{broker.Group} has no leader, and {broker.Name} was away and may lack messages"
                    : $"no node of {broker.Group} answers";
            }
            catch (Exception e) when (IsFault(e))
            {
                _gaps[broker.Group] = $"{broker.Group} can't be read ({e.Message})";
            }

            return [];
        }
    }

    /// <summary>The plan also knows the groups that the name servers have dropped.</summary>
    private static IEnumerable<BrokerReading> Planned(RocketMQClusterResource cluster, OperationContext call)
    {
        return
            from node in cluster.Nodes
            let broker = node.Broker
            let status = node.State.Probe
            where broker is not null
            let leads = broker.IsMaster || status.Leads
            select new BrokerReading(call, broker.BrokerName, node.Name, node.Address)
            {
                Answers = status.Answers,
                Leads = leads,
                IsStale = !leads && ClusterReadiness.MayLackMessages(node),
            };
    }

    private async Task<IEnumerable<BrokerReading>> RegisteredAsync(OperationContext call)
    {
        try
        {
            var view = await call.ViewAsync().ConfigureAwait(false);
            view.DemandGroups();
            return view.Nodes.Select(one => new BrokerReading(call, one.BrokerName, one.Address, one.Address) { Leads = one.IsMaster });
        }
        catch (Exception e) when (IsFault(e))
        {
            _gaps[""] = $"the name servers don't list the brokers ({e.Message})";
            return [];
        }
    }
}

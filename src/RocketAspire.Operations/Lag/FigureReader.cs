using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Operations.Lag;

/// <summary>
/// Reads the figures of groups and topics for the console, the tool and the AppHost. It serves one command or one poll, in which it asks no
/// name server, and no broker that was silent before. Thread-safe.
/// </summary>
/// <remarks>
/// The load follows the number of brokers, and a silent broker costs one timeout. Clients and the offsets of topics take one request per
/// row and broker, because RocketMQ has no table of them. The table of progress needs a permission for the whole cluster.
/// </remarks>
/// <param name="brokers">When a node is silent, its group becomes a gap and the group's next node is asked.</param>
internal sealed class FigureReader(OperationContext call, IEnumerable<BrokerEndpoint> brokers)
{
    private readonly ILookup<string, BrokerEndpoint> _nodes =
        brokers.OrderBy(static one => !one.IsMaster).ToLookup(static one => one.BrokerName);

    private readonly ConcurrentDictionary<string, Exception> _silent = new(StringComparer.Ordinal);
    private volatile Dictionary<string, ProgressTable> _tables = [];
    private int _requests;

    /// <param name="masters">The addresses by the names of the broker groups.</param>
    public FigureReader(OperationContext call, IEnumerable<KeyValuePair<string, string>> masters)
        : this(call, masters.Select(static master => new BrokerEndpoint("", master.Key, 0, master.Value)))
    {
    }

    /// <summary>Null when unknown.</summary>
    public UnevenTopics? Uneven { get; set; }

    public int Requests => _requests;

    public static bool IsFailure(Exception e) => AdminCalls.IsRefusal(e) || e is FormatException or ObjectDisposedException;

    /// <summary>Returns null when no client is connected.</summary>
    public static ConsumerConnections? Merge(IEnumerable<ConsumerConnections?> lists)
    {
        var connected = lists.OfType<ConsumerConnections>().OrderBy(static list => list.Connections.Count == 0).ToList();
        var all = connected.SelectMany(static list => list.Connections).DistinctBy(static client => client.ClientId);
        return connected is [var first, ..]
            ? first with { Connections = [.. all.OrderBy(static client => client.ClientId, StringComparer.Ordinal)] }
            : null;
    }

    /// <summary>Sets <see cref="Uneven"/>, unless a broker refuses its list of topics.</summary>
    public async Task LoadTopicsAsync()
    {
        var tables = await FromEachAsync(node => MasterTables.TopicsAsync(call, node.Address)).ConfigureAwait(false);
        if (!tables.Gaps.Values.All(IsSilence)) return;
        Uneven = new(tables.Value.SelectMany(static table => table.Value.Values.Select(topic => KeyValuePair.Create(table.Key, topic))));
    }

    /// <summary>Reads the progress of all groups with one request per broker. <see cref="ProgressAsync"/> then uses these tables.</summary>
    /// <remarks>A broker that refuses its table, or takes too long for it, may still answer about single groups.</remarks>
    public async Task<Gathered<Dictionary<string, ProgressTable>>> LoadProgressAsync(UnevenTopics uneven)
    {
        var tables = await FromEachAsync(node => ProgressTable.ReadAsync(call, node.Address, uneven.At(node.BrokerName)), isSlow: true)
            .ConfigureAwait(false);
        _tables = tables.Value.Where(table => !tables.Gaps.ContainsKey(table.Key)).ToDictionary();
        return tables;
    }

    /// <summary>Whether <see cref="ProgressAsync"/> needs no request.</summary>
    public bool HasProgress(string group) => _nodes.All(broker => _tables.GetValueOrDefault(broker.Key)?.Of(group) is not null);

    public async Task<Gathered<GroupProgress>> ProgressAsync(string group)
    {
        var known = _tables.Where(table => table.Value.Of(group) is not null).ToDictionary();
        var asked = await FromEachAsync(
            node => call.Admin.Groups.GetProgressAtAsync(node.Address, group, null, call.Token), broker => !known.ContainsKey(broker))
            .ConfigureAwait(false);
        List<ConsumeStats> parts = [.. known.Values.Select(table => table.Groups[group]), .. asked.Value.Values];
        var queues = parts.SelectMany(static part => part.Queues)
            .OrderBy(static queue => queue.Key.Topic, StringComparer.Ordinal)
            .ThenBy(static queue => queue.Key.BrokerName, StringComparer.Ordinal)
            .ThenBy(static queue => queue.Key.QueueId);
        return new(new([.. queues], parts.Sum(static part => part.ConsumeTps)), asked.Gaps, parts.Count > 0);
    }

    /// <summary>Returns each broker's list, for <see cref="Merge"/>. RocketMQ has no request for the clients of all groups.</summary>
    public async Task<Gathered<List<ConsumerConnections>>> ClientsAsync(string group) =>
        (await FromEachAsync(node => call.Admin.Groups.GetConnectionsAtAsync(node.Address, group, call.Token)).ConfigureAwait(false))
            .Select(static lists => lists.Values.OfType<ConsumerConnections>().ToList());

    /// <summary>Returns the bounds of a topic's queues, such as those of a group's dead letters; none for a missing topic.</summary>
    /// <param name="isAsked">Selects broker groups by name; null: all.</param>
    public async Task<Gathered<List<KeyValuePair<MessageQueue, TopicOffset>>>> QueuesAsync(string topic, Func<string, bool>? isAsked = null)
    {
        int ReadQueues(BrokerEndpoint node) => Uneven?.At(node.BrokerName).GetValueOrDefault(topic) ?? 0;
        var found = await FromEachAsync(node => call.Admin.Topics.StatusAtAsync(node, topic, ReadQueues(node), call.Token), isAsked)
            .ConfigureAwait(false);
        return found.Select(static parts => parts.Values.SelectMany(static queues => queues).ToList());
    }

    /// <summary>Returns the messages per second of a counter over the last minute.</summary>
    /// <param name="isAsked">Selects broker groups by name.</param>
    public async Task<Gathered<double>> RateAsync(string counter, string key, Func<string, bool> isAsked) =>
        (await FromEachAsync(node => call.Admin.Brokers.GetStatsAsync(node.Address, counter, key, call.Token), isAsked)
            .ConfigureAwait(false)).Select(static parts => parts.Values.Sum(static part => part?.Minute.Tps ?? 0));

    /// <summary>Asks the broker groups in parallel, and returns the answers by their names.</summary>
    /// <param name="isAsked">Selects broker groups by name; null: all.</param>
    /// <param name="isSlow">A timeout of this request doesn't show that the broker is silent.</param>
    public async Task<Gathered<Dictionary<string, T>>> FromEachAsync<T>(
        Func<BrokerEndpoint, Task<T>> ask, Func<string, bool>? isAsked = null, bool isSlow = false)
    {
        var (answers, gaps) = (new ConcurrentDictionary<string, T>(), new ConcurrentDictionary<string, Exception>());
        await Task.WhenAll(_nodes.Where(broker => isAsked?.Invoke(broker.Key) ?? true).Select(AskAsync)).ConfigureAwait(false);
        return new(answers.OrderBy(static one => one.Key, StringComparer.Ordinal).ToDictionary(), gaps, !answers.IsEmpty);

        async Task AskAsync(IEnumerable<BrokerEndpoint> nodes)
        {
            foreach (var node in nodes)
            {
                if (_silent.TryGetValue(node.Address, out var reason))
                {
                    gaps.TryAdd(node.BrokerName, reason);
                    continue;
                }

                try
                {
                    Interlocked.Increment(ref _requests);
                    answers[node.BrokerName] = await ask(node).ConfigureAwait(false);
                    return;
                }
                catch (Exception e) when (IsFailure(e))
                {
                    gaps.TryAdd(node.BrokerName, e);
                    if (isSlow || !IsSilence(e)) return;
                    _silent[node.Address] = e;
                }
            }
        }
    }

    private static bool IsSilence(Exception e) => Failures.IsTransport(e) || (e.InnerException is { } cause && IsSilence(cause));
}

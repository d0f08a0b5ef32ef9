using System.Collections.Concurrent;
using System.Collections.Immutable;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Lite;

/// <summary>The clients' subscriptions to lite topics. They are in memory only, because clients repeat them.</summary>
internal sealed class LiteSubscriptions(TimeProvider time)
{
    private readonly Lock _gate = new();

    // Readers go without the lock.
    private readonly ConcurrentDictionary<string, LiteClient> _clients = new(StringComparer.Ordinal);

    // Under the lock: the clients' ids by what they want. Those that want all of a parent stand under the lite topic null.
    private readonly Dictionary<(string Topic, string? LiteTopic), HashSet<string>> _readers = [];
    private int _count;

    public IEnumerable<LiteClient> All => _clients.Select(static pair => pair.Value);

    public int Count => Volatile.Read(ref _count);

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    public LiteClient? Find(string clientId) => _clients.GetValueOrDefault(clientId);

    /// <summary>The clients of one group, or of all, that want the lite topic.</summary>
    public List<LiteClient> Of(string topic, string liteTopic, string? group = null)
    {
        var found = new List<LiteClient>();
        lock (_gate)
        {
            Collect(null);
            Collect(liteTopic);
        }

        return found;

        void Collect(string? name)
        {
            if (!_readers.TryGetValue((topic, name), out var ids)) return;
            foreach (var id in ids)
            {
                var client = _clients[id];
                if (client.TakesAll == (name is null) && (group is null || client.Group == group)) found.Add(client);
            }
        }
    }

    /// <summary>Makes the change, in a time that grows with the change and not with what the client has.</summary>
    /// <returns>The lite topics that the client didn't have before, and whether it begins anew: in another group, topic or mode.</returns>
    public (List<string> Added, bool IsNew) Apply(LiteSubscriptionChange change, bool takesAll, RemotingConnection connection)
    {
        lock (_gate)
        {
            var known = Find(change.ClientId);
            var isOver = change.Action == LiteAction.CompleteRemove;
            if (known is not null && (isOver || known.Group != change.Group || known.Topic != change.Topic))
            {
                Remove(known);
                known = null;
            }

            if (isOver) return ([], true);
            var topics = known?.LiteTopics ?? ImmutableHashSet<string>.Empty;
            var isOld = change.Action == LiteAction.CompleteAdd && change.Version < (known?.Version ?? 0);
            var (added, removed) = isOld ? ([], []) : Difference(topics, change);
            var client = _clients[change.ClientId] = new(
                change.ClientId,
                change.Group,
                change.Topic,
                topics.Except(removed).Union(added),
                takesAll,
                connection,
                change.Action == LiteAction.CompleteAdd && !isOld ? change.Version : known?.Version ?? 0,
                Now
            );
            foreach (var name in added) Index(client, name, isWanted: true);
            foreach (var name in removed) Index(client, name, isWanted: false);
            Index(client, null, takesAll);
            return (added, known?.TakesAll != takesAll);
        }
    }

    /// <summary>Removes these lite topics from the group's other clients, and returns what each client lost.</summary>
    public List<(LiteClient Client, string LiteTopic)> TakeOver(LiteSubscriptionChange change)
    {
        var lost = new List<(LiteClient, string)>();
        lock (_gate)
        {
            foreach (var liteTopic in change.LiteTopics)
            {
                foreach (var other in Of(change.Topic, liteTopic, change.Group).Where(other => other.ClientId != change.ClientId))
                {
                    _clients[other.ClientId] = other with { LiteTopics = other.LiteTopics.Remove(liteTopic) };
                    Index(other, liteTopic, isWanted: false);
                    lost.Add((other, liteTopic));
                }
            }
        }

        return lost;
    }

    /// <summary>Records that the client is alive, because it has asked for messages.</summary>
    public void Seen(string clientId)
    {
        lock (_gate)
        {
            if (Find(clientId) is { } client) _clients[clientId] = client with { SeenAt = Now };
        }
    }

    /// <summary>Removes clients that disappeared without unsubscribing.</summary>
    public void RemoveOlderThan(TimeSpan age)
    {
        lock (_gate)
        {
            foreach (var client in All.Where(client => Now - client.SeenAt > age.TotalMilliseconds).ToList()) Remove(client);
        }
    }

    private static (List<string> Added, List<string> Removed) Difference(ImmutableHashSet<string> known, LiteSubscriptionChange change)
    {
        var named = change.LiteTopics.ToHashSet(StringComparer.Ordinal);
        if (change.Action == LiteAction.PartialRemove) return ([], [.. named.Where(known.Contains)]);
        List<string> added = [.. named.Where(name => !known.Contains(name))];
        return (added, change.Action == LiteAction.PartialAdd ? [] : [.. known.Where(name => !named.Contains(name))]);
    }

    private void Remove(LiteClient client)
    {
        _clients.TryRemove(client.ClientId, out _);
        foreach (var name in client.LiteTopics) Index(client, name, isWanted: false);
        Index(client, null, isWanted: false);
    }

    private void Index(LiteClient client, string? liteTopic, bool isWanted)
    {
        var key = (client.Topic, liteTopic);
        if (!_readers.TryGetValue(key, out var ids))
        {
            if (!isWanted) return;
            _readers[key] = ids = new(StringComparer.Ordinal);
        }

        var isChanged = isWanted ? ids.Add(client.ClientId) : ids.Remove(client.ClientId);
        if (isChanged && liteTopic is not null) _count += isWanted ? 1 : -1;
        if (ids.Count == 0) _readers.Remove(key);
    }
}

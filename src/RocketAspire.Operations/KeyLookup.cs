using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Protocol.Headers;

namespace RocketAspire.Operations;

/// <summary>
/// Searches the brokers' index for a key or a producer's id. It adds the messages that wait in internal topics, and leaves out those of
/// deleted topics. Results begin with the newest message.
/// </summary>
/// <remarks>It skips the brokers that <see cref="OperationContext.Reader"/> skips.</remarks>
/// <param name="text">The key or id.</param>
internal sealed class KeyLookup(OperationContext call, string text, bool isId)
{
    /// <summary>Limits a search by key, except for messages that wait: these may be older than any usual range.</summary>
    public (DateTimeOffset? From, DateTimeOffset? To) Stored { get; init; }

    /// <summary>The most messages of a key that it asks one broker for.</summary>
    public int Most { get; init; } = MessageAdmin.MostByKey;

    private AdminCalls Calls => call.Reader.Calls;

    public async Task<Limited<MessageRecord>> FindAsync(string topic)
    {
        var holders = await Calls.HoldersAsync(topic, call.Token).ConfigureAwait(false);
        return await FromEachAsync(holders, async address =>
        {
            var waiting = await WaitingAtAsync(address, topic).ConfigureAwait(false);
            var stored = await StoredAtAsync(address, topic).ConfigureAwait(false);
            return new([waiting, stored]);
        }).ConfigureAwait(false);
    }

    /// <summary>Returns only the messages that a topic has.</summary>
    public async Task<Limited<MessageRecord>> FindStoredAsync(string topic)
    {
        var holders = await Calls.HoldersAsync(topic, call.Token).ConfigureAwait(false);
        return await FromEachAsync(holders, address => StoredAtAsync(address, topic)).ConfigureAwait(false);
    }

    public async Task<Limited<MessageRecord>> FindWaitingAsync()
    {
        var view = await call.ViewAsync().ConfigureAwait(false);
        return await FromEachAsync(view, address => WaitingAtAsync(address, topic: null)).ConfigureAwait(false);
    }

    private async Task<Limited<MessageRecord>> FromEachAsync(BrokerView brokers, Func<string, Task<Limited<MessageRecord>>> search)
    {
        var parts = await Calls.FromEachAsync(brokers, node => search(node.Address)).ConfigureAwait(false);
        return new Limited<MessageRecord>(parts).Map(static all => all.OrderByDescending(static one => one.StoreTimestamp));
    }

    private async Task<Limited<MessageRecord>> StoredAtAsync(string address, string topic)
    {
        var (found, isCut) = await call.Reader.Messages.QueryAsync(address, QueryOf(topic, Stored), call.Token).ConfigureAwait(false);
        var places = new MessagePlaces(call, address);
        List<MessageRecord> kept = [];
        foreach (var queue in found.GroupBy(static one => one.QueueId))
        {
            // A queue that has one of the records also has the later ones.
            var isKept = false;
            foreach (var record in queue.OrderBy(static one => one.PhysicalOffset))
            {
                isKept = isKept || !await places.IsDeletedAsync(record).ConfigureAwait(false);
                if (isKept) kept.Add(record);
            }
        }

        return new([.. kept.OrderBy(static one => one.PhysicalOffset)], isCut);
    }

    private async Task<Limited<MessageRecord>> WaitingAtAsync(string address, string? topic)
    {
        var parts = await Task.WhenAll(MessagePlaces.WaitingTopics.Select(inner => TryQueryAsync(address, inner))).ConfigureAwait(false);
        var (found, isCut) = new Limited<MessageRecord>(parts);
        // Brokers copy a message for each check of its transaction and each turn of the timer. The newest copy is valid.
        var newest = found.OrderByDescending(static one => one.PhysicalOffset)
            .Select(static one => new StoredMessage(one))
            .Where(one => topic is null || one.WaitsFor == topic)
            .DistinctBy(static one => (one.Id, one.WaitsFor));
        var places = new MessagePlaces(call, address);
        List<MessageRecord> waiting = [];
        foreach (var message in newest)
        {
            var place = await places.OfAsync(message).ConfigureAwait(false);
            if (place.IsWaiting) waiting.Add(message.Record);
        }

        return new(waiting, isCut);
    }

    private async Task<Limited<MessageRecord>> TryQueryAsync(string address, string inner)
    {
        var query = call.Reader.Messages.QueryAsync(address, QueryOf(inner, stored: default), call.Token);
        // The account may not read internal topics.
        return await query.UnlessRefusedAsync().ConfigureAwait(false) ?? new([], reachedLimit: false);
    }

    private QueryMessageRequestHeader QueryOf(string topic, (DateTimeOffset? From, DateTimeOffset? To) stored) =>
        isId ? MessageAdmin.QueryOfId(topic, text) : MessageAdmin.QueryOfKey(topic, text, stored.From, stored.To, Most);
}

using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Filtering;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker;

/// <summary>Shows a test what the broker and its consumer groups still have to do, and makes the broker do what is due.</summary>
internal sealed class PendingWork(
    BrokerContext context, ReplicatedTables tables, ConnectedClients clients, StoreServices services, PopService pop, LiteService lite)
{
    private const int ReadCount = 1000;
    private const int ReadBytes = 1024 * 1024;

    private readonly FilterFactory _filters = new FilterFactory(clients.Consumers, context.LiveOptions);

    public IEnumerable<InvisibleMessages> Invisible => pop.Progress.Invisible().Concat(lite.Invisible());

    public IEnumerable<KeyValuePair<string, long>> OpenTransactions =>
        services.Transactions.Table.Open.ByTopic().Where(static open => open.Value > 0);

    /// <summary>Whether a transaction may be open. Those of an earlier run or term are unknown until the first round of checks.</summary>
    public bool MayHaveOpenTransactions => OpenTransactions.Any()
        || (context.Store.QueueBounds(TopicNames.TransHalf, 0).Max > 0
            && !services.Transactions.Table.IsLoaded(context.Store.Terms.Last));

    /// <summary>How long a transaction is left to its producer before the broker asks about it.</summary>
    public TimeSpan TransactionTimeout => context.LiveOptions.Current.TransactionTimeOut;

    public long DelayMs(int level) => context.LiveOptions.Current.Store.DelayLevelsMs[level - 1];

    /// <summary>Delivers the delayed, timed and popped messages that are due. It never completes when the broker stops first.</summary>
    public async Task DeliverDueAsync()
    {
        context.Store.CatchUp();
        await Task.WhenAll(services.Schedule.StepAsync(), services.Timers.StepAsync(), pop.ReviveAsync()).ConfigureAwait(false);
        lite.OfferVisible();
        context.Store.CatchUp();
    }

    /// <summary>Asks producers about open transactions; false: none was due. It never completes when the broker stops first.</summary>
    public Task<bool> CheckTransactionsAsync()
    {
        context.Store.CatchUp();
        return services.Transactions.StepAsync();
    }

    /// <summary>Ends the queue locks of a client that has crashed, as a minute without a renewal would.</summary>
    public void ExpireLocks(string clientId) => clients.Locks.Expire(clientId);

    /// <summary>The topics that can hold the retries of a group that pops.</summary>
    public IReadOnlyList<string> PopRetryTopics(string group, string topic) => pop.RetryTopics.ToRead(topic, group);

    /// <summary>The first message of a queue that the broker hasn't handed to a group that pops; null when the group doesn't pop.</summary>
    public long? NextPop(string group, string topic, int queueId) =>
        pop.Progress.Find(topic, group, queueId, tables.ConsumerOffsets.Query(group, topic, queueId))?.Next;

    /// <summary>The messages of lite topics that wait for the group; null when it doesn't read the topic's lite topics.</summary>
    public long? ReadyInLiteTopics(string group, string topic) =>
        new LiteGroups(lite, tables, clients.Consumers).Backlog(group, topic)?.Values.Sum(static queue => queue.Left - queue.InFlight);

    /// <summary>
    /// Counts the messages from an offset on that pass the group's filter. A waiting consumer isn't woken for the others, so its offset
    /// stays before them.
    /// </summary>
    public long CountFor(string group, string topic, int queueId, long from)
    {
        var (min, max) = context.Store.QueueBounds(topic, queueId);
        from = Math.Max(from, min);
        if (from >= max) return 0;
        var subscription = clients.Consumers.Describe(group)?.Subscriptions.FirstOrDefault(found => found.Topic == topic);
        if (subscription is null || PopTopics.IsRetry(topic) || _filters.For(group, subscription) is not { } filter) return max - from;
        var count = 0L;
        while (from < max)
        {
            var read = context.Store.ReadQueue(topic, queueId, from, ReadCount, ReadBytes, filter);
            // A message that can't be read counts as left.
            if (read.NextBeginOffset <= from) return count + max - from;
            (count, from) = (count + read.Count, read.NextBeginOffset);
        }

        return count;
    }
}

using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Survival;

/// <summary>What one topic has of an order.</summary>
/// <param name="Ids">The number of different message ids. The same id twice is a repetition that an inbox removes.</param>
/// <param name="Usual">That number for the orders that went well; 0 when not each of them passes the topic.</param>
/// <param name="IsReadable">Whether the id of any order appears in the topic.</param>
internal sealed record TopicSighting(string Topic, int Ids, int Usual, bool IsReadable)
{
    public bool HasTooFew => Ids < Usual;

    public bool HasTooMany => Ids > Math.Max(1, Usual);
}

/// <summary>The messages of one order, beside those of orders that went well.</summary>
/// <param name="Topics">In the order in which an order passes them.</param>
/// <param name="GaveUp">The groups that have the order as a dead letter.</param>
/// <param name="Behind">The groups that haven't finished all their messages.</param>
internal sealed record OrderTrail(List<TopicSighting> Topics, List<string> GaveUp, List<string> Behind)
{
    private const int MostExamples = 5;

    public static async Task<OrderTrail> ReadAsync(SurvivalStage stage, TrackedOrder order, CancellationToken token)
    {
        var examples = stage.Ledger.Orders.Where(static one => one is { Moment: OrderMoment.Healthy, Effects: 1 })
            .TakeLast(MostExamples).ToList();
        List<(TopicSighting Sighting, long StoredMs)> topics = [];
        foreach (var topic in stage.Traffic.Topics)
        {
            var found = await FindAsync(stage, topic, [order, .. examples], token).ConfigureAwait(false);
            var usual = examples.Count == 0 ? 0 : examples.Min(one => IdsOf(one, found));
            var storedMs = found.Count == 0 ? stage.Traffic.StartOf(topic).ToUnixTimeMilliseconds() : found.Min(static one => one.StoredMs);
            topics.Add((new(topic, IdsOf(order, found), usual, IsReadable: found.Count > 0), storedMs));
        }

        List<string> gaveUp = [], behind = [];
        foreach (var group in stage.Traffic.Groups)
        {
            var letters = await FindAsync(stage, TopicNames.Dlq(group.Name), [order], token).ConfigureAwait(false);
            if (letters.Count > 0) gaveUp.Add(group.Name);
            if (await stage.Brokers.WhyUnfinishedAsync(group, token).ConfigureAwait(false) is not null) behind.Add(group.Name);
        }

        return new([.. topics.OrderBy(static one => one.StoredMs).Select(static one => one.Sighting)], gaveUp, behind);
    }

    private static int IdsOf(TrackedOrder order, List<FoundMessage> found) =>
        found.Where(one => one.Order == order).DistinctBy(static one => one.Id).Count();

    private static async Task<List<FoundMessage>> FindAsync(
        SurvivalStage stage, string topic, List<TrackedOrder> orders, CancellationToken token)
    {
        var messages = await stage.Traffic.ReadMessagesAsync(topic, since: null, OrdersIn, token).ConfigureAwait(false);
        return [.. messages.SelectMany(static found => found)];

        FoundMessage[] OrdersIn(StoredMessage message)
        {
            var text = OrderMark.TextOf(message);
            var named = orders.Where(one => one.Mark.IsIn(text));
            return [.. named.Select(one => new FoundMessage(one, message.Id, message.Record.StoreTimestamp))];
        }
    }

    private sealed record FoundMessage(TrackedOrder Order, string Id, long StoredMs);
}

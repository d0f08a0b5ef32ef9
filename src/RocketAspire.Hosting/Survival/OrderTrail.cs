using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Survival;

internal sealed class OrderTrail(SurvivalStage stage, TrackedOrder order)
{
    private const int MostExamples = 5;

    /// <summary>The last ones, because a redelivery may have given the earlier ones second follow-ups.</summary>
    private readonly List<TrackedOrder> _examples =
    [
        .. stage.Ledger.Orders.Where(static one => one is { Moment: OrderMoment.Healthy or OrderMoment.Early, Effects: 1 })
            .TakeLast(MostExamples),
    ];

    public async Task<Hop> FindHopAsync(RoundFacts facts, CancellationToken token)
    {
        await stage.Roles.LearnAsync(stage.Traffic, token).ConfigureAwait(false);
        List<TrailStep> steps = [];
        foreach (var topic in stage.Traffic.Topics) steps.AddRange(StepsOf(topic, await FindAsync(topic, token).ConfigureAwait(false)));

        List<string> gaveUp = [], behind = [];
        foreach (var group in stage.Traffic.Groups)
        {
            var letters = await FindAsync(TopicNames.Dlq(group.Name), token).ConfigureAwait(false);
            if (letters.Exists(letter => letter.Order == order)) gaveUp.Add(group.Name);
            if (await stage.Brokers.WhyUnfinishedAsync(group, token).ConfigureAwait(false) is not null) behind.Add(group.Name);
        }

        var sightings = steps.OrderBy(FirstStoredMs).Select(SightingOf).ToList();
        var groups = stage.Traffic.Groups.ConvertAll(group => stage.Roles.NameOf(group) with { Topics = StepsReadBy(group, steps) });
        var finder = new HopFinder(sightings, groups, name => SendersOf(steps.First(step => step.Name == name)))
        {
            GaveUp = gaveUp,
            Behind = behind,
            Acknowledged = facts.Acknowledged?.Name,
            HasFailedCalls = facts.HasFailedCalls,
        };
        return order.IsDoubled ? finder.OfDoubled() : finder.OfLost();
    }

    private static int IdsOf(TrackedOrder one, TrailStep step) =>
        step.Found.Where(found => found.Order == one).DistinctBy(static found => found.Message.Id).Count();

    private static List<string> StepsReadBy(ActiveGroup group, List<TrailStep> steps)
    {
        var read = steps.Where(step => group.Topics.Contains(step.Topic) && IsHandled(step));
        return [.. read.Select(static step => step.Name)];

        bool IsHandled(TrailStep step) => step.Found.Count == 0 || step.Found.Exists(found => group.Handles(step.Topic, found.Message));
    }

    /// <summary>A topic has a step for each tag if all orders pass it with the same several tags.</summary>
    private List<TrailStep> StepsOf(string topic, List<FoundMessage> found)
    {
        var ofTags = found.GroupBy(static one => one.Message.Received.Tag);
        var steps = ofTags.Select(same => new TrailStep($"{topic} (tag {same.Key})", topic, [.. same])).ToList();
        return steps.Count > 1 && steps.TrueForAll(step => UsualIds(step) > 0) ? steps : [new(topic, topic, found)];
    }

    private int UsualIds(TrailStep step) => _examples.Count == 0 ? 0 : _examples.Min(example => IdsOf(example, step));

    private TopicSighting SightingOf(TrailStep step) =>
        new(step.Name, IdsOf(order, step), UsualIds(step), IsReadable: step.Found.Count > 0);

    private long FirstStoredMs(TrailStep step)
    {
        var times = step.Found.Select(static found => found.Message.Record.StoreTimestamp);
        return times.DefaultIfEmpty(stage.Traffic.StartOf(step.Topic).ToUnixTimeMilliseconds()).Min();
    }

    private List<string> SendersOf(TrailStep step)
    {
        var involved = step.Found.Select(static found => found.Message)
            .SelectMany(message => new[] { stage.Origins.AuthorOf(message), stage.Origins.OfMessage(message) });
        var known = stage.Services.All.FindAll(involved.Contains);
        return (known.Count > 0 ? known : stage.Roles.SendersOf(step.Topic)).ConvertAll(static service => service.Name);
    }

    private async Task<List<FoundMessage>> FindAsync(string topic, CancellationToken token)
    {
        var messages = await stage.Traffic.ReadMessagesAsync(topic, since: null, OrdersIn, token).ConfigureAwait(false);
        return [.. messages.SelectMany(static found => found)];

        FoundMessage[] OrdersIn(StoredMessage message)
        {
            var text = OrderMark.TextOf(message);
            return [.. _examples.Append(order).Where(one => one.Mark.IsIn(text)).Select(one => new FoundMessage(one, message))];
        }
    }

    private sealed record FoundMessage(TrackedOrder Order, StoredMessage Message);

    private sealed record TrailStep(string Name, string Topic, List<FoundMessage> Found);
}

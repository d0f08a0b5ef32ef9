using RocketAspire.Clusters.Waits;

namespace RocketAspire.Hosting.Survival;

/// <summary>What one topic, or one tag of it, has of an order.</summary>
/// <param name="Ids">The number of different message ids. The same id twice is a repetition that an inbox removes.</param>
/// <param name="Usual">That number for the orders that went well; 0 when not each of them passes the topic.</param>
/// <param name="IsReadable">Whether the id of any order appears in the topic.</param>
internal sealed record TopicSighting(string Topic, int Ids, int Usual, bool IsReadable)
{
    public bool HasTooFew => Ids < Usual;

    public bool HasTooMany => Ids > Math.Max(1, Usual);
}

internal sealed record HopGroup(string Name, IReadOnlyCollection<string> Topics, List<string> Services)
{
    public override string ToString() => Services.Count == 0 ? $"group {Name}" : $"group {Name} of {string.Join(" or ", Services)}";
}

internal enum HopKind
{
    /// <summary>No message shows the order's id.</summary>
    Unknown,

    /// <summary>A service's send, which no handler has caused.</summary>
    Send,

    /// <summary>From a handler's message to its follow-up.</summary>
    FollowUp,

    /// <summary>From a handler's message to the counted effect.</summary>
    Effect,
    Unfinished,
    DeadLetter,
}

/// <summary>The step at which an order has vanished or doubled.</summary>
/// <param name="Groups">The groups of that step, if it has any. Several are alternatives.</param>
/// <param name="Text">The rest of a sentence that begins with the order.</param>
internal sealed record Hop(HopKind Kind, List<HopGroup> Groups, string Text);

/// <summary>Finds the hop in an order's trail. It decides without I/O.</summary>
/// <param name="topics">In the order in which an order passes them.</param>
/// <param name="sendersOf">The services that send to a topic.</param>
internal sealed class HopFinder(List<TopicSighting> topics, List<HopGroup> groups, Func<string, List<string>> sendersOf)
{
    /// <summary>The groups that have the order as a dead letter.</summary>
    public IReadOnlyCollection<string> GaveUp { get; init; } = [];

    /// <summary>The groups that haven't finished their messages.</summary>
    public IReadOnlyCollection<string> Behind { get; init; } = [];

    /// <summary>The group whose service has died right after an acknowledgement.</summary>
    public string? Acknowledged { get; init; }

    /// <summary>Whether the other groups may have called that service in vain.</summary>
    public bool HasFailedCalls { get; init; }

    private List<TopicSighting> Passed => topics.FindAll(static topic => topic.Ids > 0);

    public Hop OfLost()
    {
        if (!topics.Exists(static topic => topic.IsReadable)) return new(HopKind.Unknown, [], "");
        var lacking = topics.Find(static topic => topic.HasTooFew);
        var suspects = lacking is null ? LastGroups() : GroupsBefore(lacking);
        if (groups.FindAll(group => GaveUp.Contains(group.Name)) is [_, ..] gaveUp)
            return new(HopKind.DeadLetter, gaveUp, $"is a dead letter of {Either(gaveUp)}.");
        if (suspects.FindAll(group => Behind.Contains(group.Name)) is [_, ..] behind)
            return new(HopKind.Unfinished, behind, $"is in topic {InputOf(behind)}, which {Either(behind)} hasn't finished.");

        var caveat = Unreadable(before: lacking);
        if (lacking is null && suspects.Count == 0) return new(HopKind.Unknown, [], "");
        if (lacking is null)
        {
            var text = $"vanished in {Either(suspects)}, which acknowledged its message in topic {InputOf(suspects)} without the effect.";
            return new(HopKind.Effect, suspects, text + caveat);
        }

        if (suspects.Count == 0)
            return new(HopKind.Send, [], $"vanished in the send of {SenderOf(lacking)}: topic {lacking.Topic} lacks its message.{caveat}");
        return new(
            HopKind.FollowUp, suspects,
            $"vanished in {Either(suspects)}, which acknowledged its message in topic {InputOf(suspects)}, "
                + $"but sent no follow-up to topic {lacking.Topic}.{caveat}");
    }

    /// <summary>A copy that a later handler has removed isn't the cause, so only the last run of topics with copies counts.</summary>
    public Hop OfDoubled()
    {
        var backwards = Passed.AsEnumerable().Reverse().SkipWhile(IsSideBranch);
        var lastRun = backwards.TakeWhile(static topic => topic.HasTooMany);
        var first = lastRun.LastOrDefault();
        var caveat = Unreadable(before: first);
        if (first is null)
        {
            var last = LastGroups();
            if (last.Count == 0) return new(HopKind.Unknown, [], "");
            var text = $"doubled in {Either(last)}, which applied one message of topic {InputOf(last)} twice.";
            return new(HopKind.Effect, last, text + caveat);
        }

        var readers = groups.FindAll(group => group.Topics.Contains(first.Topic));
        var copies = $"topic {first.Topic} has it under {first.Ids} message ids";
        if (readers.Count > 0) copies += $", for {Either(readers)}";
        var suspects = GroupsBefore(first);
        if (suspects.Count == 0) return new(HopKind.Send, [], $"doubled in the send of {SenderOf(first)}: {copies}.{caveat}");
        return new(HopKind.FollowUp, suspects, $"doubled in {Either(suspects)}, behind topic {InputOf(suspects)}: {copies}.{caveat}");

        // No group reads such a topic, so it says nothing about the effect unless it has copies.
        bool IsSideBranch(TopicSighting topic) => !topic.HasTooMany && !groups.Exists(group => group.Topics.Contains(topic.Topic));
    }

    private static string Either(List<HopGroup> alternatives) => string.Join(" or ", alternatives);

    private string SenderOf(TopicSighting topic) => ServiceRoles.Describe(sendersOf(topic.Topic));

    private string InputOf(List<HopGroup> readers) =>
        string.Join(" or ", readers.Select(group => Passed.FindLast(topic => group.Topics.Contains(topic.Topic))!.Topic).Distinct());

    /// <summary>The groups of the topic's senders that have got the order last.</summary>
    private List<HopGroup> GroupsBefore(TopicSighting output)
    {
        var ofSenders = groups.FindAll(group => group.Services.Intersect(sendersOf(output.Topic)).Any());
        // A topic that carries several steps of an order is its own input.
        var inputs = topics.Take(topics.IndexOf(output) + (output.Usual > 1 ? 1 : 0)).Where(static topic => topic.Ids > 0);
        var readers = inputs.Select(input => ofSenders.FindAll(group => group.Topics.Contains(input.Topic)));
        return readers.LastOrDefault(static found => found.Count > 0) ?? [];
    }

    /// <summary>The groups that have got the order and passed it on to no other group, and the one that the crash has hit.</summary>
    private List<HopGroup> LastGroups()
    {
        var reached = groups.FindAll(group => Passed.Exists(topic => group.Topics.Contains(topic.Topic)));
        var hit = reached.FindAll(group => group.Name == Acknowledged);
        if (hit.Count > 0 && !HasFailedCalls) return hit;
        var consumed = Passed.Where(topic => groups.Exists(group => group.Topics.Contains(topic.Topic)));
        var last = reached.Except(consumed.SelectMany(GroupsBefore)).Union(hit).ToList();
        return last.Count > 0 ? last : reached;
    }

    /// <returns>Empty, or a blank and a sentence.</returns>
    private string Unreadable(TopicSighting? before)
    {
        var earlier = topics.TakeWhile(topic => topic != before);
        var unreadable = earlier.Where(static topic => !topic.IsReadable).Select(static topic => topic.Topic).ToList();
        if (unreadable.Count == 0) return "";
        return $" The call can't recognize orders in topic {Names.List(unreadable)}, so the hop may be there; compare the counts below.";
    }
}

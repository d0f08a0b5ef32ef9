namespace RocketAspire.Hosting.Survival;

/// <summary>Says what usually mends a hop. It names only causes that the order's faults can have exposed.</summary>
internal static class Remedies
{
    private const string SafeSend =
        "Accept an order only after an awaited send has returned, or save its message in an outbox with the order.";

    private const string CoarseKey = "it skipped the order as a duplicate, so give each order a key of its own";

    private const string Unrecognized = "To have the hop named, put the order's id into the keys or the text of each message.";

    public static string OfLost(Hop hop, TrackedOrder order, RoundFacts facts) => hop.Kind switch
    {
        HopKind.Send => OfLostSend(order),
        HopKind.Unfinished => "Its handler keeps failing, or its consumer has ended at the fault. If it is only slow, raise EffectTimeout.",
        HopKind.Unknown => "The loss is before the first topic that has too few messages, or else in the last handler. " + Unrecognized,
        _ => OfLostInHandler(hop, order, facts),
    };

    public static string OfDoubled(Hop hop, RoundFacts facts)
    {
        const string SameId =
            "Store the message's id with its row, as the outbox does, or let the readers skip duplicates by the order's id.";
        const string Once =
            "Record each handled message in the transaction of its effect, as the inbox does, or use a unique key on the order.";
        return hop.Kind switch
        {
            HopKind.Send => "A relay or a repeated request sent it again under a new id. " + SameId,
            HopKind.FollowUp when facts.Round != FailoverRounds.Redelivery =>
                $"Either the handler ran twice, or a relay sent its follow-up again under a new id. {Once} {SameId}",
            HopKind.FollowUp => $"The handler ran twice, and sent a second follow-up. {Once} Send the follow-up through the outbox.",
            HopKind.Effect => "A message can arrive twice, also in a new process. " + Once,
            _ => $"A message can arrive twice, also under a new id. {Once} {Unrecognized}",
        };
    }

    private static string OfLostSend(TrackedOrder order) => order.Moment switch
    {
        OrderMoment.Healthy =>
            "It met no fault. Look for a sender in the background that has ended, or for a check that takes it for a repetition.",
        OrderMoment.WithoutSlaves => "No broker acknowledged it: the send was one-way, or its failure was ignored. " + SafeSend,
        _ => "The send failed unnoticed, waited in memory, or was left out when the request was repeated after its commit. " + SafeSend,
    };

    private static string OfLostInHandler(Hop hop, TrackedOrder order, RoundFacts facts)
    {
        var crashed = facts.Crashed.Select(static service => service.Name).ToList();
        var hasDied = hop.Groups.Exists(group => group.Services.Intersect(crashed).Any());
        var hasSurvived = hop.Groups.Exists(group => group.Services.Except(crashed).Any());
        var metFault = order.Moment != OrderMoment.Healthy;
        var metFailingSend = metFault && (hasDied || facts.Round != FailoverRounds.Crash);
        List<string> causes = [];
        if (metFault && hasDied) causes.Add("it returned Success before its work was saved, so finish the work first");
        if (metFault && hasSurvived && facts.Round == FailoverRounds.Crash)
            causes.Add($"it hid a failed call to {string.Join(" or ", crashed)}, so let that exception pass");
        if (metFailingSend && hop.Kind == HopKind.FollowUp)
            causes.Add("it hid a failed send, or committed first and then skipped the retry, so send through the outbox");
        return $"Check the handler: {string.Join("; or ", causes.Append(CoarseKey))}.";
    }
}

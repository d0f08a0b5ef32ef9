namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Gives each group a backlog of new orders. It begins with the last group that an order passes, because a held group starves those
/// behind it. It remembers what it has learned about that order, because a wrong guess costs a timeout.
/// </summary>
internal sealed class BacklogBuilder(SurvivalStage stage)
{
    private readonly List<ActiveGroup> _order = [];
    private readonly HashSet<ActiveGroup> _unfed = [];

    /// <summary>Whether orders had their effect while each group was held. The count then can't see a lost message.</summary>
    public bool HasEarlyEffects { get; private set; }

    /// <summary>Leaves the groups held.</summary>
    /// <returns>The ends of each group's queues at its hold.</returns>
    public async Task<Dictionary<ActiveGroup, TopicEnds>> BuildAsync(OrderMoment moment, CancellationToken token)
    {
        await AddNewGroupsAsync(token).ConfigureAwait(false);
        Dictionary<ActiveGroup, TopicEnds> marks = [];
        HashSet<ActiveGroup> wereFirst = [];
        List<TrackedOrder> lastOrders = [];
        while (marks.Count < _order.Count)
        {
            var group = _order[marks.Count];
            if (marks.Count == 0) wereFirst.Add(group);
            await stage.Hold.HoldAsync([group], token).ConfigureAwait(false);
            var mark = await stage.Traffic.ReadEndsAsync(group.Topics, token).ConfigureAwait(false);
            lastOrders = await stage.Ledger.PlaceBatchAsync(moment, token).ConfigureAwait(false);
            if (await GetsMessagesAsync(group, mark, token).ConfigureAwait(false))
            {
                marks[group] = mark;
                continue;
            }

            if (lastOrders.Count == 0) throw new InvalidOperationException("no order was accepted while deliveries were held back");
            // Either a held group feeds this one, or its messages don't come from orders. Only a try as the first one tells.
            _order.Remove(group);
            if (wereFirst.Contains(group)) SetAside(group);
            else _order.Insert(0, group);
            marks.Clear();
            await stage.Hold.ReleaseAsync(token).ConfigureAwait(false);
        }

        if (marks.Count == 0 && wereFirst.Count > 0) throw new InvalidOperationException("new orders sent no group a message");
        await stage.Ledger.CountAsync(lastOrders, token).ConfigureAwait(false);
        HasEarlyEffects = lastOrders.Count > 0 && lastOrders.TrueForAll(static order => order.HadEffect);
        return marks;
    }

    private async Task AddNewGroupsAsync(CancellationToken token)
    {
        foreach (var group in stage.Traffic.Groups.Except(_order).Except(_unfed).ToList())
        {
            var wantsOtherTags = group.Tags.Count > 0 && await stage.Traffic.CountForAsync(group, null, token).ConfigureAwait(false) == 0;
            if (wantsOtherTags) SetAside(group);
            else _order.Insert(0, group);
        }
    }

    private void SetAside(ActiveGroup group)
    {
        _unfed.Add(group);
        stage.Scope.Note($"Group {group.Name} met no backlog, because new orders sent it no message.");
    }

    private async Task<bool> GetsMessagesAsync(ActiveGroup group, TopicEnds mark, CancellationToken token)
    {
        var reason = await stage.Scope.TryUntilAsync(stage.Scope.TimeToTopic, WhyEmptyAsync, token).ConfigureAwait(false);
        return reason is null;

        async Task<string?> WhyEmptyAsync() =>
            await stage.Traffic.CountForAsync(group, mark, token).ConfigureAwait(false) > 0 ? null : "no message";
    }
}

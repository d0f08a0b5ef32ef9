using RocketAspire.Client.Common;

namespace RocketAspire.Client.Admin;

/// <summary>
/// A change on the master of each broker group. A master that is down isn't needed when its slaves show that it has the result already,
/// so a service that declares its topics at each start also starts during a failover.
/// </summary>
/// <remarks>
/// The change never goes to a slave, so a failed call can't make its own repetition succeed. A slave can lack the master's last changes.
/// Routes reveal that for topics, their queue counts and groups that have consumed, but not for other settings. Its offsets can be old too,
/// so cloning an existing group needs the master. Changes of accounts always need the master, because they also go to slaves.
/// </remarks>
/// <param name="failure">The start of the exception's message.</param>
/// <param name="make">Makes the change at a master's address.</param>
/// <param name="hasResult">Whether a slave has what the change would leave.</param>
internal sealed class MasterChange(AdminCalls calls, string failure, Func<string, Task> make, Func<BrokerEndpoint, Task<bool>> hasResult)
{
    /// <summary>Makes the change on each master that is registered, and then fails if a group needs it and has none.</summary>
    /// <param name="brokerNames">The groups to change; null: all of the view.</param>
    /// <exception cref="RocketMQBrokerNotFoundException">No master is registered, or a named group has none. Nothing changed.</exception>
    /// <exception cref="RocketMQPartialChangeException">A master refused the change, didn't answer or isn't registered.</exception>
    public async Task RunAsync(BrokerView view, IReadOnlyCollection<string>? brokerNames = null)
    {
        view = await WithNeededGapsAsync(brokerNames is null ? view : view.Only(brokerNames)).ConfigureAwait(false);
        if (brokerNames is not null) view.DemandMasters();
        if (brokerNames?.Except(view.Groups).FirstOrDefault() is { } unknown) throw new RocketMQBrokerNotFoundException(unknown);
        List<string> masters = [.. view.Masters.Select(static node => node.Address)];
        if (ReachesNothing(view)) throw new RocketMQBrokerNotFoundException(null);
        try
        {
            await AdminCalls.OnEachAsync(failure, masters, make, view.Gaps).ConfigureAwait(false);
        }
        catch (RocketMQPartialChangeException e) when (e.Failed.All(static one => Failures.IsTransport(one.Reason)))
        {
            // Name servers list the master of a lost host for two more minutes.
            var silent = view.Masters.IntersectBy(e.Failed.Select(static one => one.Address), static node => node.Address);
            var skipped = await Task.WhenAll(silent.Select(node => TrySkipAsync(view, node.BrokerName))).ConfigureAwait(false);
            if (skipped.Contains(false)) throw;
        }
    }

    /// <summary>Whether a group needs the change, and no master could get it.</summary>
    private bool ReachesNothing(BrokerView view)
    {
        if (view.Masters.Count > 0) return false;
        if (view.Gaps.Count > 0) return true;
        var hasOnlySlaves = view.Nodes.Count > 0;
        return hasOnlySlaves && !calls.Scope.TrustsSlaves;
    }

    private async Task<BrokerView> WithNeededGapsAsync(BrokerView view)
    {
        var needed = new List<ClusterGap>();
        foreach (var gap in view.Gaps)
        {
            var hasTwoMasters = view.Only([gap.Group]).Masters is not [];
            var isSkipped = !hasTwoMasters && await TrySkipAsync(view, gap.Group).ConfigureAwait(false);
            if (!isSkipped) needed.Add(gap);
        }

        return view with { Gaps = needed };
    }

    /// <summary>Any node of a group may be its next master, so all that answer must agree.</summary>
    private async Task<bool> TrySkipAsync(BrokerView view, string group)
    {
        if (!calls.Scope.TrustsSlaves) return false;
        var slaves = view.Only([group]).Nodes.Where(static node => !node.IsMaster);
        var answers = await Task.WhenAll(slaves.Select(AskAsync)).ConfigureAwait(false);
        if (answers.Contains(false) || !answers.Contains(true)) return false;
        calls.Connection.AdminWarnings.Add(
            $"a change skipped the master of {group}, which is down; its slave has the result already. A slave can lag by a minute, "
            + "so check the result when the master is back");
        return true;
    }

    /// <returns>Null when the slave refuses or doesn't answer.</returns>
    private async Task<bool?> AskAsync(BrokerEndpoint slave)
    {
        try
        {
            return await hasResult(slave).ConfigureAwait(false);
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e))
        {
            return null;
        }
    }
}

using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// Tells when all clients know the present routes. Apache's clients refresh them only on a timer, so a client that has polled during a
/// group's restart avoids that group until its next poll.
/// </summary>
/// <remarks>
/// A name server that has just started gives out routes without some groups, so its restart counts as a change too. By default the wait
/// takes 35 s, or 55 s with a proxy.
/// </remarks>
/// <param name="period">The longest time between two polls of a client.</param>
internal sealed class RoutePolls(TimeSpan period, TimeProvider time)
{
    /// <summary>Apache's clients poll every 30 s.</summary>
    private static readonly TimeSpan OfClients = TimeSpan.FromSeconds(30);

    /// <summary>Apache's proxy serves its clients a route that it polls every 20 s.</summary>
    private static readonly TimeSpan OfProxies = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan LongestMargin = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, (string? Master, long Since)> _groups = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _closings = new(StringComparer.Ordinal);

    public TimeSpan Period => period;

    /// <summary>The period, and the time that a poll itself may take.</summary>
    public TimeSpan Wait => period + (period < LongestMargin ? period : LongestMargin);

    public static TimeSpan UsualPeriod(ClusterRecord record) => record.Proxies.Count > 0 ? OfClients + OfProxies : OfClients;

    /// <summary>A group's first sight counts as a change, because an earlier command may have restarted it a moment ago.</summary>
    /// <param name="master">The address that the name servers list for it.</param>
    public void See(string group, string? master)
    {
        if (!_groups.TryGetValue(group, out var known) || known.Master != master) _groups[group] = (master, time.GetTimestamp());
    }

    /// <summary>Counts the time from the group's next sight.</summary>
    /// <param name="group">Null for all groups: a name server that starts gives out routes without the brokers that register later.</param>
    public void Forget(string? group)
    {
        if (group is null) _groups.Clear();
        else _groups.Remove(group);
    }

    public void NoteClosing(string group) => _closings[group] = time.GetTimestamp();

    /// <summary>How long it takes until each client knows the other groups, and avoids this group's closed topics.</summary>
    public TimeSpan RemainingFor(string group)
    {
        var changes = _groups.Where(one => one.Key != group).Select(static one => one.Value.Since)
            .Concat(_closings.Where(one => one.Key == group).Select(static one => one.Value));
        return changes.Select(since => Wait - time.GetElapsedTime(since)).Append(TimeSpan.Zero).Max();
    }
}

using RocketAspire.Client;
using RocketAspire.Console.Access;
using RocketAspire.Console.Audit;

namespace RocketAspire.Console.Cluster;

public sealed class ReadOnlyException() : RocketMQException("this console refuses changes because it was started with --read-only true")
{
    public override string Advice => "start the console without --read-only to make changes";
}

/// <summary>The console refuses the change because of the user's role, or because the session has ended.</summary>
public sealed class NotAllowedException(string? user)
    : RocketMQException(user is null ? "you are not signed in" : $"the user {user} may not make changes")
{
    public override string Advice => "the file of --auth must give the user the role admin; a change of the file applies immediately";
}

/// <summary>Refuses a change when changes aren't allowed, and records each in the audit log.</summary>
public sealed class ClusterActions(
    ConsoleOptions options,
    CurrentUser user,
    ClusterGateway gateway,
    ClusterPoller poller,
    AuditLog audit,
    ILogger<ClusterActions> logger
)
{
    public bool MayChange => !options.ReadOnly && user.MayChange;

    public string ClusterName => gateway.Cluster ?? string.Join(';', gateway.NameServers);

    internal ClusterGateway Gateway => gateway;

    internal bool MixesClusters => poller.Current.MixesClusters;

    /// <summary>Whether an entry is about this cluster. A name may have meant another one, and addresses get added.</summary>
    internal bool IsOfCluster(AuditEntry entry)
    {
        var hasName = entry.Cluster == ClusterName;
        if (entry.NameServers is not { } addresses) return hasName;
        return addresses.Intersect(gateway.NameServers).Any() && (hasName || gateway.Target.Cluster is null);
    }

    /// <summary>Stops expecting a broker group. This changes no cluster, so a read-only console allows it.</summary>
    internal void ForgetGroup(string name)
    {
        if (!user.MayChange) throw new NotAllowedException(user.Name);
        gateway.Forget(name);
        Record(new("Broker group forgotten", name));
        poller.PollNow();
    }

    internal Task ChangeAtOnceAsync(Change change, Action make) => ChangeAsync(change, () =>
    {
        make();
        return Task.FromResult<string?>(null);
    });

    /// <exception cref="RocketMQException">The console or the user's role allows no changes.</exception>
    public void DemandPermission()
    {
        if (options.ReadOnly) throw new ReadOnlyException();
        if (!user.MayChange) throw new NotAllowedException(user.Name);
    }

    /// <summary>Records a change that consisted of many requests.</summary>
    /// <param name="problem">Why it ended early; null after success.</param>
    public void Record(Change change, string? problem = null)
    {
        audit.Add(user.Name, ClusterName, change, problem, gateway.NameServers);
        if (problem is null) Log.Changed(logger, user.Name is { } name ? $"{name}: {change}" : change.ToString());
    }

    /// <summary>Makes a change and records it, or throws when changes aren't allowed.</summary>
    /// <param name="make">Returns the new value when only the result tells it, else null.</param>
    public async Task ChangeAsync(Change change, Func<Task<string?>> make)
    {
        DemandPermission();
        try
        {
            var after = await make().ConfigureAwait(false);
            Record(change with { After = after ?? change.After });
        }
        catch (Exception e) when (ClusterReader.IsClusterFault(e))
        {
            Record(change, e.Message);
            throw;
        }
        finally
        {
            // Polls after a failure too, because a part of the change may have succeeded.
            poller.PollNow();
        }
    }
}

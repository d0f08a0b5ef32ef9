using RocketAspire.Console.Audit;
using RocketAspire.Console.Settings;
using RocketAspire.Operations;

namespace RocketAspire.Console.Cluster;

/// <summary>Adds, changes and removes the clusters of this console, for all its users. The clusters themselves don't change.</summary>
public sealed class ConnectionActions(ConsoleOptions start, SettingsStore settings, ClusterList clusters, ClusterActions actions)
{
    private const string Meanwhile = "nothing was changed, because someone else has added, changed or removed the cluster {0} meanwhile";
    private const string Owned = "this console was started for the cluster at {0}; add another one on the page All clusters";

    private readonly ClusterEntries _entries = new(start);

    /// <summary>The settings of a cluster; null after its removal.</summary>
    public ClusterSettings? Find(string name) => Find(settings.Current, name);

    /// <summary>The cluster of <c>--namesrv</c> stays, and so does the only one.</summary>
    public bool CanRemove(string name) => Find(name) is { } entry
        && !(entry.IsOfSwitches && (start.HasNameServers || clusters.All.Count == 1));

    /// <param name="opened">The settings that the user has changed; null for a new cluster.</param>
    public Task SaveAsync(ClusterSettings entry, ClusterSettings? opened)
    {
        actions.DemandPermission();
        if (SettingsValidation.WhyInvalid(entry) is { } why) throw new ArgumentException(why);
        var lacksSecret = entry is { AccessKey: not null, SecretKey: null } && entry.AccessKey != start.Credentials?.AccessKey;
        if (lacksSecret) throw new ArgumentException(SettingsValidation.HalfAccount);

        var target = TargetOf(entry);
        var change = opened is null
            ? new Change("Cluster added", entry.Name, After: target.ToString())
            : new Change("Connection of the console changed", entry.Name, TargetOf(opened).ToString(), target.ToString());
        return actions.ChangeAsync(change, async () =>
        {
            if (_entries.LeavesOwner(entry)) throw new OperationException(Owned, string.Join(';', start.NameServers));

            var before = clusters.Find(opened?.Name);
            await new TargetTest(target, before, [.. clusters.All.Where(one => one != before)]).RunAsync().ConfigureAwait(false);
            settings.Change(now => Find(now, entry.Name) == opened
                ? _entries.With(now, entry)
                : throw new OperationException(Meanwhile, entry.Name));
            return null;
        });
    }

    public Task RemoveAsync(ClusterSettings entry) => actions.ChangeAtOnceAsync(
        new("Cluster removed", entry.Name, TargetOf(entry).ToString()), () => settings.Change(now => _entries.Without(now, entry)));

    private ClusterSettings? Find(ConsoleSettings now, string name) => _entries.Of(now).FirstOrDefault(one => one.Name == name);

    private ClusterTarget TargetOf(ClusterSettings entry) => ClusterTarget.Of(_entries.OptionsOf(entry));
}

using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;

namespace RocketAspire.Console.Cluster;

/// <summary>The connection to one cluster. Its target never changes.</summary>
/// <remarks>
/// The console remembers broker groups, and not their nodes. It doesn't know a group that it has never seen, unless an AppHost or
/// <c>rocketmq console</c> names it.
/// </remarks>
public sealed class ClusterGateway
{
    internal const string ForgetAdvice = "start it, or if it is gone for good, choose Forget at the top of the page";

    private readonly ILoggerFactory _loggers;

    public ClusterGateway(ConsoleOptions options, ILoggerFactory loggers)
    {
        (Target, _loggers) = (ClusterTarget.Of(options), loggers);
        var planned = Target.Among(options.Nodes).Select(static node => node.Group).Where(static name => name != "").ToList();
        var given = planned.Concat(options.ExpectedGroups).Select(static name => new ExpectedGroup(name));
        // The next run of an AppHost can have another topology at the same addresses.
        var (folder, owner) = options.Context
            ?? (planned.Count > 0 ? null : options.DataFolder, string.Join(';', Target.NameServers.Order(StringComparer.Ordinal)));
        Seen = new SeenGroups(folder, owner, Warn);

        var connection = Target.Connect(loggers);
        // The pages name silent brokers themselves, from the poller's snapshot.
        var admin = new RocketMQAdmin(connection, AdminScope.Quiet with
        {
            Cluster = Target.Cluster,
            Expected = () => given.Concat(Seen.Of(Target.Cluster).Select(static name => new ExpectedGroup(name, ForgetAdvice)))
                .Concat(Shown),
        });
        Context = new(connection, admin, admin.WithGaps(static (_, _) => { }), "ROCKETASPIRE_CONSOLE", CancellationToken.None);
    }

    /// <summary>The name of the cluster in this console, for logs; null when the console needs none.</summary>
    public string? Cluster { get; init; }

    public RocketMQAdmin Admin => Context.Admin;

    public RocketMQConnection Connection => Context.Connection;

    public ClusterTarget Target { get; }

    public IReadOnlyList<string> NameServers => Connection.NameServers;

    internal OperationContext Context { get; }

    /// <summary>The broker groups that changes and pages expect because this console has seen them.</summary>
    internal SeenGroups Seen { get; }

    /// <summary>The running groups of the last poll, with the nodes that its pages show as gone.</summary>
    internal IReadOnlyList<ExpectedGroup> Shown { get; set; } = [];

    /// <summary>Held from the last check of a change until its end.</summary>
    internal SemaphoreSlim OneChange { get; } = new(1, 1);

    /// <summary>The groups whose stopped nodes the next poll takes off the pages.</summary>
    internal ConcurrentQueue<string> Forgotten { get; } = [];

    /// <summary>Returns the view of the name servers' lists, and remembers its groups.</summary>
    internal async Task<BrokerView> ViewOfAsync(IReadOnlyList<ClusterInfo> lists, CancellationToken cancellationToken)
    {
        var view = await Admin.Views.MergeAsync(lists, cancellationToken).ConfigureAwait(false);
        await Seen.UpdateAsync(Admin, view.Nodes, Warn, cancellationToken).ConfigureAwait(false);
        return view;
    }

    /// <summary>A stopped group stays expected when its cluster gains or loses a name server.</summary>
    internal void KeepGroupsOf(ClusterGateway former)
    {
        var isSameCluster = Target.Cluster == former.Target.Cluster && NameServers.Intersect(former.NameServers).Any();
        if (!isSameCluster) return;
        try
        {
            foreach (var group in former.Seen.Of(Target.Cluster).Except(Seen.Of(Target.Cluster)))
                Seen.Add(group, Target.Cluster ?? "", former.Seen.NodesOf(group));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Warn($"the broker groups can't be remembered, so a stopped one may go unnoticed: {e.Message}");
        }
    }

    /// <summary>Stops expecting a broker group. If its file can't be deleted, the console's next start expects it again.</summary>
    internal void Forget(string group)
    {
        Forgotten.Enqueue(group);
        try
        {
            Seen.Forget(group);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Warn($"broker group {group} is forgotten only until the console restarts: {e.Message}");
        }
    }

    public Task CloseAsync() => Connection.DisposeAsync().AsTask();

    private void Warn(string text) => Log.GroupsNotRemembered(_loggers.CreateLogger<ClusterGateway>(), text);
}

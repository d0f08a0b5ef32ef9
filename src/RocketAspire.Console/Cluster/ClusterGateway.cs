using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Console.Cluster;

/// <summary>The connection to the cluster. Users can switch it to another target while pages are open.</summary>
/// <remarks>
/// The console remembers broker groups, and not their nodes. It doesn't know a group that it has never seen, unless an AppHost or
/// <c>rocketmq console</c> names it.
/// </remarks>
public sealed class ClusterGateway
{
    internal const string ForgetAdvice = "start it, or if it is gone for good, choose Forget at the top of the page";

    /// <summary>How long a replaced connection stays open, so that running requests can finish.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    private readonly ConsoleOptions _options;
    private readonly ILoggerFactory _loggers;
    private readonly Lock _lock = new();
    private readonly HashSet<RocketMQConnection> _former = [];
    private (ClusterTarget Target, OperationContext Context, SeenGroups Seen) _current;

    public ClusterGateway(ConsoleOptions options, ILoggerFactory loggers)
    {
        (_options, _loggers) = (options, loggers);
        _current = Open(ClusterTarget.Of(options));
    }

    /// <summary>The name of the cluster in this console, for logs; null when the console needs none.</summary>
    public string? Cluster { get; init; }

    public RocketMQAdmin Admin => Context.Admin;

    public RocketMQConnection Connection => Context.Connection;

    public ClusterTarget Target => Current.Target;

    public IReadOnlyList<string> NameServers => Connection.NameServers;

    internal OperationContext Context => Current.Context;

    /// <summary>The broker groups that changes and pages expect because this console has seen them.</summary>
    internal SeenGroups Seen => Current.Seen;

    /// <summary>The running groups of the last poll, with the nodes that its pages show as gone.</summary>
    internal (RocketMQConnection? Connection, IReadOnlyList<ExpectedGroup> Groups) Shown { get; set; } = (null, []);

    /// <summary>Held from the last check of a change until its end.</summary>
    internal SemaphoreSlim OneChange { get; } = new(1, 1);

    /// <summary>The groups whose stopped nodes the next poll takes off the pages.</summary>
    internal ConcurrentQueue<string> Forgotten { get; } = [];

    private (ClusterTarget Target, OperationContext Context, SeenGroups Seen) Current
    {
        get
        {
            lock (_lock) return _current;
        }
    }

    /// <summary>Uses another target from now on.</summary>
    /// <exception cref="FormatException">An address is invalid. The message is one line.</exception>
    public void Switch(ClusterTarget target)
    {
        var next = Open(target with { NameServers = NameServerList.Parse(string.Join(';', target.NameServers)) });
        RocketMQConnection former;
        lock (_lock)
        {
            former = _current.Context.Connection;
            _former.Add(former);
            _current = next;
        }

        _ = Task.Delay(Grace).ContinueWith(_ => EndAsync(former), TaskScheduler.Default);
    }

    /// <summary>Tests a target before all pages use it: each name server and one broker must answer.</summary>
    /// <exception cref="RocketMQException">A name server or all brokers fail to answer.</exception>
    public async Task TestAsync(ClusterTarget target)
    {
        await using var connection = target.Connect(_loggers);
        var admin = new RocketMQAdmin(connection);
        var brokers = new HashSet<string>(StringComparer.Ordinal);
        foreach (var address in target.NameServers)
        {
            var info = await admin.GetClusterInfoAsync(address).ConfigureAwait(false);
            brokers.UnionWith(info.BrokerAddrTable.Values.SelectMany(static group => group.BrokerAddrs.Values));
        }

        // A stopped broker doesn't make the target wrong, so one answer is enough. Refusals take precedence in the error message.
        Exception? failure = null;
        foreach (var broker in brokers)
        {
            try
            {
                await admin.Brokers.GetConfigAsync(broker).ConfigureAwait(false);
                return;
            }
            catch (Exception e) when (ClusterReader.IsClusterFault(e))
            {
                failure = failure is RocketMQResponseException ? failure : e;
            }
        }

        if (failure is not null) throw new TargetTestException(failure);
    }

    /// <summary>Returns the view of the name servers' lists, and remembers its groups.</summary>
    /// <param name="asked">The client that has read the lists. A user may have switched to another cluster since then.</param>
    internal async Task<BrokerView> ViewOfAsync(RocketMQAdmin asked, IReadOnlyList<ClusterInfo> lists, CancellationToken cancellationToken)
    {
        var view = await asked.Views.MergeAsync(lists, cancellationToken).ConfigureAwait(false);
        var (_, context, seen) = Current;
        if (context.Admin == asked) await seen.UpdateAsync(asked, view.Nodes, Warn, cancellationToken).ConfigureAwait(false);
        return view;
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

    /// <summary>Closes all connections. The gateway can't be used afterwards.</summary>
    public async Task CloseAsync()
    {
        List<RocketMQConnection> all;
        lock (_lock) all = [.. _former, _current.Context.Connection];
        foreach (var connection in all) await connection.DisposeAsync().ConfigureAwait(false);
    }

    private (ClusterTarget Target, OperationContext Context, SeenGroups Seen) Open(ClusterTarget target)
    {
        var connection = target.Connect(_loggers);
        // Users can point the console at other name servers than those that it was started for.
        var isFirst = target.NameServers.Intersect(_options.NameServers).Any();
        var planned = target.Among(_options.Nodes).Select(static node => node.Group).Where(static name => name != "").ToList();
        var given = planned.Concat(isFirst ? _options.ExpectedGroups : []).Select(static name => new ExpectedGroup(name));
        // The next run of an AppHost can have another topology at the same addresses.
        var (folder, owner) = (isFirst ? _options.Context : null)
            ?? (planned.Count > 0 ? null : _options.DataFolder, string.Join(';', target.NameServers.Order(StringComparer.Ordinal)));
        var seen = new SeenGroups(folder, owner, Warn);
        // The pages name silent brokers themselves, from the poller's snapshot.
        var admin = new RocketMQAdmin(connection, AdminScope.Quiet with
        {
            Cluster = target.Cluster,
            Expected = () => given.Concat(seen.Of(target.Cluster).Select(static name => new ExpectedGroup(name, ForgetAdvice)))
                .Concat(Shown.Connection == connection ? Shown.Groups : []),
        });
        return (target, new(connection, admin, admin.WithGaps(static (_, _) => { }), "ROCKETASPIRE_CONSOLE", CancellationToken.None), seen);
    }

    private void Warn(string text) => Log.GroupsNotRemembered(_loggers.CreateLogger<ClusterGateway>(), text);

    private async Task EndAsync(RocketMQConnection former)
    {
        lock (_lock)
        {
            if (!_former.Remove(former)) return;
        }

        await former.DisposeAsync().ConfigureAwait(false);
    }
}

/// <summary>The name servers of a new target answer, but no broker does. The console keeps the previous target.</summary>
public sealed class TargetTestException(Exception reason)
    : RocketMQException(
        $"nothing was changed, because no broker answers with these settings: {AclRefusal.Of(reason)?.Text ?? reason.Message}",
        reason
    )
{
    public override string? Advice =>
        AclRefusal.Of(InnerException!)?.Advice
        ?? (InnerException as RocketMQException)?.Advice
        ?? "check the address that brokers advertise, their VIP ports, and that the console and the brokers agree on TLS";
}

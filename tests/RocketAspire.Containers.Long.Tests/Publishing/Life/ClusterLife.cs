using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>The steps of a cluster's life, as docs/production.md describes them.</summary>
internal sealed class ClusterLife : IAsyncDisposable
{
    /// <summary>A DLedger leader of Apache can run out of 512 MB when groups pop.</summary>
    public const string Heap = "-Xms128m -Xmx1g";

    private const string NewGroup = "broker-c";

    private static readonly string[] OldGroups = ["broker-a", "broker-b"];

    private readonly Site _site;
    private readonly ProgressLog _log;
    private readonly Ledger _ledger;
    private readonly IClients _clients;
    private readonly TimeSpan? _routePoll;
    private readonly RocketMQConnection _connection;
    private readonly RocketMQAdmin _admin;
    private readonly StepChecks _checks;
    private RocketMQConsumer? _pop;
    private bool _hasOldGroups = true;
    private bool _hasNewGroup;

    /// <param name="routePoll">How often the clients read their routes; null: the default of Java's client and of the commands.</param>
    public ClusterLife(Site site, ProgressLog log, Ledger ledger, IClients clients, TimeSpan? routePoll = null)
    {
        (_site, _log, _ledger, _clients, _routePoll) = (site, log, ledger, clients, routePoll);
        // A broker that has just started can need seconds to create a user.
        _connection = new(new() { NameServers = site.NameServers.Split(';'), RequestTimeout = TimeSpan.FromSeconds(30) });
        _admin = new(_connection);
        _checks = new(site, ledger, _admin, log, TimeSpan.FromMinutes(routePoll is null ? 4 : 1));
    }

    public Task StartAndAdoptAsync(SystemdHosts hosts) => _checks.RunAsync("start, adopt", StepKind.Planned, async () =>
    {
        await hosts.StartByHandAsync();
        await StartClientsAsync();
        await ToolAsync(["adopt", "-n", _site.NameServers, "--output-path", _site.Output, "--heap", Heap]);
    });

    public Task StartAsync(Func<Task> startNodes) => _checks.RunAsync("start", StepKind.Planned, async () =>
    {
        Publish();
        await startNodes();
        await StartClientsAsync();
        if (_site.IsUpgraded) await UseRocketMQ5Async();
    });

    public Task TakeOverAsync(SystemdHosts hosts) => _checks.RunAsync("take over", StepKind.Planned, async () =>
    {
        await StopAuditAsync();
        await DeployAsync();
        await hosts.TakeOverAsync(Restart());
    });

    public Task RestartAllAsync() => _checks.RunAsync("restart all", StepKind.Planned, async () =>
    {
        await StopAuditAsync();
        // A host refuses a connection at once, so Java tries another group. A stopped container's address takes the send's whole time.
        var restart = _site is SystemdHosts ? PlainRestart("--all") : Restart("--all");
        Assert.Contains("6 restarted", await ToolAsync(restart), StringComparison.Ordinal);
    });

    public Task UpgradeAsync() => _checks.RunAsync("upgrade", StepKind.Planned, async () =>
    {
        _site.IsUpgraded = true;
        await DeployAsync();
        await ToolAsync(Restart());
        await UseRocketMQ5Async();
    });

    public Task AddDLedgerGroupAsync() => _checks.RunAsync("add a DLedger group", StepKind.Planned, async () =>
    {
        _hasNewGroup = true;
        Publish();
        await _site.InstallAsync();
        await ToolAsync(Restart());
        await _site.SetUpAsync();
        await _checks.Catalogue.RenewAccountAsync();
    });

    /// <summary>The old groups can go only after the stopped group has taken its backlog from them.</summary>
    public Task DrainAsync() => _checks.RunAsync("drain", StepKind.Planned, async () =>
    {
        // In turn, because only the drain of a topic's last group copies it to the new one.
        foreach (var group in OldGroups)
        {
            var (code, report) = await _site.ToolAsync(Drain(group));
            Assert.True(code == 1 && report.Contains(Catalogue.StoppedGroup, StringComparison.Ordinal), report);
        }

        await StartGroupAsync(Catalogue.StoppedGroup);
        await Task.WhenAll(OldGroups.Select(group => ToolAsync([.. Drain(group), "--wait", "10m"])));
        _checks.Note((await _checks.CatchUpAsync()).Problems);
        _hasOldGroups = false;
        Publish("--drained", string.Join(',', OldGroups));
        await _site.InstallAsync();
        await Task.WhenAll(_site.Record.Nodes.Where(static node => node.IsRetired).Select(_site.RemoveAsync));
        _checks.Catalogue.Holders.Clear();
        _checks.Catalogue.Holders.Add(NewGroup);
        await ToolAsync(Restart());
    });

    public Task RestartLoneGroupAsync() => _checks.RunAsync("restart the lone group", StepKind.Lone, async () =>
    {
        await StopAuditAsync();
        await ToolAsync(Restart([.. _site.Record.Active.Where(static node => node.Group == NewGroup).Select(static node => node.Name)]));
    });

    public Task KillLeaderAsync() => _checks.RunAsync("kill the leader", StepKind.Fault, async () =>
    {
        await StopAuditAsync();
        var leader = await LeaderAsync();
        _log.Write($"{leader.Name} is killed");
        await _site.KillAsync(leader);
        _checks.Note(await _checks.VerifyAsync(1, leader.Name));
        await ToolAsync(Restart());
    });

    public Task DrillAsync() => _checks.RunAsync("drill", StepKind.Fault, async () =>
    {
        var leader = await LeaderAsync();
        var verdict = await ToolAsync(["drill", _site.Output, "--yes", .. _site.RestartOptions]);
        Assert.Matches($@"stopped {leader.Name}, the leader of {NewGroup}; \S+ took over", verdict);
    });

    public Task RebootAsync(SystemdHosts hosts) => _checks.RunAsync("reboot the leader's host", StepKind.Fault, async () =>
        await hosts.RebootAsync((await LeaderAsync()).Host));

    /// <summary>The stopped group proves that its backlog was still due.</summary>
    public async Task EndAsync()
    {
        await _checks.RunAsync("resume the stopped group", StepKind.Planned, () => StartGroupAsync(Catalogue.StoppedGroup));
        _checks.AssertAllHeld();
    }

    public async ValueTask DisposeAsync()
    {
        if (_pop is not null) await _pop.DisposeAsync();
        await _connection.DisposeAsync();
    }

    private string[] Restart(params string[] arguments) => [.. PlainRestart(arguments), "--close-topics"];

    private string[] PlainRestart(params string[] arguments) =>
        ["restart", _site.Output, .. arguments, .. _site.RestartOptions, .. Option("--route-poll", $"{_routePoll?.TotalSeconds}s")];

    /// <summary>No group reads the messages of <see cref="UnreplicatedAsync"/>.</summary>
    private string[] Drain(string group) =>
    [
        "broker", "drain", group, "--copy", "--abandon", Catalogue.Payments, "-n", _site.NameServers,
        .. Option("--quiet", $"{_routePoll?.TotalSeconds * 2}s"),
    ];

    private string[] Option(string name, string value) => _routePoll is null ? [] : [name, value];

    private async Task<string> ToolAsync(string[] arguments)
    {
        var (code, output) = await _site.ToolAsync(arguments);
        Assert.True(code == 0, $"rocketmq {string.Join(' ', arguments)} ended with {code}:\n{output}");
        return output;
    }

    private async Task<RecordedNode> LeaderAsync()
    {
        var master = (await _admin.GetClusterInfoAsync(Ct)).BrokerAddrTable[NewGroup].MasterAddress!;
        // A container registers with its address, and the record has its name. Its port is unique.
        return _site.Record.Active.Single(node =>
            _site is HostsSite ? node.Address == master : master.EndsWith($":{node.Port}", StringComparison.Ordinal));
    }

    private async Task StartClientsAsync()
    {
        Assert.Empty(await _checks.UntilNoneAsync(() => UnlistedAsync(async server =>
            (await _admin.GetClusterInfoAsync(server, Ct)).BrokerAddrTable.Values.Sum(static group => group.BrokerAddrs.Count) == 4)));
        await _checks.Catalogue.CreateAsync(OldGroups);
        Assert.Empty(await _checks.UntilNoneAsync(() => UnlistedAsync(async server =>
            (await _admin.GetRouteAsync(server, Catalogue.Orders, Ct))?.QueueDatas.Count == 2)));
        Assert.Empty(await _checks.UntilNoneAsync(UnreplicatedAsync));
        await StartGroupAsync(Catalogue.PushGroup);
        await StartGroupAsync(Catalogue.StoppedGroup);
        await _clients.SendAsync();

        async Task<List<string>> UnlistedAsync(Func<string, Task<bool>> hasAll) =>
            (await Task.WhenAll(_site.NameServers.Split(';').Select(hasAll))).Contains(false) ? ["a name server lacks a broker"] : [];
    }

    /// <summary>A new slave connects some seconds after it has registered. The life begins when each master acknowledges.</summary>
    private async Task<List<string>> UnreplicatedAsync()
    {
        var problems = new List<string>();
        foreach (var (name, group) in (await _admin.GetClusterInfoAsync(Ct)).BrokerAddrTable)
        {
            var sent = await new MessageSender(_connection)
                .SendAsync(group.MasterAddress!, new(Catalogue.Payments, name, 0), new(Catalogue.Payments, new byte[1]), Ct);
            if (!sent.IsAcknowledged) problems.Add($"{name} answers {sent.Status}");
        }

        return problems;
    }

    private async Task StartGroupAsync(string group)
    {
        await _clients.StartAsync(group);
        _checks.Groups[group] = true;
    }

    /// <summary>The checks of the step before have given it a history.</summary>
    private async Task StopAuditAsync()
    {
        if (!_checks.Groups[Catalogue.StoppedGroup]) return;
        await _clients.StopAsync(Catalogue.StoppedGroup);
        _checks.Groups[Catalogue.StoppedGroup] = false;
    }

    /// <summary>Adds an account, and our pop consumer, which begins with the first order.</summary>
    private async Task UseRocketMQ5Async()
    {
        await _checks.Catalogue.CreateAccountAsync();
        var options = new RocketMQConsumerOptions
        {
            NameServers = _site.NameServers,
            Group = Catalogue.PopGroup,
            Pop = true,
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        if (_routePoll is { } poll) options = options with { InvisibleTime = 2 * poll, RebalanceInterval = poll, RouteInterval = poll };
        _checks.PopSettles = 1.25 * options.InvisibleTime;
        _pop = await PollingClients.ConsumeAsync(options, _ledger);
        _checks.Groups[Catalogue.PopGroup] = true;
    }

    /// <summary>The nodes still run with their former files, which verify must notice.</summary>
    private async Task DeployAsync()
    {
        Publish();
        await _site.InstallAsync();
        _checks.Note(await _checks.VerifyAsync(code: 1));
    }

    private void Publish(params string[] switches)
    {
        var builder = DistributedApplicationTestingBuilder.Create(
            [.. _site.PublishSwitches(_hasNewGroup), "--output-path", _site.Output, "--heap", Heap, .. switches]);
        var cluster = builder.AddRocketMQ("rocketmq").WithNameServers(2).WithBrokerSetting("maxMessageSize", "65536")
            .PublishWithoutAccounts();
        foreach (var group in _hasOldGroups ? OldGroups : []) cluster.WithMasterSlaveGroup(group, 1, Replication.Sync);
        // The brokers keep users, but demand none, because the clients have started without accounts.
        if (_site.IsUpgraded)
        {
            cluster.WithBrokerSetting(
                "authenticationMetadataProvider", "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider");
            cluster.WithBrokerSetting(
                "authorizationMetadataProvider", "org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider");
        }

        if (_hasNewGroup) cluster.WithDLedger(NewGroup, 3).AddTopic("orders", Catalogue.Orders).WithQueues(Catalogue.Queues);
        using var summary = new StringWriter();
        Assert.True(PublishCommand.Run(builder, static path => path, summary));
        _log.Write($"published:\n{summary}");
    }
}

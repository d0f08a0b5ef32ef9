using RocketAspire.Containers.Long.Tests.Publishing.Life;

namespace RocketAspire.Containers.Long.Tests.Publishing.Recovery;

/// <summary>
/// A cluster of Apache RocketMQ 5 loses each host in turn, so that no original file is left. Its account, topic and groups are made by
/// hand, and one group is stopped throughout.
/// </summary>
/// <remarks>Apache's Java client keeps working meanwhile. A cluster with controllers first makes two handovers.</remarks>
public sealed class ApacheRecoveryTests
{
    private const int MessagesOfTwoLogFiles = 400;

    [Fact(Explicit = true)]
    public Task Masters_and_slaves_outlive_each_host() => OnPlainHostsAsync("2m-2s-sync", hostCount: 2);

    [Fact(Explicit = true)]
    public Task A_DLedger_group_outlives_each_host() => OnPlainHostsAsync("dledger", hostCount: 3);

    [Fact(Explicit = true)]
    public Task A_group_with_controllers_outlives_each_host() => OnPlainHostsAsync("controller", hostCount: 3);

    [Fact(Explicit = true)]
    public async Task Masters_and_slaves_outlive_each_host_with_systemd_and_ssh()
    {
        var releases = ReleasePair.Need();
        var root = ReleasePair.Variable("ROCKETASPIRE_LIFE_ROOT", "a root file system with systemd, sshd and a JDK");
        var log = new ProgressLog("recovery-systemd");
        await using var site = new SystemdHosts(log, root, releases) { IsUpgraded = true };
        await site.AddAsync();
        await LoseEachHostAsync(site, "2m-2s-sync", log);
    }

    [Fact(Explicit = true)]
    public async Task Masters_and_slaves_outlive_each_volume_under_Compose()
    {
        var releases = ReleasePair.Need();
        var image = ReleasePair.Variable("ROCKETASPIRE_LIFE_IMAGE", "Apache's image, without a tag");
        var log = new ProgressLog("recovery-compose");
        await using var site = new ComposeSite(log, image, releases);
        await site.Compose.ConnectAsync();
        var user = new Operator(
            site, [.. site.Compose.Switches, "--image", image, "--image-tag", releases.Number(isNew: true), "--dashboard", "false"]);
        user.Publish();
        await site.Compose.UpAsync([.. site.Record.Active.Select(static node => node.Name)]);
        await site.SetUpAsync();

        string[][] losses = [["namesrv-1", "broker-a", "broker-b-s"], ["namesrv-2", "broker-b", "broker-a-s"]];
        await UnderTrafficAsync(site, user, log, losses, async nodes =>
        {
            foreach (var node in nodes) await site.LoseAsync(node);
            await user.RecoverAsync(nodes);
        });
    }

    [Fact(Explicit = true)]
    public async Task A_running_replica_gets_the_account_that_it_lacks()
    {
        var releases = ReleasePair.Need();
        await using var site = new EngineHosts(new("recovery-account"), releases.New);
        await site.Hosts.AddAsync(3);
        var user = new Operator(site, "--publish", "hosts", "--topology", "dledger", "--image-tag", releases.Number(isNew: true));
        await user.StartOnAsync(site.Hosts.Addresses);

        await user.AssertRecoversLoneAccountAsync();
    }

    private static async Task OnPlainHostsAsync(string topology, int hostCount)
    {
        var releases = ReleasePair.Need();
        var log = new ProgressLog("recovery-" + topology);
        await using var site = new EngineHosts(log, releases.New);
        await site.Hosts.AddAsync(hostCount + 1);
        await LoseEachHostAsync(site, topology, log);
    }

    /// <summary>The site's last host is the new address of its first.</summary>
    private static async Task LoseEachHostAsync(HostsSite site, string topology, ProgressLog log)
    {
        var hosts = site.Hosts.Addresses;
        var user = new Operator(site, "--publish", "hosts", "--topology", topology, "--image-tag", ReleasePair.Need().Number(isNew: true));
        await user.StartOnAsync(hosts.SkipLast(1));
        await UnderTrafficAsync(site, user, log, hosts.SkipLast(1), async host =>
        {
            var moves = host == hosts[0];
            await site.LoseAsync(host);
            if (moves) user.Publish("--replace-host", $"{host}={hosts[^1]}");
            await site.InstallAsync();
            await user.RecoverAsync(moves ? hosts[^1] : host);
        });
    }

    private static async Task UnderTrafficAsync<T>(Site site, Operator user, ProgressLog log, IEnumerable<T> losses, Func<T, Task> recover)
    {
        await CreateByHandAsync(user);
        var brokers = site.Record.Active.Select(static node => node.Group).OfType<string>().Distinct().ToList();
        var hasControllers = site.Record.Active.Any(static node => node.HasController);
        await using var ledger = new JavaLedger(ReleasePair.Need().New, user.NameServers, log);
        try
        {
            foreach (var group in JavaLedger.Groups) await ledger.TellAsync($"start {group} {user.NameServers}");
            await ledger.TellAsync("send");
            await ledger.MoreAsync(brokers, MessagesOfTwoLogFiles / 2);
            var early = ledger.ReceivedBy(JavaLedger.Stopped).Keys.Where(static key => key.StartsWith("plain", StringComparison.Ordinal));
            await ledger.MoreAsync(brokers, MessagesOfTwoLogFiles / 2);
            if (hasControllers) await HandOverTwiceAsync(user, ledger, log);
            await ledger.TellAsync("stop " + JavaLedger.Stopped);
            var atStop = ledger.ReceivedBy(JavaLedger.Stopped);
            await user.VerifyAsync();

            foreach (var loss in losses)
            {
                await recover(loss);
                await ledger.MoreAsync(brokers, 50);
            }

            await ledger.TellAsync("pause");
            await ledger.TellAsync($"start {JavaLedger.Stopped} {user.NameServers}");
            await ledger.AssertCompleteAsync();
            var atEnd = ledger.ReceivedBy(JavaLedger.Stopped);
            Assert.NotEmpty(early);
            Assert.All(early, key => Assert.Equal(atStop[key], atEnd[key]));
        }
        finally
        {
            log.Write(await site.TroubleAsync());
        }
    }

    private static async Task HandOverTwiceAsync(Operator user, JavaLedger ledger, ProgressLog log)
    {
        await user.RestartElectedMasterAsync();
        await user.RestartElectedMasterAsync();
        await ledger.TellAsync("pause");
        await ledger.AssertCompleteAsync();
        log.Write("the handovers have lost nothing");
        await ledger.TellAsync("send");
    }

    private static async Task CreateByHandAsync(Operator user)
    {
        await user.AdministerAsync($"account create {JavaLedger.Account} --secret {JavaLedger.Secret} --admin on");
        await user.AdministerAsync("topic create Orders --queues 2");
        foreach (var group in JavaLedger.Groups) await user.AdministerAsync("group create " + group);
        await user.AdministerAsync($"group mode {JavaLedger.Popping} Orders pop");
    }
}

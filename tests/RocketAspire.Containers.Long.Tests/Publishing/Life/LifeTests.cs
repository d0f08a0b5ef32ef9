using System.Runtime.InteropServices;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>A cluster lives through each change of docs/production.md, under umask 027, while its clients keep working.</summary>
/// <remarks>The test adopts, restarts, upgrades and drains the cluster, and checks messages, offsets and topics after each step.</remarks>
public sealed class LifeTests : IDisposable
{
    private const int Umask027 = 0b000_010_111;

    private readonly int _formerUmask = OperatingSystem.IsLinux() ? SetUmask(Umask027) : 0;

    [Fact]
    public async Task A_cluster_of_our_engine_changes_without_a_client_that_polls_routes_noticing()
    {
        var (log, routePoll) = (new ProgressLog("engine"), TimeSpan.FromSeconds(2));
        var ledger = new Ledger(log);
        await using var hosts = new EngineHosts(log) { IsUpgraded = true };
        await hosts.AddAsync();
        await using var clients = new PollingClients(hosts.NameServers, routePoll, ledger);
        await using var life = new ClusterLife(hosts, log, ledger, clients, routePoll);

        await life.StartAsync(hosts.StartAsync);
        await life.RestartAllAsync();
        await life.AddDLedgerGroupAsync();
        await life.DrainAsync();
        await life.KillLeaderAsync();
        await life.EndAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_hand_built_cluster_on_hosts_with_systemd_changes_without_Apaches_client_noticing()
    {
        var releases = ReleasePair.Need();
        var root = ReleasePair.Variable("ROCKETASPIRE_LIFE_ROOT", "a root file system with systemd, sshd and a JDK");
        var log = new ProgressLog("hosts");
        var ledger = new Ledger(log);
        await using var hosts = new SystemdHosts(log, root, releases);
        await hosts.AddAsync();
        await using var clients = await JavaClients.CompileAsync(releases.Old, hosts.NameServers, ledger, log);
        await using var life = new ClusterLife(hosts, log, ledger, clients);

        await life.StartAndAdoptAsync(hosts);
        await life.TakeOverAsync(hosts);
        await life.RestartAllAsync();
        await life.UpgradeAsync();
        await life.AddDLedgerGroupAsync();
        await life.DrainAsync();
        await life.RestartLoneGroupAsync();
        await life.KillLeaderAsync();
        await life.DrillAsync();
        await life.RebootAsync(hosts);
        await life.EndAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_cluster_under_Compose_changes_without_Apaches_client_noticing()
    {
        var releases = ReleasePair.Need();
        var image = ReleasePair.Variable("ROCKETASPIRE_LIFE_IMAGE", "Apache's image, without a tag");
        var log = new ProgressLog("compose");
        var ledger = new Ledger(log);
        await using var site = new ComposeSite(log, image, releases);
        await site.Compose.ConnectAsync();
        await using var clients = await JavaClients.CompileAsync(releases.Old, site.NameServers, ledger, log);
        await using var life = new ClusterLife(site, log, ledger, clients);

        await life.StartAsync(() => site.Compose.UpAsync());
        await life.RestartAllAsync();
        await life.UpgradeAsync();
        await life.AddDLedgerGroupAsync();
        await life.DrainAsync();
        await life.RestartLoneGroupAsync();
        await life.KillLeaderAsync();
        await life.EndAsync();
    }

    public void Dispose()
    {
        if (OperatingSystem.IsLinux()) _ = SetUmask(_formerUmask);
    }

    [DllImport("libc", EntryPoint = "umask")]
    private static extern int SetUmask(int mask);
}

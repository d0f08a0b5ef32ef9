using System.Text.Json;
using RocketAspire.AppHost.Long.Tests;
using RocketAspire.Containers.Long.Tests.Publishing.Life;
using RocketAspire.Containers.Long.Tests.Publishing.Recovery;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.Journeys.Tests;

/// <summary>An operator publishes a 2M2S for two hosts, and loses their disks. The hosts are network namespaces.</summary>
public sealed class RecoveryJourney
{
    /// <summary>They fill more than one file of a master's log.</summary>
    private const int Read = 700;

    private const int Unread = 10;

    [Fact]
    public async Task Both_hosts_of_a_published_cluster_are_lost_in_turn_and_messages_offsets_and_accounts_stay()
    {
        await using var site = new EngineHosts(new("recovery-engine"));
        await site.AddAsync();
        var (first, second, spare) = (site.Hosts.Addresses[0], site.Hosts.Addresses[1], site.Hosts.Addresses[2]);
        var user = new Operator(site, "--publish", "hosts");
        await user.StartOnAsync([first, second]);
        await FillAsync(user);
        var progress = await ProgressAsync(user);

        user.Publish("--replace-host", $"{first}={spare}");
        await site.InstallAsync();
        await NothingStartsWhileTheReplacedHostAnswersAsync(user, first, spare);
        await ASpareTakesTheLostHostsPlaceAsync(site, user, first, spare);
        await AHostReturnsWithAnEmptyDiskAsync(site, user, second);

        Assert.Equal(progress, await ProgressAsync(user));
        Assert.Contains("by-hand", await user.AdministerAsync("account list"));
        var exported = (await user.AdministerAsync("message export Orders")).Split('\n').Where(static line => line.StartsWith('{'));
        Assert.Equal(Read + Unread, exported.Distinct().Count());
    }

    [Fact]
    public async Task An_AppHost_starts_no_master_of_Apache_that_has_lost_its_store()
    {
        using var distribution = new FakeDistribution();
        using var data = new TemporaryFolder();
        data.Write("broker-a-s/store/commitlog/00000000000000000000");

        await using var host = AppHostProcess.StartNodes([.. distribution.Arguments, "--data-path", data.Path]);

        Assert.NotEqual(0, await host.ExitAsync());
        Assert.Contains("broker-a has an empty store, and its slave broker-a-s has messages", host.Errors, StringComparison.Ordinal);
        Assert.Empty(distribution.EndedInOrder);
    }

    private static async Task FillAsync(Operator user)
    {
        await user.AdministerAsync("account create by-hand --secret secret-of-the-test");
        await user.AdministerAsync("topic create Orders --queues 2");
        await user.AdministerAsync("group create Audit");
        await user.AdministerAsync($"message send Orders {new string('x', 3500)} --count {Read}");
        await user.AdministerAsync("offset reset Audit Orders --to end --yes");
        await user.AdministerAsync($"message send Orders unread --count {Unread}");
        await user.VerifyAsync();
    }

    private static async Task NothingStartsWhileTheReplacedHostAnswersAsync(Operator user, string replaced, string spare)
    {
        Assert.All([await user.TryAsync("recover", spare, "--yes"), await user.TryAsync("restart")], run =>
        {
            Assert.Contains($"the replaced host {replaced} still answers", run.Output);
            Assert.Equal(1, run.Code);
        });
    }

    private static async Task ASpareTakesTheLostHostsPlaceAsync(EngineHosts site, Operator user, string lost, string spare)
    {
        await site.LoseAsync(lost);
        Assert.Equal(0, (await user.TryAsync("recover", spare, "--dry-run")).Code);
        Assert.Empty(Directory.GetFileSystemEntries(site.Hosts[spare + "/data/rocketmq"]));
        Assert.Contains($"if {lost} returns", await user.RecoverAsync(spare));
    }

    private static async Task AHostReturnsWithAnEmptyDiskAsync(EngineHosts site, Operator user, string host)
    {
        await site.LoseAsync(host);
        await site.InstallAsync();
        Assert.Matches("the lost broker-b has acknowledged alone.*it waited for its slave", await user.RecoverAsync(host));
        Assert.DoesNotContain("rebuild", await user.RecoverAsync(host));
    }

    private static async Task<List<string>> ProgressAsync(Operator user)
    {
        using var rows = JsonDocument.Parse(await user.AdministerAsync("offset list Audit -o json"));
        var queues = rows.RootElement.EnumerateArray().Where(static row => row.GetProperty("topic").GetString() == "Orders").ToList();
        Assert.Equal(Unread, queues.Sum(static row => row.GetProperty("backlog").GetInt64()));
        return [.. queues.Select(static row => $"{row.GetProperty("broker")} {row.GetProperty("queue")} {row.GetProperty("offset")}")];
    }
}

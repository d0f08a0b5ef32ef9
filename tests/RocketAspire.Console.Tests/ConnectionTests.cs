using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Console.Alerts;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Console.Tests;

/// <summary>A changed connection lasts, was tested, and leads to one cluster.</summary>
public sealed class ConnectionTests : TemporaryFolderCase
{
    private const string Default = ConsoleOptions.FirstCluster;
    private const string Down = "127.0.0.1:1";
    private const string AlsoDown = "127.0.0.1:2";

    [Fact]
    public async Task A_corrected_name_server_lasts_until_the_switch_changes()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await using (var first = await StartAsync(Down)) await first.PointAsync(Default, cluster.NameServers);

        await using (var same = await StartAsync(Down)) Assert.Equal("broker-a", Assert.Single((await same.PolledAsync()).Groups).Name);

        await using var changed = await StartAsync(AlsoDown);
        Assert.Equal([AlsoDown], changed.List.First.Gateway.NameServers);

        Task<ListedClusters> StartAsync(string nameServer) =>
            ListedClusters.StartAsync("--namesrv", nameServer, "--settings", Folder["settings.json"]);
    }

    [Theory]
    [InlineData(null, "first", "first")]
    [InlineData(null, "rotated", "rotated")]
    [InlineData("typed", "first", "typed")]
    [InlineData("typed", "rotated", "rotated")]
    public void The_later_secret_applies_and_that_of_the_switches_is_not_copied(string? typed, string restartedWith, string expected)
    {
        var first = EntriesWith("first");
        var saved = first.With(new(), first.Of(new())[0] with { Vip = true, SecretKey = typed });

        var restarted = EntriesWith(restartedWith);

        Assert.Equal(typed, Assert.Single(saved.Corrections!).SecretKey);
        Assert.Equal(expected, restarted.OptionsOf(restarted.Of(saved)[0]).Credentials?.SecretKey);

        static ClusterEntries EntriesWith(string secret) => new(new() { NameServers = [Down], Credentials = new("console", secret) });
    }

    [Fact]
    public void The_cluster_at_the_default_address_keeps_its_account_when_another_is_added()
    {
        var options = new ConsoleOptions { NameServers = [Down], HasNameServers = false, Credentials = new("console", "secret") };
        var entries = new ClusterEntries(options);

        var all = entries.Of(entries.With(new(), new() { Name = "prod", Namesrv = AlsoDown }));

        Assert.Equal([Default, "prod"], all.Select(static one => one.Name));
        Assert.True(options.IsSameCluster(entries.OptionsOf(all[0])));
    }

    [Fact]
    public async Task A_cluster_is_tested_when_it_is_added_or_changed_and_an_outdated_form_is_refused()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await using var console = await ListedClusters.StartAsync("--namesrv", Down);

        await RefusedAsync(AlsoDown, console.AddAsync("staging", AlsoDown));
        await RefusedAsync("no cluster embedded, only Embedded", console.AddAsync("staging", cluster.NameServers, "embedded"));
        Assert.Null(console.List.Find("staging"));
        await console.AddAsync("staging", cluster.NameServers);
        var opened = console.Actions.Find("staging")!;
        await RefusedAsync(AlsoDown, console.PointAsync("staging", $"{cluster.NameServers};{AlsoDown}"));
        await console.ChangeAsync("staging", static entry => entry with { Cluster = "Embedded" });

        await RefusedAsync("meanwhile", console.Actions.SaveAsync(opened, opened));
        Assert.Equal($"{cluster.NameServers}, cluster Embedded", console.List.Find("staging")!.Gateway.Target.ToString());
    }

    [Fact]
    public async Task A_name_server_of_a_listed_cluster_is_refused_with_its_name_under_any_address()
    {
        await using var production = await EmbeddedCluster.StartAsync();
        await using var staging = await EmbeddedCluster.StartAsync();
        await using var console = await ListedClusters.StartAsync("--namesrv", production.NameServers);
        await console.AddAsync("staging", staging.NameServers);
        await console.PolledAsync();
        const string Named = "leads to the cluster default";

        await RefusedAsync(Named, console.PointAsync("staging", production.NameServers));
        await RefusedAsync(Named, console.PointAsync("staging", $"{staging.NameServers};{production.NameServers}"));
        await RefusedAsync(Named, console.PointAsync("staging", AliasOf(production)));
        await RefusedAsync(Named, console.AddAsync("twin", production.NameServers, "Embedded"));

        Assert.Equal([staging.NameServers], console.List.Find("staging")!.Gateway.NameServers);
    }

    [Fact]
    public async Task A_name_server_of_an_unlisted_cluster_with_the_same_names_is_refused_also_during_an_outage()
    {
        await using var own = await EmbeddedCluster.StartAsync();
        await using var foreign = await EmbeddedCluster.StartAsync();
        var relay = own.StartRelay();
        await using var console = await ListedClusters.StartAsync("--namesrv", relay.NameServers);
        await console.PolledAsync();
        var named = $"{foreign.NameServers} belongs to another cluster than {relay.NameServers}: Embedded (broker-a, {foreign.Address()})";

        await RefusedAsync(named, console.PointAsync(Default, $"{foreign.NameServers};{relay.NameServers}"));
        relay.Refuse();
        await Eventually.TrueAsync("the outage", () => console.List.First.Poller.Current.Problem is not null);
        await RefusedAsync(named, console.PointAsync(Default, $"{relay.NameServers};{foreign.NameServers}"));
    }

    [Fact]
    public async Task Clusters_that_share_a_name_server_are_added_one_by_one()
    {
        await using var shared = await EmbeddedCluster.StartAsync();
        await using var other = await StartBrokerAsync("Other", shared.NameServers, Folder.Path);
        await using var console = await ListedClusters.StartAsync("--namesrv", shared.NameServers, "--cluster", "Embedded");
        await console.PolledAsync();

        await RefusedAsync("several clusters", console.ChangeAsync(Default, static entry => entry with { Cluster = null }));
        await console.AddAsync("other", shared.NameServers, "Other");

        Assert.Equal("broker-x", Assert.Single((await console.PolledAsync("other")).Groups).Name);
    }

    [Fact]
    public async Task A_dead_name_server_blocks_no_change_and_a_failed_one_leaves_the_connection()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await using var console = await ListedClusters.StartAsync("--namesrv", Down);
        await console.PolledAsync();

        await RefusedAsync(Down, console.ChangeAsync(Default, static entry => entry with { Tls = true }));
        Assert.False(console.List.First.Gateway.Target.Tls || console.Actions.Find(Default)!.Tls);

        await console.PointAsync(Default, $"{Down};{cluster.NameServers}");
        Assert.Equal([Down, cluster.NameServers], console.List.First.Gateway.NameServers);
    }

    [Fact]
    public async Task A_stopped_group_stays_expected_when_a_name_server_is_added()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await using var console = await ListedClusters.StartAsync("--namesrv", cluster.NameServers);
        await console.PolledAsync();
        await cluster.StopBrokerAsync("broker-b");
        await Eventually.TrueAsync("the end of broker-b", async () => await cluster.Admin.Brokers.ListAsync() is [_]);

        await console.PointAsync(Default, $"{cluster.NameServers};{AliasOf(cluster)}");

        Assert.Equal(["broker-b"], (await console.PolledAsync()).Unread);
    }

    [Fact]
    public async Task The_console_of_an_AppHost_stays_with_its_cluster()
    {
        await using var other = await EmbeddedCluster.StartAsync();
        string[] switches = ["--namesrv", Down, "--data", Folder.Path];
        await using (var alone = await ListedClusters.StartAsync(switches)) await alone.PointAsync(Default, other.NameServers);

        await using var console = await ListedClusters.StartAsync([.. switches, $"--AppHost:Nodes=namesrv,,{Down}"]);

        Assert.Equal([Down], console.List.First.Gateway.NameServers);
        await RefusedAsync("was started for the cluster at " + Down, console.PointAsync(Default, other.NameServers));
    }

    [Fact]
    public async Task A_read_only_console_changes_no_connection()
    {
        await using var console = await ListedClusters.StartAsync("--namesrv", $"{Down};{AlsoDown}", "--read-only");

        await Assert.ThrowsAsync<ReadOnlyException>(() => console.PointAsync(Default, Down));
        await Assert.ThrowsAsync<ReadOnlyException>(() => console.Actions.RemoveAsync(console.Actions.Find(Default)!));
    }

    [Fact]
    public async Task A_page_keeps_its_cluster_and_learns_that_it_is_gone()
    {
        await using var console = await ListedClusters.StartAsync("--namesrv", Down);
        var settings = console.Services.GetRequiredService<SettingsStore>();
        var page = new ClusterChoice(console.List);
        var shown = page.Cluster;
        var ofRemoved = new ClusterChoice(console.List);
        ofRemoved.Choose("removed");

        settings.Change(static now => now with { Corrections = [new() { Name = Default, Namesrv = AlsoDown, Replaces = Down }] });

        Assert.Same(shown, page.Cluster);
        Assert.Equal([AlsoDown], page.Listed!.Gateway.NameServers);
        Assert.Null(ofRemoved.Listed);
    }

    [Fact]
    public async Task The_nodes_of_a_former_cluster_are_no_problems_of_the_next()
    {
        await using var wrong = await EmbeddedCluster.StartAsync("broker-x");
        await using var right = await EmbeddedCluster.StartAsync();
        await using var console = await ListedClusters.StartAsync("--namesrv", wrong.NameServers);
        var settings = console.Services.GetRequiredService<SettingsStore>();
        settings.Change(static now => now with { Alerts = new() { Rules = new() { DiskPercent = 0 } } });
        var watch = console.Services.GetRequiredService<AlertWatch>();
        await console.PolledAsync();
        await wrong.StopBrokerAsync("broker-x");
        await Eventually.TrueAsync("the loss of broker-x", async () =>
        {
            await watch.LookAsync(Ct);
            return watch.Problems.Count > 0;
        });

        await console.PointAsync(Default, right.NameServers);
        await console.PolledAsync();
        await watch.LookAsync(Ct);

        Assert.Empty(watch.Problems);
    }

    [Fact]
    public async Task One_broker_that_refuses_fails_the_test()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await using var console = await ListedClusters.StartAsync("--namesrv", Down);
        server.Brokers[1].Requests.Refuse(ResponseCode.NoPermission, null, RequestCode.GetBrokerConfig);

        await RefusedAsync("nothing was changed", console.AddAsync("staging", server.ConnectionString));

        Assert.Null(console.List.Find("staging"));
    }

    private static async Task<EmbeddedBroker> StartBrokerAsync(string cluster, string nameServer, string store)
    {
        var (port, ct) = (FreePorts.Next(), Ct);
        var options = new BrokerOptions
        {
            ClusterName = cluster,
            BrokerName = "broker-x",
            ListenPort = port,
            HaListenPort = port + 1,
            NameServers = [nameServer],
            Store = new() { RootDirectory = store, CommitLogFileSizeBytes = 16 * 1024 * 1024, IndexSlots = 1000, IndexEntries = 4000 },
        };
        var broker = await EmbeddedBroker.StartAsync(options, NullLoggerFactory.Instance, TimeProvider.System, new UnsyncedDevice(), ct);
        await broker.Registered.WaitAsync(Eventually.Limit, ct);
        return broker;
    }

    private static string AliasOf(EmbeddedCluster cluster) =>
        cluster.NameServers.Replace("127.0.0.1", "localhost", StringComparison.Ordinal);

    private static async Task RefusedAsync(string reason, Task change)
    {
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => change);
        Assert.True(ClusterReader.IsClusterFault(refusal), refusal.ToString());
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }
}

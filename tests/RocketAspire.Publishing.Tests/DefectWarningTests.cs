using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Production.Adoption;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;
using RocketAspire.Publishing.Tests.Renewal;

namespace RocketAspire.Publishing.Tests;

/// <summary>A user learns of a release's defect when the cluster has what the defect needs, and only then.</summary>
public sealed class DefectWarningTests : FolderCase
{
    private const string NoOffsets = "copy no consumer offsets";

    [Theory]
    [InlineData("compose", "dledger", "5.5.0", true)]
    [InlineData("compose", "2m-2s-sync", null, true)]
    [InlineData("kubernetes", "controller", "5.5.0", true)]
    [InlineData("hosts", "2m-2s-async", null, true)]
    [InlineData("hosts", "2m-2s-sync", "5.5.1", false)]
    [InlineData("compose", "2m-2s-sync", "5.3.3", false)]
    [InlineData("compose", "2m-noslave", "5.5.0", false)]
    public void Replicas_of_5_5_0_get_the_repair_or_else_a_warning(string kind, string topology, string? release, bool warns)
    {
        var (publisher, plan) = (new PlanPublisher(Folder["out"], kind), ClusterPlan.Named(topology, "c")!);
        Assert.DoesNotContain(NoOffsets, publisher.Publish(plan, release is null ? [] : ["image-tag=" + release]));
        Assert.Equal(warns, HasRepair());

        var summary = publisher.Publish(plan, "offsets-repair=false");

        var lines = summary.Split('\n').Where(static line => line.Contains(NoOffsets, StringComparison.Ordinal)).ToList();
        Assert.Equal(warns ? 1 : 0, lines.Count);
        Assert.All(lines, static line =>
            Assert.Matches(@"WARNING: .*repeats its history.*--offsets-repair true.*--image-tag 5\.3\.3", line));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_repair_restarts_the_brokers_and_stays_until_it_is_turned_off(string kind)
    {
        var publisher = new PlanPublisher(Folder["out"], kind);
        publisher.Publish(PlanPublisher.Usual, "offsets-repair=false");
        publisher.Publish(PlanPublisher.Usual);
        var (files, record) = (Published.Files(Folder["out"]), publisher.Record);
        Assert.False(HasRepair());

        Assert.Contains("adds the offsets repair", publisher.Publish(PlanPublisher.Usual, "offsets-repair=true"));
        Assert.DoesNotContain(NoOffsets, publisher.Publish(PlanPublisher.Usual));
        Assert.True(HasRepair());
        Assert.Equal(["broker-a", "broker-a-s", "broker-b", "broker-b-s"], RecordChanges.ToRestart(record, publisher.Record));

        Assert.Contains(NoOffsets, publisher.Publish(PlanPublisher.Usual, "offsets-repair=false"));
        Assert.Equal(files, Published.Files(Folder["out"]));
    }

    [Theory]
    [InlineData("true", true)]
    [InlineData("false", false)]
    [InlineData(null, true)]
    public void An_upgrade_to_5_5_0_gets_the_repair_unless_an_earlier_publish_has_turned_it_off(string? choice, bool isRepaired)
    {
        var publisher = new PlanPublisher(Folder["out"], "hosts");
        publisher.Publish(PlanPublisher.Usual, choice is null ? ["image-tag=4.9.7"] : ["image-tag=4.9.7", "offsets-repair=" + choice]);

        publisher.Publish(PlanPublisher.Usual, "image-tag=5.5.0");

        Assert.Equal(isRepaired, HasRepair());
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_new_group_with_controllers_needs_a_named_release(string kind)
    {
        var publisher = new PlanPublisher(Folder["out"], kind) { Hosts = "10.0.0.1,10.0.0.2,10.0.0.3" };
        var pairs = PlanPublisher.Usual with { NameServers = 3 };
        var elected = pairs with { Groups = [.. pairs.Groups, new ControllerGroup("broker-c", 3)] };
        var refusal = Assert.Throws<RocketMQSettingException>(() => publisher.Publish(elected));
        Assert.Matches("broker-c .*--image-tag: on 5.5.0, .* can lose acknowledged messages; 5.3.3 keeps them", refusal.Message);

        publisher.Publish(pairs, "image-tag=5.5.0");
        Assert.Equal(refusal.Message, publisher.Refusal(elected));
        publisher.Publish(elected, "image-tag=5.5.0");

        Assert.Contains("nothing changes", publisher.Publish(elected));
    }

    [Theory]
    [InlineData("dledger", "5.3.3")]
    [InlineData("2m-noslave", "5.5.0")]
    public void A_cluster_without_the_defect_gets_no_repair(string topology, string release)
    {
        var summary = new PlanPublisher(Folder["out"], "compose")
            .Publish(ClusterPlan.Named(topology, "c")!, "image-tag=" + release, "offsets-repair=true");

        Assert.Contains("without effect on this output: --offsets-repair true", summary);
        Assert.False(HasRepair());
    }

    [Theory]
    [InlineData("false", false)]
    [InlineData("true", true)]
    public void The_warning_about_popped_messages_needs_their_store_in_RocksDB(string value, bool warns)
    {
        var plan = PlanPublisher.Usual with
        {
            ConsumerGroups = [new("parcels") { Pops = true }],
            Settings = [new(null, "popConsumerKVServiceEnable", value)],
        };

        var summary = new PlanPublisher(Folder["out"], "compose").Publish(plan);

        Assert.Equal(warns, summary.Contains("may not come back", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("controller", true, true)]
    [InlineData("controller", false, false)]
    [InlineData("2m-2s-sync", true, false)]
    public void The_warning_about_dropped_retries_needs_controllers_and_a_group_that_pops(string topology, bool pops, bool warns)
    {
        var plan = ClusterPlan.Named(topology, "c")! with { ConsumerGroups = [new("parcels") { Pops = pops }] };

        var summary = new PlanPublisher(Folder["out"], "compose").Publish(plan, "image-tag=5.3.3");

        Assert.Equal(warns, summary.Contains("drops the retry", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, "")]
    [InlineData("5.3", "")]
    [InlineData("5.5", NoOffsets)]
    public void A_run_on_the_engine_warns_only_of_what_it_imitates(string? behaveLike, string expected)
    {
        var plan = ClusterPlan.Named("dledger", "c")!;
        var placement = new EmbeddedPlacement("127.0.0.1", 0, Folder.Path, release: ImitatedRelease.Find(behaveLike));
        var topology = TopologyPlanner.Place(plan, placement, out _)!;

        var warnings = PlannedDefects.Warnings(topology.Abilities, PlannedDefects.TraitsOf(plan, topology)).ToList();

        Assert.Equal(expected.Length == 0 ? 0 : 1, warnings.Count);
        Assert.All(warnings, line => Assert.Contains(expected, line));
    }

    [Theory]
    [InlineData("dledger", "4.7.0", true, true)]
    [InlineData("dledger", "4.8.0", true, true)]
    [InlineData("dledger", "4.9.0", false, true)]
    [InlineData("2m-2s-sync", "4.7.0", false, false)]
    public void Publishing_and_adoption_name_the_defects_of_early_DLedger(string topology, string release, bool repeats, bool skipsFlush)
    {
        var publisher = new PlanPublisher(Folder["out"], "hosts") { Hosts = "10.0.0.1,10.0.0.2,10.0.0.3" };

        var summary = publisher.Publish(ClusterPlan.Named(topology, "c")!, "image-tag=" + release);
        var adopted = new AdoptedCluster(HandWrittenFiles.Read(Folder["out"], release));

        Assert.All([summary, string.Concat(adopted.Defects)], text =>
        {
            Assert.Equal(repeats, text.Contains("repeats the delayed messages", StringComparison.Ordinal));
            Assert.Equal(skipsFlush, text.Contains("even with SYNC_FLUSH", StringComparison.Ordinal));
        });
    }

    [Theory]
    [InlineData("controller", "5.5.0", true)]
    [InlineData("controller", "5.3.3", false)]
    [InlineData("2m-2s-sync", "5.5.0", false)]
    public void Controllers_of_5_5_0_are_published_with_a_warning_about_elections(string topology, string release, bool warns)
    {
        var summary = new PlanPublisher(Folder["out"], "compose").Publish(ClusterPlan.Named(topology, "c")!, "image-tag=" + release);

        Assert.Equal(warns, summary.Contains("acknowledges messages alone for some seconds", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("dledger", "-Xmx512m", true)]
    [InlineData("dledger", "-Xmx1g", false)]
    [InlineData("controller", "-Xmx512m", false)]
    public void DLedger_with_a_small_heap_is_published_with_a_warning(string topology, string heap, bool warns)
    {
        var summary = new PlanPublisher(Folder["out"], "compose")
            .Publish(ClusterPlan.Named(topology, "c")!, "heap=" + heap, "image-tag=5.5.0");

        Assert.Equal(warns, summary.Contains("raise --heap", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("5.3.3", false, false)]
    [InlineData("5.3.3", true, true)]
    [InlineData("5.4.0", false, true)]
    [InlineData("5.5.0", true, false)]
    public void On_arm64_only_brokers_that_need_a_missing_library_cause_a_warning(string release, bool hasAccounts, bool warns)
    {
        var traits = ClusterTraits.LinuxArm64 | (hasAccounts ? ClusterTraits.Accounts : ClusterTraits.None);

        Assert.Equal(warns, ReleaseDefects.Of(ApacheRelease.Find(release)!.Value, traits).Any());
    }

    [Theory]
    [InlineData("5.3.3", "true")]
    [InlineData("5.3.1", null)]
    public void A_new_group_retries_its_timer_messages_and_a_published_one_keeps_what_it_has(string first, string? expected)
    {
        var publisher = new PlanPublisher(Folder["out"], "compose");

        publisher.Publish(PlanPublisher.Usual, "image-tag=" + first);
        publisher.Publish(PlanPublisher.Usual, "image-tag=5.3.3");

        Assert.Equal(expected, publisher.Record.Find("broker-a")!.Settings.Get("timerEnableRetryUntilSuccess"));
    }

    private bool HasRepair() => Directory.EnumerateFiles(Folder["out"], "*", SearchOption.AllDirectories)
        .Any(static file => File.ReadAllText(file).Contains("repair_offsets() ", StringComparison.Ordinal));
}

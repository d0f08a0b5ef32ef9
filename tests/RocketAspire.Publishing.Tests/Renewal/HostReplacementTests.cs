using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Publishing.Tests.Renewal;

public sealed class HostReplacementTests : FolderCase
{
    // The first address is a part of the others.
    private const string Before = "10.0.0.1,10.0.0.11,110.0.0.1";
    private const string After = "10.0.0.5,10.0.0.11,110.0.0.1";
    private const string Switch = "replace-host=10.0.0.1=10.0.0.5";

    private readonly PlanPublisher _publisher;

    public HostReplacementTests() => _publisher = new(Folder["out"], "hosts") { Hosts = Before };

    [Theory]
    [InlineData("2m-2s-sync")]
    [InlineData("dledger")]
    [InlineData("controller")]
    public void The_folder_is_that_of_a_cluster_which_always_had_the_new_address_and_stays_so(string topology)
    {
        var plan = ClusterPlan.Named(topology, "c")!;
        new PlanPublisher(Folder["expected"], "hosts") { Hosts = After }.Publish(plan, "image-tag=5.5.0");
        _publisher.Publish(plan, "image-tag=5.5.0");
        _publisher.Hosts = After;

        var summary = _publisher.Publish(plan, Switch);

        Assert.Matches("(?s)if 10.0.0.1 returns.*name servers 10.0.0.5:9876.*next: .*rocketmq recover .* 10.0.0.5", summary);
        Assert.Equal(FilesOfHosts("expected"), FilesOfHosts("out"));
        var files = Published.Files(Folder["out"]);
        _publisher.Publish(plan, Switch);
        _publisher.Publish(plan);
        Assert.Equal(files, Published.Files(Folder["out"]));
    }

    [Fact]
    public void The_record_knows_each_former_address_until_a_host_has_it_again()
    {
        _publisher.Publish(PlanPublisher.Usual);
        _publisher.Publish(PlanPublisher.Usual, "hosts=" + After, Switch);
        _publisher.Publish(PlanPublisher.Usual, "hosts=10.0.0.6,10.0.0.11,110.0.0.1", "replace-host=10.0.0.5=10.0.0.6");
        Assert.Equal([new("10.0.0.1", "10.0.0.6"), new("10.0.0.5", "10.0.0.6")], _publisher.Record.ReplacedHosts.ToList());

        _publisher.Publish(PlanPublisher.Usual, "replace-host=10.0.0.6=10.0.0.1");

        Assert.Equal([new("10.0.0.5", "10.0.0.1"), new("10.0.0.6", "10.0.0.1")], _publisher.Record.ReplacedHosts.ToList());
    }

    [Theory]
    [InlineData(After, "topology=2m-2s-sync", "publish with --replace-host 10.0.0.1=NEW")]
    [InlineData(After, "replace-host=10.0.0.5=10.0.0.1", "name the lost host first")]
    [InlineData(Before, Switch, "also put 10.0.0.5 in the place of 10.0.0.1")]
    [InlineData(After, "replace-host=10.0.0.9=10.0.0.5", "has no host 10.0.0.9")]
    [InlineData("10.0.0.11,110.0.0.1", "replace-host=10.0.0.1=10.0.0.11", "already has nodes")]
    [InlineData(Before, "replace-host=10.0.0.1=10.0.0.1", "needs only install.sh")]
    [InlineData("10.0.0.5,110.0.0.1", Switch + ",10.0.0.11=10.0.0.5", "an address of its own")]
    [InlineData(After, Switch + ",10.0.0.1=10.0.0.6", "one pair")]
    [InlineData(After, "replace-host=10.0.0.5", "one pair")]
    public void A_wrong_replacement_changes_nothing(string hosts, string given, string reason)
    {
        _publisher.Publish(PlanPublisher.Usual);
        _publisher.Hosts = hosts;

        Assert.Contains(reason, _publisher.Refusal(PlanPublisher.Usual, given));
    }

    private List<(string Path, string Text)> FilesOfHosts(string folder) =>
        [.. Published.Files(Folder[folder]).Where(static file => file.Path != RecordFile.Name)];
}

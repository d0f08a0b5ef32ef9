using RocketAspire.Clusters.Topology;
using RocketAspire.Publishing.Tests.Renewal;

namespace RocketAspire.Publishing.Tests.Guard;

public sealed class GuardFilesTests : FolderCase
{
    private string Settings => string.Concat(
        Published.Files(Folder.Path).Where(static file => file.Path.Contains("broker-a")).Select(static file => file.Text));

    [Theory]
    [InlineData("hosts", "10.0.0.1:10912", "10.0.0.2:11912")]
    [InlineData("compose", "broker-a:10912", "broker-a-s:11912")]
    [InlineData("kubernetes", "broker-a-0.broker-a:10912", "broker-a-1.broker-a:10912")]
    public void Master_and_slave_know_the_replication_port_of_each_other(string kind, string master, string slave)
    {
        new PlanPublisher(Folder.Path, kind).Publish(PlanPublisher.Usual);

        Assert.Contains($"#guard.slaves=broker-a-s={slave}\n", Settings, StringComparison.Ordinal);
        Assert.Contains($"#guard.master={master}\n", Settings, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("180s")]
    [InlineData("60s")]
    public void Compose_gives_new_masters_the_time_for_their_slaves_and_changes_no_published_period(string published)
    {
        var (publisher, file) = (new PlanPublisher(Folder.Path, "compose"), Folder["docker-compose.yml"]);
        publisher.Publish(PlanPublisher.Usual);
        Assert.Equal(2, File.ReadLines(file).Count(static line => line.Contains("180s", StringComparison.Ordinal)));
        var former = File.ReadAllText(file).Replace("180s", published, StringComparison.Ordinal);
        File.WriteAllText(file, former);

        publisher.Publish(PlanPublisher.Usual);

        Assert.Equal(former, File.ReadAllText(file));
    }

    [Theory]
    [InlineData("single")]
    [InlineData("dledger")]
    [InlineData("controller")]
    public void Other_groups_wait_for_no_peer(string topology)
    {
        new PlanPublisher(Folder.Path, "compose").Publish(ClusterPlan.Named(topology, "cluster")!, "image-tag=5.5.0");

        Assert.Contains("brokerName=", Settings, StringComparison.Ordinal);
        Assert.DoesNotMatch("#guard.(slaves|master)", Settings);
    }
}

using RocketAspire.Clusters.Topology;
using static RocketAspire.Publishing.Tests.Renewal.PlanPublisher;

namespace RocketAspire.Publishing.Tests.Renewal;

/// <summary>A publish that names another release of RocketMQ.</summary>
public sealed class ReleaseChangeTests : FolderCase
{
    private PlanPublisher Hosts => new(Folder["out"], "hosts");

    [Fact]
    public void Hosts_get_the_release_before_the_restart()
    {
        Hosts.Publish(Usual, "image-tag=4.9.8");

        var summary = Hosts.Publish(Usual, "image-tag=5.3.3");

        Assert.Matches("unpack RocketMQ 5.3.3 beside 4.9.8 on each host, .*ROCKETMQ_HOME=.* install.sh, .*rocketmq restart", summary);
        Assert.Contains("can't return to 4.9.8", summary);
        Assert.DoesNotContain("without a slave", summary);
        Assert.DoesNotContain("unpack", Hosts.Publish(Usual));
    }

    [Fact]
    public void A_synchronous_master_that_would_stop_waiting_is_named()
    {
        var plan = Usual with { Settings = [new("broker-a", "inSyncReplicas", "1")] };
        Hosts.Publish(plan, "image-tag=4.9.8");

        Assert.Contains("broker-a acknowledge without a slave", Hosts.Publish(plan, "image-tag=5.3.3"));
    }

    [Fact]
    public void Accounts_in_a_file_of_the_former_release_are_not_lost_in_silence()
    {
        var plan = Usual with { Settings = [new(null, "aclEnable", "true")] };
        Hosts.Publish(plan, "image-tag=4.9.7");

        Assert.Contains("copy conf/plain_acl.yml", Hosts.Publish(plan, "image-tag=4.9.8"));
        Assert.DoesNotContain("WARNING: brokers read their accounts", Hosts.Publish(plan));
        Assert.Contains("has no ACL 1.0", Hosts.Refusal(plan, "image-tag=5.3.3"));
        Assert.Contains("no longer read your plain_acl.yml, and serve every client", Hosts.Publish(Usual, "image-tag=5.3.3"));
    }

    [Theory]
    [InlineData("2m-2s-sync", "5.3.3", "5.1.4", "ignores enableRetryTopicV2")]
    [InlineData("controller", "5.1.0", "5.3.3", "don't work together")]
    [InlineData("controller", "5.1.4", "5.1.0", "don't work together")]
    public void A_release_that_cannot_continue_the_stores_is_refused(string topology, string before, string after, string words)
    {
        var (publisher, plan) = (new PlanPublisher(Folder["out"], "compose"), ClusterPlan.Named(topology, "c")!);
        publisher.Publish(plan, "image-tag=" + before);

        Assert.Contains(words, publisher.Refusal(plan, "image-tag=" + after));
    }
}

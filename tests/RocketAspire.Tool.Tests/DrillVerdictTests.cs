using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Drills;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Tool.Tests;

/// <summary>What the settings of Apache's brokers promise, and how the verdict holds them to it.</summary>
public sealed class DrillVerdictTests
{
    private const string Sync = "brokerRole=SYNC_MASTER inSyncReplicas=2";
    private const string Lowering = Sync + " enableAutoInSyncReplicas=true enableSlaveActingMaster=true";
    private const string Controlled = "enableControllerMode=true";
    private const string Reads = "slaveReadEnable=true";

    [Theory]
    [InlineData("5.3.3", Sync, Reads, "it has each acknowledged message", true)]
    [InlineData("4.7.0", "brokerRole=SYNC_MASTER", "", "it has each acknowledged message", true)]
    [InlineData("5.3.3", "brokerRole=SYNC_MASTER", Reads, "with inSyncReplicas=1", false)]
    [InlineData("5.3.3", Lowering, Reads, "with enableAutoInSyncReplicas=true", false)]
    [InlineData("5.3.3", Lowering + " minInSyncReplicas=2", Reads, "it has each acknowledged message", true)]
    [InlineData("5.3.3", Sync + " " + Reads, "", "only with slaveReadEnable=true", false)]
    [InlineData("4.9.8", Sync, "brokerPermission=2", "brokerPermission", false)]
    [InlineData("5.3.3", "", Reads, "messages that it hasn't copied are unreadable", false)]
    [InlineData("5.3.3", Controlled, "", "without allAckInSyncStateSet=true", false)]
    [InlineData("5.3.3", Controlled + " allAckInSyncStateSet=true", "", "a replica that is in sync", true)]
    [InlineData("4.9.8", "enableDLegerCommitLog=true", "", "has each acknowledged message", true)]
    public void An_unreadable_message_fails_the_drill_where_the_settings_promise_each(
        string release, string ofLeader, string ofReplica, string promise, bool fails)
    {
        var verdict = VerdictOf(release, ofLeader, ofReplica) with { Unreadable = 1 };

        Assert.Contains(promise, verdict.Promise.Text, StringComparison.Ordinal);
        Assert.Equal(fails, !verdict.IsPassed);
        Assert.Equal(fails, verdict.Lines.Any(static line => line.StartsWith("  next step", StringComparison.Ordinal)));
    }

    [Fact]
    public void An_asynchronous_slave_that_delivers_nothing_fails_the_drill()
    {
        var verdict = VerdictOf("4.9.8", "", "") with { Unreadable = 51, HasDelivered = false };

        Assert.Equal("failed: no node of broker-a delivered messages during the outage", verdict.Conclusion);
    }

    [Theory]
    [InlineData("5.5.0", Sync, "--offsets-repair true")]
    [InlineData("4.9.8", "aclEnable=true", "can't sign their requests")]
    [InlineData("5.3.3", Sync, "no known defect explains this")]
    public void A_lost_offset_names_the_defect_of_the_release_and_its_remedy(string release, string ofLeader, string words)
    {
        var verdict = VerdictOf(release, ofLeader, Reads) with { LostOffset = "replica had 0 instead of 20", HasAskedReplica = true };

        Assert.False(verdict.IsPassed);
        Assert.Contains(verdict.Lines, line => line.Contains(words, StringComparison.Ordinal));
    }

    [Fact]
    public void A_lost_message_on_DLedger_of_5_3_3_names_the_defect_of_its_queues()
    {
        var verdict = VerdictOf("5.3.3", "enableDLegerCommitLog=true", "") with { Lost = 2 };

        Assert.Contains(verdict.Lines, static line => line.Contains("recheckReputOffsetFromCq", StringComparison.Ordinal));
    }

    [Fact]
    public void A_missing_election_is_not_blamed_on_the_copying_of_topics()
    {
        var verdict = VerdictOf("5.3.3", Controlled, "") with { Successor = null, HasDelivered = false, Unreadable = 40 };

        Assert.Contains(verdict.Lines, static line => line.Contains("no known defect explains this", StringComparison.Ordinal));
    }

    private static DrillVerdict VerdictOf(string release, string ofLeader, string ofReplica)
    {
        var group = new ReplicaGroup(Node("leader", ofLeader), [Node("replica", ofReplica)], IsComplete: true);
        var promise = GroupPromise.Of(group, size: 3, electsUnclean: false);
        return new(new(group, [], promise), "stopped") { HasDelivered = true, Successor = promise.Elects ? "replica" : null };

        ReplicaNode Node(string name, string settings)
        {
            var pairs = $"brokerName=broker-a {settings}".Trim().Split(' ').Select(static pair => pair.Split('='));
            var file = PropertiesFile.From(pairs.ToDictionary(static pair => pair[0], static pair => pair[1]));
            return new(new(name, "127.0.0.1", file), "", "", new Dictionary<string, string> { ["brokerVersionDesc"] = "V" + release });
        }
    }
}

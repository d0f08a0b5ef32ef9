using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

public sealed class TablePacerTests
{
    [Fact]
    public void New_retry_topics_of_a_large_table_share_one_run_and_other_changes_never_wait()
    {
        var time = new ManualTimeProvider();
        var options = new BrokerOptions { BrokerName = "broker-a", Store = TestBroker.StoreIn("unused") };
        var topics = new TopicConfigTable(new LiveOptions(options), time);
        var runs = 0;
        using var pacer = new TablePacer(topics, () => runs++, time);
        AddRetryTopic("in a small table");
        Assert.Equal(1, runs);

        topics.Put([.. Enumerable.Range(0, TablePacer.LeastPacedEntries).Select(static i => new TopicConfig { TopicName = $"t{i}" })]);
        for (var i = 0; i < 100; i++) AddRetryTopic($"group-{i}");
        Assert.Equal(2, runs);
        time.Advance(TablePacer.LongestPause);
        Assert.Equal(3, runs);

        AddRetryTopic("waits");
        topics.GetOrCreate(TopicNames.Dlq("gets a message now"), 1, PermName.ReadWrite, 0);
        Assert.Equal(4, runs);

        void AddRetryTopic(string group) => topics.GetOrCreate(TopicNames.Retry(group), 1, PermName.ReadWrite, 0, mayWait: true);
    }
}

using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Tests;

public sealed class InternalTopicTests
{
    /// <summary>The broker obeys the records of these topics.</summary>
    [Fact]
    public async Task No_producer_sends_to_a_topic_of_the_engines_own_records()
    {
        var topics = typeof(TopicNames).GetFields()
            .Select(static field => field.GetValue(null) as string ?? "")
            .Where(static name => name.StartsWith("RMQ_SYS_ROCKETASPIRE_", StringComparison.Ordinal) && name != TopicNames.Probe)
            .ToList();
        await using var broker = await TestBroker.StartAsync();

        Assert.Contains(TopicNames.QueueEnds, topics);
        foreach (var topic in topics)
            Assert.Equal((topic, ResponseCode.NoPermission), (topic, (await broker.SendAsync(topic, "0 5000000 orders\n")).Code));
    }
}

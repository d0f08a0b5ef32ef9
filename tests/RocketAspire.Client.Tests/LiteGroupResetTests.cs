using RocketAspire.Protocol.Bodies;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class LiteGroupResetTests
{
    [Fact]
    public async Task The_admin_sees_and_resets_a_group_that_reads_lite_topics()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("");
        var topic = await cluster.TopicAsync(type: "LITE");
        var bound = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["+" + GroupAttributes.LiteBindTopic] = topic };
        cluster.Broker().Tables.Groups.Put(new() { GroupName = "g", Attributes = bound });
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        foreach (var name in (string[])["a", "b"])
        {
            var properties = new Dictionary<string, string> { [Protocol.Messages.MessageProperties.LiteTopic] = name };
            await producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()) { Properties = properties }, Ct);
        }

        var groups = cluster.Admin.Groups;

        await groups.ResetOffsetsAsync(topic, "g", null, maySkip: false, Ct);
        Assert.Equal(2, (await groups.GetProgressAsync("g", topic, Ct)).Backlog);
        await groups.ResetOffsetsAsync(topic, "g", null, maySkip: true, Ct);
        Assert.Equal(0, (await groups.GetProgressAsync("g", topic, Ct)).Backlog);
        await groups.ResetOffsetsAsync(topic, "g", DateTimeOffset.UnixEpoch, maySkip: false, Ct);
        Assert.Equal(2, (await groups.GetProgressAsync("g", topic, Ct)).Backlog);
    }
}

using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Tests.Raft.Metadata;

public sealed class ScaleTests
{
    [Fact]
    public async Task A_new_topic_adds_only_itself_to_the_log_however_many_there_are()
    {
        const int Topics = 1000;
        await using var node = await MetadataNode.OpenAsync(new PowerLossDevice());
        node.Store.Appended += () => node.Store.SetConfirmOffset(node.Store.MaxPhysicalOffset);
        await node.LeadAsync(1);

        for (var i = 0; i < Topics; i++) Assert.Null(await node.PutTopicAsync($"topic-{i}"));

        Assert.Equal(Topics, node.Records);
        Assert.InRange(node.Store.MaxPhysicalOffset / Topics, 1, 1000);
    }
}

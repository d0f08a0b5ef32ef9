using System.Text.Json;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests.Admin;

/// <summary>Several topics or groups in one request, as tools of 5.5.1 delete them.</summary>
public sealed class BulkDeletionTests : BrokerTest
{
    [Fact]
    public async Task Topics_go_together_and_none_when_one_can_not_go()
    {
        foreach (var topic in new[] { "a", "b", "c" }) await Broker.CreateTopicAsync(topic);
        Assert.Equal(ResponseCode.InvalidParameter, (await DeleteAsync("a", "TBW102")).Code);
        Assert.NotNull(Broker.Node.Tables.Topics.Find("a"));
        await DeleteAsync("a", "b", "never-there").SucceedsAsync();
        Assert.Equal([false, false, true], new[] { "a", "b", "c" }.Select(topic => Broker.Node.Tables.Topics.Find(topic) is not null));
        Assert.Equal(ResponseCode.InvalidParameter, (await Broker.InvokeAsync(RequestCode.DeleteTopicInBrokerList, null, [1])).Code);

        Task<RemotingCommand> DeleteAsync(params string[] topics) =>
            Broker.InvokeAsync(RequestCode.DeleteTopicInBrokerList, null, new TopicList(topics).Encode());
    }

    [Fact]
    public async Task Groups_go_together_with_their_progress_if_asked_for()
    {
        foreach (var group in new[] { "a", "b", "c" }) await Broker.CommittedAsync(group, "orders", 0, 9);
        await DeleteAsync(cleanOffset: true, "a", "b").SucceedsAsync();
        await DeleteAsync(cleanOffset: false, "c").SucceedsAsync();
        var tables = Broker.Node.Tables;
        Assert.All(new[] { "a", "b", "c" }, group => Assert.Null(tables.Groups.Peek(group)));
        Assert.Equal([-1L, -1, 9], new[] { "a", "b", "c" }.Select(group => tables.ConsumerOffsets.Query(group, "orders", 0)));

        Task<RemotingCommand> DeleteAsync(bool cleanOffset, params string[] groups) => Broker.InvokeAsync(
            RequestCode.DeleteSubscriptiongroupList,
            null,
            JsonSerializer.SerializeToUtf8Bytes(new { cleanOffset, groupNameList = groups }));
    }
}

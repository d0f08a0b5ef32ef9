using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests.Admin;

/// <summary>Several topics or groups in one request, as tools of 5.5.1 delete them.</summary>
public sealed class BulkDeletionTests
{
    [Fact]
    public async Task Topics_go_together_and_none_when_one_can_not_go()
    {
        await using var broker = await TestBroker.StartAsync();
        foreach (var topic in new[] { "a", "b", "c" }) await broker.CreateTopicAsync(topic);
        Assert.Equal(ResponseCode.InvalidParameter, (await DeleteAsync("a", "TBW102")).Code);
        Assert.NotNull(broker.Node.Tables.Topics.Find("a"));
        Assert.Equal((ResponseCode.Success, null), await ResultAsync(DeleteAsync("a", "b", "never-there")));
        Assert.Equal([false, false, true], new[] { "a", "b", "c" }.Select(topic => broker.Node.Tables.Topics.Find(topic) is not null));
        Assert.Equal(ResponseCode.InvalidParameter, (await broker.InvokeAsync(RequestCode.DeleteTopicInBrokerList, null, [1])).Code);

        Task<RemotingCommand> DeleteAsync(params string[] topics) =>
            broker.InvokeAsync(RequestCode.DeleteTopicInBrokerList, null, new TopicList(topics).Encode());
    }

    [Fact]
    public async Task Groups_go_together_with_their_progress_if_asked_for()
    {
        await using var broker = await TestBroker.StartAsync();
        foreach (var group in new[] { "a", "b", "c" }) await broker.CommittedAsync(group, "orders", 0, 9);
        Assert.Equal((ResponseCode.Success, null), await ResultAsync(DeleteAsync(cleanOffset: true, "a", "b")));
        Assert.Equal((ResponseCode.Success, null), await ResultAsync(DeleteAsync(cleanOffset: false, "c")));
        var tables = broker.Node.Tables;
        Assert.All(new[] { "a", "b", "c" }, group => Assert.Null(tables.Groups.Peek(group)));
        Assert.Equal([-1L, -1, 9], new[] { "a", "b", "c" }.Select(group => tables.ConsumerOffsets.Query(group, "orders", 0)));

        Task<RemotingCommand> DeleteAsync(bool cleanOffset, params string[] groups) =>
            broker.InvokeAsync(RequestCode.DeleteSubscriptiongroupList, null, new GroupDeletionList(groups, cleanOffset).Encode());
    }

    private static async Task<(int, string?)> ResultAsync(Task<RemotingCommand> request) => ((await request).Code, (await request).Remark);
}

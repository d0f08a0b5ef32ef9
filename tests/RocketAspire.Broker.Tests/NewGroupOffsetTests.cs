using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Broker.Tests.Releases;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

public sealed class NewGroupOffsetTests
{
    [Theory]
    [InlineData(null, true, ResponseCode.Success, 2)]
    [InlineData(null, false, ResponseCode.SubscriptionGroupNotExist, -1)]
    [InlineData("5.3", true, ResponseCode.SubscriptionGroupNotExist, -1)]
    public async Task The_offset_of_a_new_group_is_stored_where_groups_are_created_automatically(
        string? release, bool creates, int code, long stored)
    {
        await using var broker = await ReleaseBroker.StartAsync(release, $"autoCreateSubscriptionGroup={creates}");
        await broker.CreateTopicAsync("orders");

        Assert.Equal((code, stored), (await CommitAsync(broker), broker.OffsetOf("orders")));
    }

    [Fact]
    public async Task The_name_of_a_deleted_group_counts_as_new_after_ten_minutes()
    {
        var time = new ManualTimeProvider();
        await using var broker = await TestBroker.StartAsync(time: time);
        await broker.CreateTopicAsync("orders");
        await broker.CreateGroupAsync();
        var deletion = new DeleteSubscriptionGroupRequestHeader(PopClient.Group, true);
        await broker.InvokeAsync(RequestCode.DeleteSubscriptiongroup, deletion);

        time.AdvanceInSteps(TimeSpan.FromMinutes(9), TimeSpan.FromMinutes(1));
        Assert.Equal((ResponseCode.SubscriptionGroupNotExist, -1), (await CommitAsync(broker), broker.OffsetOf("orders")));
        time.AdvanceInSteps(TimeSpan.FromMinutes(2), TimeSpan.FromMinutes(1));
        Assert.Equal((ResponseCode.Success, 2), (await CommitAsync(broker), broker.OffsetOf("orders")));
    }

    private static async Task<int> CommitAsync(TestBroker broker)
    {
        var header = new UpdateConsumerOffsetRequestHeader(PopClient.Group, "orders", 0, 2);
        // The broker closes idle connections when the clock moves.
        return (await broker.InvokeAsync(RequestCode.UpdateConsumerOffset, header, broker.NewClient())).Code;
    }
}

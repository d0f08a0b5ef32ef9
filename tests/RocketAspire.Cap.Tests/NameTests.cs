namespace RocketAspire.Cap.Tests;

public sealed class NameTests
{
    [Fact]
    public void Groups_have_a_valid_name_for_each_topic_that_is_short_enough_for_retries()
    {
        Assert.Equal("cap_queue_shop_v1-order_created", CapNames.Group("cap.queue.shop.v1", "order_created"));
        string[] groups = ["商店", "酒店", "my shop", "my/shop", new('a', 200), new('a', 201)];
        var names = groups.Select(static group => CapNames.Group(group, "order_created")).ToList();
        Assert.Equal(groups.Length, names.Distinct().Count());
        Assert.All(names, static name => Assert.Matches("^[a-zA-Z0-9_-]{1,120}$", name.Length <= 120 ? name : $"{name}: too long"));
    }

    [Theory]
    [InlineData("a.b", "a_b", "the groups 'a.b' and 'a_b' of the subscription 'order' would both use the consumer group 'a_b-order'")]
    [InlineData("a", "b", null)]
    public void Two_groups_that_would_share_their_messages_are_refused(string first, string second, string? reason)
    {
        var found = CapNames.WhyImpossible([(first, "order"), (second, "order")], new RocketMQCapOptions());
        if (reason is null) Assert.Null(found);
        else Assert.StartsWith(reason, found, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("order created", "allowing only")]
    [InlineData("order.#", "wildcard")]
    public void Names_that_no_topic_can_have_are_refused(string name, string reason) =>
        Assert.Contains(reason, CapNames.WhyImpossible([("a", name)], new RocketMQCapOptions())!, StringComparison.Ordinal);
}

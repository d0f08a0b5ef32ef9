using RocketAspire.Broker.Popping;
using RocketAspire.Client;

namespace RocketAspire.Broker.Tests.Popping;

public sealed class PopInvariantsTests
{
    private readonly PopQueue _queue = new("orders", "billing", 0) { Next = 10 };

    [Fact]
    public void A_pop_may_pass_over_messages() => Assert.Null(PopInvariants.OfHandOut(_queue, 10, [11, 14], 20));

    [Theory]
    [InlineData(9, new long[] { 9, 10 }, 11)]
    [InlineData(10, new long[] { 9 }, 11)]
    [InlineData(10, new long[] { 11, 11 }, 12)]
    [InlineData(10, new long[] { 10, 11 }, 11)]
    public void A_pop_takes_no_message_twice(long start, long[] messages, long next) => Assert.StartsWith(
        "the group billing in orders/0 has popped up to 10",
        PopInvariants.OfHandOut(_queue, start, messages, next),
        StringComparison.Ordinal);

    [Fact]
    public void Invisible_messages_belong_to_check_points()
    {
        Assert.Null(PopInvariants.OfCount(_queue));
        _queue.Finished(1);
        Assert.Contains("counts -1 invisible messages", PopInvariants.OfCount(_queue), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broker_whose_check_has_failed_tells_why_and_acknowledges_nothing()
    {
        await using var broker = await PopTests.StartAsync();
        await PopTests.FillAsync(broker, 1);

        broker.Node.Store.Invariants.Break("a reason");

        Assert.Equal(("a reason", "an internal check has failed: a reason"), (await broker.Node.Failed, broker.Node.StoreProblem));
        Assert.Equal(ResponseCode.ServiceNotAvailable, (await broker.SendAsync("orders", "m")).Code);
        Assert.NotEqual(ResponseCode.Success, (await broker.PopAsync(PopClient.PopHeader("orders"))).Code);
    }
}

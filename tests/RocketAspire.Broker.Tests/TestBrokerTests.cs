namespace RocketAspire.Broker.Tests;

public sealed class TestBrokerTests
{
    [Fact]
    public async Task Message_time_moves_only_when_the_test_moves_it_and_is_the_same_for_all_its_brokers()
    {
        await using var first = await TestBroker.StartAsync();
        var start = first.NowMs;
        await first.AdvanceAsync(ms: 5);

        await using var second = await TestBroker.StartAsync();
        await second.SentAsync("orders", "m");

        Assert.Equal(start + 5, Assert.Single(await second.PulledAsync("orders")).StoreTimestamp);
    }

    [Fact]
    public async Task A_broker_can_be_neither_started_nor_used_outside_of_a_test()
    {
        await using var broker = await TestBroker.StartAsync();

        await RefusedOutsideAsync(static () => TestBroker.StartAsync());
        await RefusedOutsideAsync(() => broker.CreateTopicAsync("orders"));
    }

    private static async Task RefusedOutsideAsync(Func<Task> action)
    {
        Task outside;
        using (ExecutionContext.SuppressFlow()) outside = Task.Run(action);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => outside);
        Assert.Contains("belongs to one test", error.Message, StringComparison.Ordinal);
    }
}

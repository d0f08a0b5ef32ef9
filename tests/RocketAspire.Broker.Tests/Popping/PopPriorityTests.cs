using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests.Popping;

public sealed class PopPriorityTests
{
    private const string Topic = "tickets";
    private const int Queues = 4;

    [Fact]
    public async Task A_priority_is_a_queue_and_one_above_the_last_queue_is_the_last()
    {
        await using var broker = await StartAsync();
        var queues = new List<int>();
        foreach (var priority in new[] { 0, 2, 3, 10 }) queues.Add(await SentAsync(broker, priority));
        Assert.Equal([0, 2, 3, 3], queues);
        Assert.Equal("10", MessageProperties.Get((await broker.PulledAsync(Topic, 3))[1].Properties.Span, MessageProperties.Priority));
    }

    [Fact]
    public async Task A_delayed_or_ordered_message_has_no_priority()
    {
        await using var broker = await StartAsync();
        var sent = await broker.SentAsync(
            Topic,
            "ordered",
            queueId: 1,
            TestBroker.Properties((MessageProperties.Priority, "3"), (MessageProperties.ShardingKey, "a"))
        );
        Assert.Equal(1, sent.QueueId);
        Assert.Null(MessageProperties.Get((await broker.PulledAsync(Topic, 1))[0].Properties.Span, MessageProperties.Priority));
    }

    [Theory]
    [InlineData(true, "3 2 1 0")]
    [InlineData(false, "0 1 2 3")]
    public async Task Pops_take_the_highest_priority_first(bool isAscending, string order)
    {
        await using var broker = await StartAsync(pop => pop with { PriorityOrderAsc = isAscending });
        await FillAsync(broker, each: 3);
        var expected = order.Split(' ').SelectMany(static priority => Enumerable.Repeat(priority, 3));
        var popped = new List<string>();
        for (var i = 0; i < 3 * Queues; i++) popped.Add(Assert.Single(await broker.PoppedAsync(PopHeader(Topic, max: 1))).Text);
        Assert.Equal(expected, popped);
    }

    [Fact]
    public async Task A_group_may_treat_all_priorities_alike()
    {
        await using var broker = await StartAsync();
        await broker.PutGroupAsync(new() { GroupName = Group, Attributes = new() { ["+" + GroupAttributes.PriorityFactor] = "0" } });
        Assert.Equal(0, GroupAttributes.PriorityFactorOf(broker.Node.Tables.Groups.Peek(Group)));
        await FillAsync(broker, each: 25);
        var popped = new List<string>();
        for (var i = 0; i < 25; i++) popped.Add(Assert.Single(await broker.PoppedAsync(PopHeader(Topic, max: 1))).Text);
        Assert.True(popped.Distinct().Count() > 1, "all came from one queue");
    }

    [Theory]
    [InlineData(0, "2 1 0 3")]
    [InlineData(100, "3 2 1 0")]
    public async Task Messages_that_come_again_are_last_or_first(int probability, string order)
    {
        await using var broker = await StartAsync(pop => pop with { PopFromRetryProbabilityForPriority = probability });
        await FillAsync(broker, each: 1);
        Assert.Equal("3", Assert.Single(await broker.PoppedAsync(PopHeader(Topic, max: 1, invisibleMs: Brief))).Text);
        await broker.PassInvisibleTimeAsync();
        var popped = new List<string>();
        for (var i = 0; i < Queues; i++) popped.Add(Assert.Single(await broker.PoppedAsync(PopHeader(Topic, max: 1))).Text);
        Assert.Equal(order.Split(' '), popped);
    }

    [Fact]
    public async Task Messages_that_come_again_keep_their_priority_in_queues_of_their_own()
    {
        await using var broker = await StartAsync(static pop => pop with { UseSeparateRetryQueue = true });
        await FillAsync(broker, each: 1);
        Assert.Equal(["3", "2", "1", "0"], (await broker.PoppedAsync(PopHeader(Topic, invisibleMs: Brief))).Select(static m => m.Text));
        var retries = PopTopics.Retry(Topic, Group, false);
        await broker.PassInvisibleTimeAsync();
        Assert.All(Enumerable.Range(0, Queues), queueId => Assert.Equal(1, broker.Store.QueueBounds(retries, queueId).Max));
        Assert.Equal(["3", "2", "1", "0"], (await broker.PoppedAsync(PopHeader(Topic))).Select(static m => m.Text));
    }

    private static async Task<TestBroker> StartAsync(Func<PopOptions, PopOptions>? change = null)
    {
        var broker = await TestBroker.StartAsync(options => options with { Pop = change?.Invoke(options.Pop) ?? options.Pop });
        await broker.CreateGroupAsync();
        await broker.CreateTopicAsync(Topic, Queues, attributes: "+message.type=PRIORITY");
        return broker;
    }

    private static async Task<int> SentAsync(TestBroker broker, int priority) =>
        (await broker.SentAsync(Topic, $"{priority}", properties: TestBroker.Properties((MessageProperties.Priority, $"{priority}"))))
            .QueueId;

    private static async Task FillAsync(TestBroker broker, int each)
    {
        for (var priority = 0; priority < Queues; priority++)
        {
            for (var i = 0; i < each; i++) await SentAsync(broker, priority);
        }
    }
}

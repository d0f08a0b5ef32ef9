using System.Collections.Concurrent;
using RocketAspire.Client.Tests.Popping;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>A member without a setting consumes in order when a broker lists its group as ordered.</summary>
public sealed class DeclaredOrderTests : OnEmbeddedCluster
{
    private const string Topic = "Orders";
    private const string Group = "parcels";
    private const string Follows = "is declared as ordered, so this member consumes in order";

    private readonly ConcurrentQueue<string> _calls = [];
    private int _questions;

    private RocketMQConsumerOptions Options => Cluster.Consumer(Topic, Group) with
    {
        SuspendTime = TimeSpan.FromMilliseconds(20),
        RebalanceInterval = TimeSpan.FromMilliseconds(200),
        LoggerFactory = Logs,
    };

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await Cluster.TopicAsync(1, Topic);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_default_consumer_keeps_the_order_and_the_groups_retry_limit(bool pops)
    {
        await DeclareAsync();
        await SendAsync("a", "bad", "b");

        await using var consumer = await StartAsync(Options with { Pop = pops });

        await CalledAsync("a", "bad", "bad", "bad", "b");
        Assert.Equal("bad", Received.Text(Assert.Single(await Cluster.ReadAsync(TopicNames.Dlq(Group), 1))));
    }

    [Fact]
    public async Task A_batch_handler_follows_too()
    {
        await DeclareAsync();
        await SendAsync("a", "bad", "b");

        await using var consumer = await RocketMQConsumer.StartBatchAsync(Options with { ConsumeBatchSize = 2 }, (messages, _) =>
        {
            _calls.Enqueue(string.Join('+', messages.Select(Received.Text)));
            return new(_calls.Count == 1 ? ConsumeResult.SuspendAfter(TimeSpan.Zero) : ConsumeResult.Success);
        }, Ct);

        await CalledAsync("a+bad", "a+bad", "b");
    }

    [Fact]
    public async Task A_receiver_gets_nothing_more_of_a_queue_until_it_has_settled_its_message()
    {
        await DeclareAsync();
        await SendAsync("a", "b");
        await using var receiver = await RocketMQReceiver.StartAsync(
            new() { NameServers = Cluster.NameServers, Group = Group, Subscriptions = [Topic] }, Ct);

        var first = Assert.Single(await receiver.ReceiveAsync(1, Eventually.Limit, Ct));
        Assert.Empty(await receiver.ReceiveAsync(1, TimeSpan.Zero, Ct));
        await receiver.CompleteAsync(first, Ct);

        Assert.Equal("b", Received.Text(Assert.Single(await receiver.ReceiveAsync(1, Eventually.Limit, Ct))));
    }

    [Fact]
    public async Task An_explicit_false_wins()
    {
        await DeclareAsync();
        await SendAsync("bad", "b");

        await using var consumer = await StartAsync(Options with { Orderly = false, Concurrency = 1 });

        await CalledAsync("bad", "b");
        Assert.False(Logs.Contains(Follows));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_running_consumer_follows_a_group_that_is_declared_later(bool pops)
    {
        await using var consumer = await StartAsync(Options with { Pop = pops });
        await SendAsync("a");
        await CalledAsync("a");

        await DeclareAsync();
        await Eventually.TrueAsync("the change", () => Logs.Contains(Follows), Eventually.LongestHold);
        await Eventually.TrueAsync("ordered queues", () => consumer.Queues.All(static queue => queue.IsOrdered));
        await SendAsync("bad", "b");

        await CalledAsync("a", "bad", "bad", "bad", "b");
    }

    [Theory]
    [InlineData(false, ResponseCode.SystemBusy)]
    [InlineData(true, ResponseCode.SystemBusy)]
    [InlineData(false, ResponseCode.SubscriptionGroupNotExist)]
    public async Task A_consumer_reads_nothing_before_its_broker_has_answered(bool pops, int code)
    {
        await DeclareAsync();
        await SendAsync("bad", "b");

        await using var consumer = await StartAsync(await RelayedAsync(number => number <= 2 ? code : null) with { Pop = pops });

        await CalledAsync("bad", "bad", "bad", "b");
    }

    [Theory]
    [InlineData(ResponseCode.NoPermission)]
    [InlineData(ResponseCode.RequestCodeNotSupported)]
    public async Task A_broker_that_does_not_tell_is_asked_once_and_leaves_the_consumer_unordered(int code)
    {
        await DeclareAsync();
        await SendAsync("a");

        await using var consumer = await StartAsync(await RelayedAsync(_ => code));

        await CalledAsync("a");
        await consumer.SubscribeAsync(await Cluster.TopicAsync(1), Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        Assert.Equal(1, _questions);
        Assert.Empty(Logs.Warnings);
    }

    [Fact]
    public async Task A_broadcast_has_the_default_limit_when_the_broker_hides_that_of_the_group()
    {
        await DeclareAsync();
        await SendAsync("bad", "b");
        var options = await RelayedAsync(static number => number == 1 ? null : ResponseCode.NoPermission);

        await using var consumer = await StartAsync(
            options with { MessageModel = MessageModel.Broadcasting, ConsumeFromWhere = ConsumeFromWhere.FirstOffset });

        await CalledAsync([.. Enumerable.Repeat("bad", 17), "b"]);
    }

    [Fact]
    public async Task A_service_that_always_answers_the_question_with_an_error_still_delivers()
    {
        await SendAsync("a");

        await using var consumer = await StartAsync(await RelayedAsync(static _ => ResponseCode.SystemError));

        await CalledAsync("a");
    }

    private async Task DeclareAsync() => await Cluster.Admin.Groups.CreateOrUpdateAsync(
        new() { GroupName = Group, ConsumeMessageOrderly = true, RetryMaxTimes = 2 }, cancellationToken: Ct);

    private async Task SendAsync(params string[] texts)
    {
        foreach (var text in texts) await Producer.SendAsync(Message(Topic, text), Ct);
    }

    /// <param name="refusal">Gets the number of a question about the group. Null lets the broker answer.</param>
    private async Task<RocketMQConsumerOptions> RelayedAsync(Func<int, int?> refusal) => Options with
    {
        NameServers = await Cluster.RelayAsync(async (request, forward) =>
        {
            if (request.Code != RequestCode.GetSubscriptiongroupConfig) return await forward();
            return refusal(Interlocked.Increment(ref _questions)) is { } code ? request.CreateResponse(code) : await forward();
        }),
    };

    private ValueTask<RocketMQConsumer> StartAsync(RocketMQConsumerOptions options) => RocketMQConsumer.StartAsync(options, (message, _) =>
    {
        _calls.Enqueue(Received.Text(message));
        return new(Received.Text(message) == "bad" ? ConsumeResult.RetryLater : ConsumeResult.Success);
    }, Ct);

    private async Task CalledAsync(params string[] expected)
    {
        await Eventually.TrueAsync($"{expected.Length} calls", () => _calls.Count >= expected.Length);
        Assert.Equal(expected, _calls);
    }
}

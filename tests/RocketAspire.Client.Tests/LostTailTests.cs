using System.Text;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>
/// A broker that behaves like Apache's loses the last six of ten messages, keeps the group's offset, and gives their offsets to new ones.
/// A relay keeps the consumers away until then.
/// </summary>
public sealed class LostTailTests : IAsyncLifetime
{
    private const string Topic = "Orders";
    private const string Group = "billing";
    private const int Kept = 4;
    private const int Read = 10;

    private static readonly MessageQueue Queue = new(Topic, "broker-a", 0);

    private readonly Received _received = new();
    private readonly CollectedLogs _logs = new();
    private EmbeddedCluster _cluster = null!;
    private NetworkRelay _relay = null!;
    private long _keptBytes;

    private RocketMQConsumerOptions Options => _cluster.Consumer(Topic, Group) with
    {
        NameServers = _relay.NameServers,
        PollTimeout = TimeSpan.FromSeconds(1),
        PersistInterval = TimeSpan.FromMilliseconds(100),
        RebalanceInterval = TimeSpan.FromMilliseconds(300),
        LoggerFactory = _logs,
    };

    public async ValueTask InitializeAsync()
    {
        _cluster = await EmbeddedCluster.StartWithAsync("behaveLike=5.3");
        _relay = _cluster.StartRelay();
        await _cluster.TopicAsync(queues: 1, Topic);
        await SendAsync("kept", Kept);
        _keptBytes = _cluster.Broker().Store.MaxPhysicalOffset;
        await SendAsync("lost", Read - Kept, tag: "other");
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData("plain", 3)]
    [InlineData("plain", 6)]
    [InlineData("ordered", 9)]
    [InlineData("broadcast", 9)]
    [InlineData("filter", 9)]
    public async Task A_running_consumer_receives_each_new_message_once(string kind, int count)
    {
        var options = kind switch
        {
            "ordered" => Options with { Orderly = true },
            "broadcast" => Options with { MessageModel = MessageModel.Broadcasting },
            "filter" => Options with { Subscriptions = [TopicSubscription.Tags(Topic, "order")] },
            _ => Options,
        };
        await using var consumer = await StartAsync(options);
        var before = kind == "filter" ? Kept : Read;
        await _received.HasAsync(before);
        if (kind != "broadcast") await HasProgressAsync(Read);

        var later = await ReplaceTailAsync(count);

        await _received.HasAsync(before + count);
        if (kind != "broadcast") await HasProgressAsync(Kept + count);
        Assert.Equal(later, _received.Texts.Skip(before).Order());
        Assert.True(_logs.Contains($"has lost the messages of queue {Queue} from offset {Kept} on"), _logs.ToString());
    }

    [Fact]
    public async Task A_member_that_has_fetched_nothing_since_its_start_goes_back_too()
    {
        await using (await StartAsync(Options)) await HasProgressAsync(Read);
        await using var consumer = await StartAsync(Options);

        var later = await ReplaceTailAsync(9);

        await _received.HasAsync(Read + 9);
        Assert.Equal(later, _received.Texts.Skip(Read).Order());
    }

    [Fact]
    public async Task A_paused_member_that_stops_leaves_the_new_messages_to_the_next_one()
    {
        List<string> later;
        await using (var paused = await StartAsync(Options))
        {
            await HasProgressAsync(Read);
            paused.Pause();
            later = await ReplaceTailAsync(9);
            await HasProgressAsync(Kept);
        }

        await using var next = await StartAsync(Options);

        await _received.HasAsync(Read + 9);
        Assert.Equal(later, _received.Texts.Skip(Read).Order());
    }

    [Theory]
    [InlineData("*")]
    [InlineData("order")]
    public async Task A_member_whose_queue_has_gone_to_another_one_reads_what_that_one_skips(string tag)
    {
        var owner = new NamedOwner { Name = "first" };
        var options = Options with { AllocateStrategy = owner, Subscriptions = [TopicSubscription.Tags(Topic, tag)] };
        await using var first = await StartAsync(options with { InstanceName = "first" });
        await HasProgressAsync(Read);

        var later = await ReplaceTailAsync(9, restores: false);
        owner.Name = "second";
        await using var second = await StartAsync(options with { InstanceName = "second", NameServers = _cluster.NameServers });
        await HasProgressAsync(Kept + 9);
        _relay.Restore();

        await Eventually.TrueAsync("all new messages", () => !later.Except(_received.Texts).Any());
        await Eventually.TrueAsync("the queue to have one owner", () => !first.Assignment.Contains(Queue), TimeSpan.FromSeconds(40));
    }

    [Fact]
    public async Task An_ordered_member_reads_what_the_owner_has_skipped_only_after_the_owner_has_given_the_queue_up()
    {
        var owner = new NamedOwner { Name = "first" };
        var options = Options with { AllocateStrategy = owner, Orderly = true };
        await using var first = await StartAsync(options with { InstanceName = "first" });
        await HasProgressAsync(Read);
        var later = await ReplaceTailAsync(9, restores: false);
        owner.Name = "second";
        var handler = new HeldHandler();
        await using var second = await RocketMQConsumer.StartAsync(
            options with { InstanceName = "second", NameServers = _cluster.NameServers }, handler.HandleAsync, Ct);
        await handler.Entered.SoonAsync();

        _relay.Restore();
        await Eventually.TrueAsync("the owner's release", () => !second.Assignment.Contains(Queue), Eventually.LongestHold);
        var readMeanwhile = _received.Count - Read;
        handler.Release();

        await _received.HasAsync(Read + later.Count);
        Assert.Equal(0, readMeanwhile);
        Assert.Equal(later, _received.Texts.Skip(Read));
        await Eventually.TrueAsync("the queue's return", () => second.Assignment.Contains(Queue), Eventually.LongestHold);
    }

    [Fact]
    public async Task An_application_that_commits_by_itself_and_has_not_yet_done_so_gets_a_lower_offset_too()
    {
        await using (await StartAsync(Options)) await HasProgressAsync(Read);
        var options = new RocketMQLitePullOptions
        {
            NameServers = _relay.NameServers,
            Group = Group,
            Subscriptions = [Topic],
            AutoCommit = false,
            RouteInterval = TimeSpan.FromSeconds(1),
        };
        await using var reader = await RocketMQLitePullConsumer.StartAsync(options, Ct);
        await reader.WaitUntilAssignedAsync(Ct);

        await ReplaceTailAsync(9);

        await HasProgressAsync(Kept);
    }

    [Fact]
    public async Task A_broken_connection_without_a_loss_repeats_nothing()
    {
        await using var consumer = await StartAsync(Options);
        await HasProgressAsync(Read);

        _relay.Refuse(_cluster.Address());
        await SendAsync("new", 3);
        _relay.Restore();

        await HasProgressAsync(Read + 3);
        Assert.Equal(Read + 3, _received.Count);
        Assert.False(_logs.Contains("has lost"), _logs.ToString());
    }

    [Theory]
    [InlineData(2)]
    [InlineData(13)]
    public async Task An_operators_reset_after_the_loss_holds(int offset)
    {
        await using var consumer = await StartAsync(Options);
        await HasProgressAsync(Read);
        await ReplaceTailAsync(9, restores: false);

        var reset = new ExtFields { ["topic"] = Topic, ["group"] = Group, ["queueId"] = "0", ["offset"] = $"{offset}" };
        (reset["timestamp"], reset["isForce"]) = ("0", "true");
        var request = RemotingCommand.CreateRequest(RequestCode.InvokeBrokerToResetOffset, reset);
        await _cluster.Connection.DemandAsync(_cluster.Address(), request, Ct);
        await SendAsync("last", 1);
        _relay.Restore();

        await HasProgressAsync(14);
        Assert.Equal(Enumerable.Range(offset, 14 - offset), _received.Messages.Skip(Read).Select(static m => (int)m.QueueOffset).Order());
    }

    private async Task<RocketMQConsumer> StartAsync(RocketMQConsumerOptions options)
    {
        var consumer = await RocketMQConsumer.StartAsync(options, _received.HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        return consumer;
    }

    private Task HasProgressAsync(long offset) =>
        Eventually.TrueAsync($"the group at {offset}", async () => await _cluster.ProgressAsync(Group, Queue) == offset);

    private async Task<List<string>> ReplaceTailAsync(int count, bool restores = true)
    {
        _relay.Refuse(_cluster.Address());
        await _cluster.Broker().Store.TruncateAsync(_keptBytes);
        await _cluster.StopBrokerAsync("broker-a");
        await _cluster.StartBrokerAsync("broker-a");
        var later = await SendAsync("new", count);
        if (restores) _relay.Restore();
        return later;
    }

    private async Task<List<string>> SendAsync(string name, int count, string tag = "order")
    {
        await using var producer = await RocketMQProducer.StartAsync(_cluster.Producer(), Ct);
        var texts = Enumerable.Range(0, count).Select(i => $"{name}{i}").ToList();
        foreach (var text in texts) await producer.SendAsync(new RocketMQMessage(Topic, Encoding.UTF8.GetBytes(text)) { Tag = tag }, Ct);
        return texts;
    }

    private sealed class NamedOwner : IAllocateStrategy
    {
        public required string Name { get; set; }

        public IReadOnlyList<MessageQueue> Allocate(string clientId, IReadOnlyList<MessageQueue> queues, IReadOnlyList<string> clientIds) =>
            clientId.Contains(Name, StringComparison.Ordinal) ? queues : [];
    }
}

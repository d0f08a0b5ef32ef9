using RocketAspire.Broker.Clients;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Admin;

/// <summary>Members of one consumer group that want different things lose messages, or get them twice, without an error anywhere.</summary>
public sealed class ContradictoryGroupTests : BrokerTest
{
    private const string Group = "consumers";
    private const string Key = "groupProblem_" + Group;

    [Fact]
    public async Task Members_with_different_tags_are_named_with_their_addresses_until_one_leaves()
    {
        var second = Broker.NewClient();
        await Broker.HeartbeatAsync(Broker.Client, "c1", Group, Tags("a"));
        await Broker.HeartbeatAsync(second, "c2", Group, Tags("b"));

        await Eventually.TrueAsync("the broker to tell", async () => await Broker.TroubleAsync(Key) is not null);

        Assert.Matches(
            @"^c1 \(127\.0\.0\.1:\d+\) subscribes to orders with 'a' and c2 \(127\.0\.0\.1:\d+\) with 'b': each loses messages to the other$",
            await Broker.TroubleAsync(Key));
        second.CloseConnection(Broker.Address);
        await Eventually.TrueAsync("the broker to see them agree", async () => await Broker.TroubleAsync(Key) is null);
    }

    /// <summary>As a client of a DLedger group is, which knows the leader by the group's address and by the node's own.</summary>
    [Fact]
    public async Task A_client_that_is_connected_by_two_addresses_is_one_client()
    {
        var logs = new CollectedLogs();
        var groups = new ConsumerGroupTable(TimeProvider.System);
        await using var watch = new GroupWatch(groups, new ManualTimeProvider(), logs.CreateLogger(""));
        // The other ends of these connections stand in for those of a broker's clients: each has a local address of its own.
        var first = await Broker.NewClient().ConnectAsync(Broker.Address, TestBroker.Long, Ct);
        var second = await Broker.NewClient().ConnectAsync(Broker.Address, TestBroker.Long, Ct);
        foreach (var connection in (RocketAspire.Remoting.RemotingConnection[])[first, second])
        {
            groups.Register(
                new ConsumerData { GroupName = Group, Subscriptions = [Tags("a")] },
                connection,
                "worker",
                LanguageCode.Java,
                400
            );
        }

        await watch.LookAsync();

        Assert.Empty(watch.Problems);
        Assert.Equal("", logs.ToString());
    }

    [Fact]
    public async Task A_client_that_takes_anothers_id_is_told_with_both_addresses()
    {
        await Broker.HeartbeatAsync(Broker.Client, "worker", Group, Tags("a"));
        await Broker.HeartbeatAsync(Broker.NewClient(), "worker", Group, Tags("a"));

        await Eventually.TrueAsync("the broker to tell", async () => await Broker.TroubleAsync(Key) is not null);

        Assert.Matches(
            @"^two clients have the id worker, at 127\.0\.0\.1:\d+ and 127\.0\.0\.1:\d+: each consumes the same messages$",
            await Broker.TroubleAsync(Key)
        );
    }

    [Fact]
    public async Task A_connection_that_no_longer_answers_is_no_second_client()
    {
        var asked = new TaskCompletionSource();
        var lost = Broker.NewClient(Processor.Of(RequestCode.GetConsumerRunningInfo, _ =>
        {
            asked.TrySetResult();
            return null;
        }));
        await Broker.HeartbeatAsync(lost, "worker", Group, Tags("a"));
        await Broker.HeartbeatAsync(Broker.NewClient(), "worker", Group, Tags("a"));
        // A second group tells that the look is over in which the first was asked.
        await Broker.HeartbeatAsync(Broker.Client, "c1", "others", Tags("a"));
        await Broker.HeartbeatAsync(Broker.NewClient(), "c2", "others", Tags("b"));

        await asked.Task.WaitAsync(TestBroker.Long, Ct);
        await Eventually.TrueAsync("the look to end", async () => await Broker.TroubleAsync("groupProblem_others") is not null);

        Assert.Null(await Broker.TroubleAsync(Key));
    }

    [Fact]
    public async Task The_log_tells_once_how_a_group_contradicts_itself_and_when_that_is_over()
    {
        var logs = new CollectedLogs();
        var groups = new ConsumerGroupTable(TimeProvider.System);
        await using var watch = new GroupWatch(groups, new ManualTimeProvider(), logs.CreateLogger(""));
        var connection = await Broker.NewClient().ConnectAsync(Broker.Address, TestBroker.Long, Ct);
        var other = await Broker.NewClient().ConnectAsync(Broker.Address, TestBroker.Long, Ct);
        groups.Register(new ConsumerData { GroupName = Group, Subscriptions = [Tags("a")] }, connection, "c1", LanguageCode.Java, 400);
        groups.Register(
            new ConsumerData
            {
                GroupName = Group,
                Subscriptions = [Tags("a")],
                MessageModel = "BROADCASTING",
            },
            other,
            "c2",
            LanguageCode.Java,
            400
        );

        await watch.LookAsync();
        await watch.LookAsync();
        groups.Unregister(Group, other);
        await watch.LookAsync();

        Assert.Equal(
            [
                $"Consumer group consumers contradicts itself: c1 ({Broker.Address}) consumes in the mode CLUSTERING and c2 "
                    + $"({Broker.Address}) in BROADCASTING",
                "Consumer group consumers no longer contradicts itself",
            ], logs.ToString().Split('\n'));
    }

    [Theory]
    [InlineData("a || b", "b||a")]
    [InlineData("*", "*")]
    public void Members_that_write_the_same_differently_agree(string first, string second) =>
        Assert.Null(GroupContradiction.Find([Member("c1", Tags(first)), Member("c2", Tags(second)), Member("c3")]));

    [Fact]
    public void A_member_that_lacks_a_topic_is_named()
    {
        var more = Tags("*") with { Topic = "payments" };
        Assert.Equal(
            "c2 (10.0.0.1:1) subscribes to payments and c1 (10.0.0.1:1) doesn't: messages of the queues that c1 is given reach no consumer",
            GroupContradiction.Find([Member("c1", Tags("*")), Member("c2", Tags("*"), more)]));
    }

    private static GroupMember Member(string id, params SubscriptionData[] subscriptions) =>
        new(id, "10.0.0.1:1", new ConsumerData { GroupName = Group, Subscriptions = subscriptions }, null);

    private static SubscriptionData Tags(string expression)
    {
        Assert.True(SubscriptionData.TryBuild("orders", expression, null, out var subscription));
        return subscription with { SubVersion = 1 };
    }
}

using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Raft;

public sealed class LeaderDutiesTests
{
    [Fact]
    public async Task Like_a_release_a_new_leader_grants_a_lock_that_another_client_holds()
    {
        await using var group = await TestGroup.StartAsync(change: static o => o with { BehaveLike = ImitatedRelease.V4_9 });
        await group.AgreedAsync(await group.SentAsync("m", 1));
        Assert.Equal(1, await FirstAnswerAsync("c1"));

        await (await group.LedAsync()).KillAsync();

        Assert.Equal(1, await FirstAnswerAsync("c2"));

        // A leader that has just stalled refuses the request.
        async Task<int> FirstAnswerAsync(string client)
        {
            RemotingCommand? answer = null;
            await group.TrueAsync("a leader's answer", async () =>
            {
                var request = RemotingCommand.CreateRequest(RequestCode.LockBatchMq, null, LockBody(client));
                answer = await group.InvokeAsync(await group.LedAsync(), request);
                return answer.Code == ResponseCode.Success;
            });
            return LockedQueuesBody.Decode(answer!.Body.Span).Queues.Count;
        }
    }

    [Fact]
    public async Task The_groups_address_moves_with_its_leader()
    {
        var shared = new IPEndPoint(IPAddress.Loopback, FreePorts.Next());
        await using var group = await TestGroup.StartAsync(change: o => o with { Raft = o.Raft! with { LeaderAddress = shared } });
        for (var round = 0; round < 2; round++)
        {
            var leader = await group.LedAsync(round);
            await Eventually.TrueAsync("a send through the group's address", async () =>
                await group.SendAsync(shared.ToString(), $"m{round}") == ResponseCode.Success
            );
            await Eventually.TrueAsync("the route to name the group's address and the followers", async () =>
            {
                var route = await group.RouteAsync();
                return route.GetValueOrDefault(0) == shared.ToString() && route.Count == 3 - (round == 0 ? 0 : 1);
            });
            leader.Broker!.Store.WaitForDispatch();
            var record = leader.Broker.Store.ReadQueue("T", 0, 0, 1, 1000, null);
            Assert.Equal(shared, Assert.Single(Protocol.Messages.MessageRecordCodec.DecodeAll(record.Body)).StoreHost);
            if (round > 0) await group.Nodes.First(static node => node.Broker is null).StartAsync();
            await leader.KillAsync();
        }
    }

    [Fact]
    public async Task A_leader_that_cannot_have_the_groups_address_goes_by_its_own_until_it_can()
    {
        var shared = new IPEndPoint(IPAddress.Loopback, FreePorts.Next());
        using var holder = new TcpListener(shared);
        holder.Start();
        await using var group = await TestGroup.StartAsync(change: o => o with { Raft = o.Raft! with { LeaderAddress = shared } });
        var leader = await group.LedAsync();
        await Eventually.TrueAsync("the leader by its own address", async () =>
            (await group.RouteAsync()).GetValueOrDefault(0) == leader.Address
        );
        holder.Stop();
        await Eventually.TrueAsync("the leader by the group's address", async () =>
            (await group.RouteAsync()) is { Count: 3 } route && route[0] == shared.ToString()
        );
        Assert.Equal(ResponseCode.Success, await group.SendAsync(shared.ToString(), "a"));
    }

    [Fact]
    public async Task The_VIP_port_of_the_groups_address_answers_all_but_pulls()
    {
        var shared = new IPEndPoint(IPAddress.Loopback, FreePorts.Next());
        var vip = $"127.0.0.1:{shared.Port - 2}";
        await using var group = await TestGroup.StartAsync(change: o => o with { Raft = o.Raft! with { LeaderAddress = shared } });
        await group.LedAsync();
        await Eventually.TrueAsync("a send through the VIP port", async () => await group.SendAsync(vip, "m") == ResponseCode.Success);
        foreach (var code in (int[])[RequestCode.PullMessage, RequestCode.LitePullMessage])
        {
            var pull = RemotingCommand.CreateRequest(code, TestBroker.PullHeader("T").ToExtFields());
            var refused = await group.InvokeAsync(vip, pull);
            Assert.Equal((ResponseCode.RequestCodeNotSupported, $" request type {code} not supported"), refused.Outcome());
        }
    }

    [Fact]
    public async Task The_preferred_node_takes_over_when_the_group_is_steady()
    {
        await using var group = await TestGroup.StartAsync(change: static o => o with { Raft = o.Raft! with { PreferredLeaderId = "n2" } });
        await Eventually.TrueAsync("n2 to lead", () => group.Leader?.Peer.Id == "n2");
        var sent = await group.SentAsync("a", 5);
        await group.Nodes[2].KillAsync();
        await group.LedAsync();
        sent.AddRange(await group.SentAsync("b", 5));
        await group.Nodes[2].StartAsync();
        await Eventually.TrueAsync("n2 to lead again", () => group.Leader?.Peer.Id == "n2");
        sent.AddRange(await group.SentAsync("c", 5));
        await group.AgreedAsync(sent);
    }

    [Fact]
    public async Task Who_holds_a_lock_keeps_it_when_the_leader_changes_and_nobody_else_gets_it()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        var lockedAt = MessageClock.OfTest.GetUtcNow();
        Assert.Equal(1, await LockedAsync(group, leader, "c1"));
        leader = await group.FailOverAsync(leader);

        await using var holder = Consumer(lockedAt);
        await using var former = Consumer(lockedAt.AddMinutes(-2));
        await using var other = Consumer(lockedAt: null);
        Assert.Equal(0, await LockedAsync(holder: other, leader, "c2"));
        Assert.Equal(0, await LockedAsync(holder: former, leader, "c3"));
        Assert.Equal(1, await LockedAsync(holder, leader, "c1"));
        Assert.Equal(1, await LockedAsync(holder, leader, "c1"));
        Assert.Equal(0, await LockedAsync(holder: former, leader, "c3"));
    }

    [Fact]
    public async Task A_holder_that_answers_a_new_leader_too_late_is_not_refused_and_gets_its_lock_when_it_asks_again()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        Assert.Equal(1, await LockedAsync(group, leader, "c1"));
        leader = await group.FailOverAsync(leader);

        var isBusy = true;
        await using var holder = Consumer(MessageClock.OfTest.GetUtcNow(), () => !isBusy);
        Assert.Equal(ResponseCode.SystemBusy, (await LockAsync(holder, leader, "c1")).Code);
        isBusy = false;
        Assert.Equal(1, await LockedAsync(holder, leader, "c1"));
    }

    [Fact]
    public async Task Locks_are_the_leaders_and_a_new_one_grants_none_until_old_ones_have_ended()
    {
        await using var group = await TestGroup.StartAsync(change: static o =>
            o with
            {
                Raft = o.Raft! with { QueueLockGrace = TimeSpan.FromSeconds(3) },
            }
        );
        var leader = await group.LedAsync();
        Assert.Equal(1, await LockedAsync(group, leader, "c1"));
        // Not an answer without queues: the client would give up those that it has.
        foreach (var node in group.Nodes.Where(node => node != leader))
        {
            Assert.Equal(
                ResponseCode.ServiceNotAvailable,
                (await group.InvokeAsync(node, RequestCode.LockBatchMq, null, LockBody("c1"))).Code
            );
        }
        leader = await group.FailOverAsync(leader);
        Assert.Equal(0, await LockedAsync(group, leader, "c2"));
        await Eventually.TrueAsync("the lock to be granted", async () => await LockedAsync(group, leader, "c2") == 1);
    }

    /// <summary>A consumer that tells since when it holds its queue.</summary>
    private static RemotingClient Consumer(DateTimeOffset? lockedAt, Func<bool>? answers = null)
    {
        var queue = new ProcessQueueInfo { Locked = lockedAt is not null, LastLockTimestamp = lockedAt?.ToUnixTimeMilliseconds() ?? 0 };
        var info = new ConsumerRunningInfo { Queues = [new(new MessageQueue("T", "broker-a", 0), queue)] };
        var processor = Processor.Of(RequestCode.GetConsumerRunningInfo, request =>
            answers?.Invoke() is false ? null : request.CreateResponse(ResponseCode.Success, body: info.Encode(quoteKeys: false))
        );
        return new(new RemotingClientOptions(), NullLoggerFactory.Instance, [processor]);
    }

    private static async Task<int> LockedAsync(RemotingClient holder, GroupNode node, string client) =>
        LockedQueuesBody.Decode((await LockAsync(holder, node, client)).Body.Span).Queues.Count;

    private static ValueTask<RemotingCommand> LockAsync(RemotingClient holder, GroupNode node, string client)
    {
        var request = RemotingCommand.CreateRequest(RequestCode.LockBatchMq, null, LockBody(client));
        return holder.InvokeAsync(node.Address, request, TestBroker.Long, Ct);
    }

    private static byte[] LockBody(string client) => new LockBatchBody("g", client, [new MessageQueue("T", "broker-a", 0)]).Encode();

    private static async Task<int> LockedAsync(TestGroup group, GroupNode node, string client)
    {
        var answer = await group.InvokeAsync(node, RequestCode.LockBatchMq, null, LockBody(client));
        return LockedQueuesBody.Decode(answer.Body.Span).Queues.Count;
    }
}

using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Scripted.ScriptedCluster;

namespace RocketAspire.Client.Tests;

/// <summary>Consumers that start while their master is away. Master and slave have the messages a, b and c.</summary>
public sealed class StartAtSlaveTests
{
    private const string Group = "consumers";

    private static readonly string[] Kinds = ["plain", "new only", "ordered", "pop", "pull", "receiver"];

    [Fact]
    public async Task A_consumer_of_many_topics_reads_from_the_slaves_offset_and_asks_a_silent_master_nothing()
    {
        await using var cluster = await StartPairAsync(static () => true);
        var (master, slave, received) = (cluster["master"], cluster["slave"], new Received());
        slave.Content.SetProgress(Group, 0, 1);
        master.Script = static (_, _, _) => default;
        var options = cluster.Consumer() with
        {
            Subscriptions = [Topic, .. Enumerable.Range(0, 30).Select(static i => (TopicSubscription)$"Other{i}")],
            ConsumeFromWhere = ConsumeFromWhere.LastOffset,
        };

        await using var consumer = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct).SoonAsync();

        await Eventually.TrueAsync("the progress at the slave", () => slave.Content.Progress(Group, 0) == 3);
        Assert.Equal(["b", "c"], received.Texts.Order());
        Assert.Equal([RequestCode.HeartBeat], master.Requests.Select(static request => request.Code).Distinct());
        master.Script = null;
        await Eventually.TrueAsync("the progress at the master", () => master.Content.Progress(Group, 0) == 3);
    }

    [Fact]
    public Task A_group_whose_offset_the_slave_lacks_continues_at_the_masters_offset() =>
        Task.WhenAll(Kinds.Select(static kind => OutlastMasterAsync(kind, offsetAtMaster: 1, "b", "c", "d")));

    [Fact]
    public Task A_new_group_gets_exactly_the_messages_since_its_start() =>
        Task.WhenAll(Kinds.Select(static kind => OutlastMasterAsync(kind, offsetAtMaster: null, "d")));

    [Fact]
    public Task The_default_start_waits_for_the_masters_offset_instead_of_repeating_the_queue() =>
        OutlastMasterAsync("default", offsetAtMaster: 1, "b", "c", "d");

    [Fact]
    public Task The_default_start_of_a_new_group_is_the_masters_first_message() =>
        OutlastMasterAsync("default", offsetAtMaster: null, "a", "b", "c", "d");

    [Theory]
    [InlineData("~later")]
    [InlineData("!owner")]
    public async Task A_member_does_not_take_the_progress_of_another_one_for_a_later_start(string otherMember)
    {
        var hasMaster = false;
        await using var cluster = await StartPairAsync(() => Volatile.Read(ref hasMaster));
        var (master, received) = (cluster["master"], new Received());
        foreach (var node in new[] { master, cluster["slave"] }) node.Content.Join(Group, otherMember);
        await using var member = await JoinAsync(cluster, "plain", received).SoonAsync();

        master.Content.Store(0, "d", "e", "f");
        master.Content.SetProgress(Group, 0, 5);
        Volatile.Write(ref hasMaster, true);

        await Eventually.TrueAsync("two rounds at the master", () => master.Count(RequestCode.GetConsumerListByGroup) >= 4);
        if (otherMember == "~later") await received.HasAsync(1);
        Assert.Equal(otherMember == "~later" ? ["f"] : [], received.Texts);
    }

    private static async Task OutlastMasterAsync(string kind, long? offsetAtMaster, params string[] expected)
    {
        var hasMaster = false;
        await using var cluster = await StartPairAsync(() => Volatile.Read(ref hasMaster));
        var (master, slave, received) = (cluster["master"], cluster["slave"], new Received());
        if (offsetAtMaster is { } offset) master.Content.SetProgress(Group, 0, offset);
        // Scripted pops ignore offsets, so the test looks at the offset that the first one meets.
        var popsFrom = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        master.Script = (_, request, work) =>
        {
            if (request.Code == RequestCode.PopMessage && request.ExtFields["topic"] == Topic)
                popsFrom.TrySetResult(master.Content.Progress(Group, 0));
            return work();
        };
        await using var member = await JoinAsync(cluster, kind, received).SoonAsync();
        await Eventually.TrueAsync($"the questions of {kind}", () =>
            slave.Count(RequestCode.QueryConsumerOffset) >= 2 && slave.Count(RequestCode.GetMaxOffset) >= 1);

        master.Content.Store(0, "d");
        Volatile.Write(ref hasMaster, true);

        if (kind is "pop" or "receiver")
        {
            Assert.Equal(4 - expected.Length, await popsFrom.Task.SoonAsync());
        }
        else
        {
            await Eventually.TrueAsync($"the messages of {kind}", () => received.Count >= expected.Length);
            Assert.Equal(expected, received.Texts.Order());
        }

        Assert.Equal(-1, slave.Content.Progress(Group, 0));
    }

    private static async Task<IAsyncDisposable> JoinAsync(ScriptedCluster cluster, string kind, Received received)
    {
        ConsumeFromWhere? from = kind switch
        {
            "default" => null,
            "new only" => ConsumeFromWhere.NewOnly,
            _ => ConsumeFromWhere.LastOffset,
        };
        if (kind == "pull")
        {
            var puller = await RocketMQLitePullConsumer.StartAsync(
                new() { NameServers = cluster.NameServers, Group = Group, Subscriptions = [Topic], ConsumeFromWhere = from }, Ct);
            _ = puller.ReadAllAsync(Ct).Select(received.Add).CountAsync(Ct).AsTask();
            return puller;
        }

        if (kind == "receiver")
        {
            var receiver = await RocketMQReceiver.StartAsync(
                new() { NameServers = cluster.NameServers, Group = Group, Subscriptions = [Topic], ConsumeFromWhere = from }, Ct);
            _ = receiver.ReadAllAsync(Ct).CountAsync(Ct).AsTask();
            return receiver;
        }

        var options = cluster.Consumer() with { ConsumeFromWhere = from, Orderly = kind == "ordered", Pop = kind == "pop" };
        var consumer = await RocketMQConsumer.StartAsync(options, received.HandleAsync, Ct);
        // Only a master locks queues.
        if (kind != "ordered") await consumer.WaitUntilAssignedAsync(Ct);
        return consumer;
    }

    private static async Task<ScriptedCluster> StartPairAsync(Func<bool> listsMaster)
    {
        var cluster = await StartAsync(nameServers: 1, queues: 1, "master", "slave");
        var (master, slave) = (cluster["master"], cluster["slave"]);
        master.Content.Store(0, "a", "b", "c");
        slave.Content.Store(0, "a", "b", "c");
        cluster.Telling = (_, _, _) => StubAnswers.Route(
            queues: 1, ("broker-a", listsMaster() ? new() { [0] = master.Address, [1] = slave.Address } : new() { [1] = slave.Address }));
        return cluster;
    }
}

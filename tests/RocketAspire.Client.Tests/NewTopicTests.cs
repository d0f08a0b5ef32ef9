using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Topics that their first message makes, in a cluster of two masters.</summary>
public sealed class NewTopicTests() : OnEmbeddedCluster("broker-a", "broker-b")
{
    [Theory]
    [InlineData("broker-a")]
    [InlineData("broker-b")]
    public async Task Sends_go_on_at_the_other_master_whichever_of_them_is_gone(string gone)
    {
        var topic = NewName();
        for (var i = 0; i < 2; i++) await Producer.SendAsync(Message(topic), Ct);

        await Cluster.StopBrokerAsync(gone);

        for (var i = 0; i < 10; i++) Assert.NotEqual(gone, (await Producer.SendAsync(Message(topic), Ct)).Queue.BrokerName);
    }

    [Fact]
    public async Task Each_kind_of_send_makes_its_topic_on_both_masters()
    {
        static ValueTask<TransactionState> Commit<T>(T half, CancellationToken cancellationToken) => new(TransactionState.Commit);
        var options = Cluster.Producer() with { TransactionChecker = Commit };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        Task asking = Task.CompletedTask;
        var kinds = new Dictionary<string, Func<string, Task>>
        {
            ["single"] = topic => producer.SendAsync(Message(topic), Ct).AsTask(),
            ["delayed"] = topic => producer.SendAsync(Message(topic) with { DeliverAfter = TimeSpan.FromSeconds(1) }, Ct).AsTask(),
            ["batch"] = topic => producer.SendBatchAsync([Message(topic), Message(topic)], Ct).AsTask(),
            ["one-way"] = topic => producer.SendOnewayAsync(Message(topic), Ct).AsTask(),
            ["transaction"] = topic => producer.SendInTransactionAsync(Message(topic), Commit, Ct).AsTask(),
            ["request"] = topic =>
            {
                asking = producer.RequestAsync(Message(topic), TimeSpan.FromMinutes(5), end.Token).AsTask();
                return Task.CompletedTask;
            },
        };

        foreach (var (kind, send) in kinds)
        {
            var topic = NewName();
            await send(topic);
            await IsOnBothAsync(Cluster, topic, kind);
        }

        // No consumer replies, so the request ends only by its cancellation.
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asking);
    }

    [Fact]
    public async Task It_has_as_many_queues_as_the_producer_wants_and_its_template_allows()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("defaultTopicQueueNums=6", "broker-a", "broker-b");
        await using var few = await RocketMQProducer.StartAsync(cluster.Producer("few") with { NewTopicQueues = 3 }, Ct);
        await using var many = await RocketMQProducer.StartAsync(cluster.Producer("many") with { NewTopicQueues = 20 }, Ct);

        foreach (var (producer, expected) in new[] { (few, 3), (many, 6) })
        {
            var topic = NewName();
            await producer.SendAsync(Message(topic), Ct);
            var route = await IsOnBothAsync(cluster, topic, producer.Group);
            Assert.All(route.QueueDatas, data => Assert.Equal((expected, expected), (data.ReadQueueNums, data.WriteQueueNums)));
            Assert.All(route.QueueDatas, static data => Assert.Equal(PermName.ReadWrite, data.Perm));
        }
    }

    [Fact]
    public async Task One_key_means_one_queue_from_the_first_message_on()
    {
        var topic = NewName();

        var queues = await Task.WhenAll(Enumerable.Range(0, 60).Select(async i =>
        {
            var message = Message(topic) with { ShardingKey = $"{i % 12}" };
            return (message.ShardingKey, (await Producer.SendAsync(message, Ct)).Queue);
        }));

        Assert.All(queues.GroupBy(static sent => sent.ShardingKey, static sent => sent.Queue), static key => Assert.Single(key.Distinct()));
        Assert.Equal(["broker-a", "broker-b"], queues.Select(static sent => sent.Queue.BrokerName).Distinct().Order());
    }

    [Fact]
    public async Task A_master_that_was_away_gets_a_new_topic_and_a_deleted_one_stays_deleted()
    {
        var (deleted, later) = (NewName(), NewName());
        await Producer.SendAsync(Message(deleted), Ct);
        await IsOnBothAsync(Cluster, deleted, "the one to delete");
        await Cluster.Admin.Topics.DeleteAsync(deleted, Ct);

        // When the master that was away gets the later topic, the client has asked for the routes of both.
        await Cluster.StopBrokerAsync("broker-b");
        await Producer.SendAsync(Message(later), Ct);
        await Cluster.StartBrokerAsync("broker-b");
        await IsOnBothAsync(Cluster, later, "the later one");

        Assert.Null(await Cluster.Admin.GetRouteAsync(deleted, Ct));

        await Cluster.StopBrokerAsync("broker-a");
        Assert.Equal("broker-b", (await Producer.SendAsync(Message(later), Ct)).Queue.BrokerName);
    }

    [Fact]
    public async Task A_name_server_that_has_not_heard_of_the_topic_yet_is_no_deletion()
    {
        await using var cluster = new StubCluster();
        var (stored, routesAsked) = (0, 0);
        var later = new TaskCompletionSource();
        RemotingCommand Refuse(RemotingCommand request) =>
            request.CreateResponse(ResponseCode.SystemError, $"request queueId[{int.MaxValue}] is illegal");
        var first = await cluster.ServeAsync(
            (RequestCode.SendMessageV2, request =>
                request.ExtFields["e"] == $"{int.MaxValue}" ? Refuse(request) : Stored(request, ref stored)
            )
        );
        var second = await cluster.ServeAsync((RequestCode.SendMessageV2, request =>
        {
            later.TrySetResult();
            return Refuse(request);
        }
        ));
        // The topic is new to it when the first message comes and at the next round. The second master is there from then on.
        var nameServer = await cluster.ServeAsync((RequestCode.GetRouteinfoByTopic, request =>
            {
                var isTemplate = request.ExtFields["topic"] == TopicNames.SystemDefault;
                if (!isTemplate && Interlocked.Increment(ref routesAsked) <= 2) return request.CreateResponse(ResponseCode.TopicNotExist);
                var masters =
                    isTemplate && Volatile.Read(ref routesAsked) > 2
                        ? [("broker-a", first), ("broker-b", second)]
                        : new[] { ("broker-a", first) };
                return request.CreateResponse(0, body: Template(masters));
            }
        ));
        var options = new RocketMQProducerOptions
        {
            NameServers = nameServer,
            Group = "g",
            RouteInterval = TimeSpan.FromMilliseconds(300),
        };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        await producer.SendAsync(Message("T"), Ct);

        await later.Task.SoonAsync();
    }

    [Fact]
    public async Task An_account_that_may_only_send_makes_it_on_both_masters_too()
    {
        const string Accounts = """
            accounts:
            - accessKey: shop-account
              secretKey: its own secret
              admin: false
              defaultTopicPerm: PUB
            """;
        using var home = new TemporaryFolder();
        Directory.CreateDirectory(home["conf"]);
        await File.WriteAllTextAsync(home["conf/plain_acl.yml"], Accounts, Ct);
        await using var cluster =
            await EmbeddedCluster.StartWithAsync($"aclEnable=true\nrocketmqHome={home.AsSetting()}", "broker-a", "broker-b");
        var options = cluster.Producer() with { Credentials = new("shop-account", "its own secret") };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);
        var topic = NewName();

        Assert.True((await producer.SendAsync(Message(topic), Ct)).IsAcknowledged);

        await IsOnBothAsync(cluster, topic, "the account's");
    }

    [Fact]
    public async Task Brokers_that_make_no_topics_any_more_refuse_the_message_and_make_none()
    {
        var off = new Dictionary<string, string> { ["autoCreateTopicEnable"] = "false" };
        await Cluster.Admin.Brokers.UpdateConfigAsync(Cluster.Address("broker-a"), off, Ct);
        await Cluster.Admin.Brokers.UpdateConfigAsync(Cluster.Address("broker-b"), off, Ct);
        var topic = NewName();

        var e = await Assert.ThrowsAsync<RocketMQSendException>(() => Producer.SendAsync(Message(topic), Ct).AsTask());

        Assert.Equal((ResponseCode.TopicNotExist, "create the topic: the broker doesn't create it automatically"), (e.Code, e.Advice));
        Assert.All(["broker-a", "broker-b"], broker => Assert.DoesNotContain(topic, Cluster.Broker(broker).Tables.Topics.Names));
    }

    [Fact]
    public async Task Many_messages_at_once_make_it_once_and_a_frozen_master_holds_none_of_them()
    {
        await using var cluster = new StubCluster();
        var (made, stored) = (0, 0);
        var well = await cluster.ServeAsync((RequestCode.SendMessageV2, request =>
        {
            // The field "e" of a send's second version is the queue's number.
            if (request.ExtFields["e"] != $"{int.MaxValue}") return Stored(request, ref stored);
            Interlocked.Increment(ref made);
            return request.CreateResponse(ResponseCode.SystemError, $"request queueId[{int.MaxValue}] is illegal");
        }
        ));
        var frozen = await cluster.ServeAsync((RequestCode.SendMessageV2, static _ => null));
        var nameServer = await ServeTemplateAsync(cluster, ("broker-a", well), ("broker-b", frozen));
        var never = TimeSpan.FromMinutes(5);
        var options = new RocketMQProducerOptions { NameServers = nameServer, Group = "g", RequestTimeout = never, SendTimeout = never };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        var sends = Task.WhenAll(Enumerable.Range(0, 50).Select(_ => producer.SendAsync(Message("T"), Ct).AsTask()));

        Assert.All(await sends.SoonAsync(), static result => Assert.Equal("broker-a", result.Queue.BrokerName));
        Assert.Equal((1, 50), (made, stored));
    }

    private static RemotingCommand Stored(RemotingCommand request, ref int count)
    {
        Interlocked.Increment(ref count);
        return request.Stored();
    }

    private static BrokerData Master(string name, string address) =>
        new() { BrokerName = name, BrokerAddrs = new() { [BrokerData.MasterId] = address } };

    /// <summary>A name server that knows the template of new topics and nothing else.</summary>
    private static Task<string> ServeTemplateAsync(StubCluster cluster, params IReadOnlyList<(string Name, string Address)> masters) =>
        cluster.ServeAsync((RequestCode.GetRouteinfoByTopic, request => request.ExtFields["topic"] == TopicNames.SystemDefault
            ? request.CreateResponse(0, body: Template(masters))
            : request.CreateResponse(ResponseCode.TopicNotExist)));

    private static byte[] Template(IReadOnlyList<(string Name, string Address)> masters) => new TopicRouteData
    {
        QueueDatas = [.. masters.Select(static master => new QueueData { BrokerName = master.Name, WriteQueueNums = 8, Perm = 7 })],
        BrokerDatas = [.. masters.Select(static master => Master(master.Name, master.Address))],
    }.Encode(quoteKeys: true);

    private static string NewName() => $"New-{Guid.NewGuid():N}";

    private static RocketMQMessage Message(string topic) => new(topic, "m"u8.ToArray());

    private static async Task<TopicRouteData> IsOnBothAsync(EmbeddedCluster cluster, string topic, string which)
    {
        TopicRouteData? route = null;
        await Eventually.TrueAsync($"a route to both masters ({which})", async () =>
        {
            route = await cluster.Admin.GetRouteAsync(topic, Ct);
            return route?.QueueDatas.Count == 2;
        });
        return route!;
    }
}

using RocketAspire.Broker.Stats;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

public sealed class TopicAdminTests : BrokerTest
{
    [Fact]
    public async Task A_created_topic_is_read_back_changed_and_deleted()
    {
        await Broker.CreateTopicAsync("orders", queues: 3);
        Assert.Equal(3, (await ReadAsync(Broker, "orders"))!.ReadQueueNums);
        await Broker.CreateTopicAsync("orders", queues: 5, perm: 4);
        var changed = (await ReadAsync(Broker, "orders"))!;
        Assert.Equal((5, 4), (changed.WriteQueueNums, changed.Perm));
        await Broker.CommittedAsync("consumers", "orders", 0, 9);

        Assert.Equal(0, (await Broker.DeleteTopicAsync("orders")).Code);
        Assert.Null(await ReadAsync(Broker, "orders"));
        Assert.Equal(-1, Broker.Node.Tables.ConsumerOffsets.Query("consumers", "orders", 0));
    }

    [Fact]
    public async Task A_topic_that_was_deleted_and_comes_again_begins_empty()
    {
        for (var i = 0; i < 3; i++) await Broker.SentAsync("orders", $"old {i}");
        Assert.Equal(3, Broker.Store.QueueBounds("orders", 0).Max);
        Assert.Equal(0, (await Broker.DeleteTopicAsync("orders")).Code);
        Assert.DoesNotContain(Broker.Store.Queues, static queue => queue.Topic == "orders");

        await Broker.SentAsync("orders", "new");
        Assert.Equal(1, Broker.Store.QueueBounds("orders", 0).Max);
        var pulled = Assert.Single(await Broker.PulledAsync("orders"));
        Assert.Equal((0, "new"), (pulled.QueueOffset, System.Text.Encoding.UTF8.GetString(pulled.Body.Span)));
    }

    [Fact]
    public async Task System_topics_and_impossible_names_are_neither_created_nor_deleted()
    {
        string[] topics =
        [
            "TBW102", "SCHEDULE_TOPIC_XXXX", "DefaultCluster", "broker-a", "rmq_sys_thing", "RMQ_SYS_ROCKETASPIRE_META",
            "RMQ_SYS_ROCKETASPIRE_DELETION", "not allowed", "",
        ];

        foreach (var topic in topics)
        {
            var create = new CreateTopicRequestHeader { Topic = topic }.ToExtFields();
            Assert.Equal(ResponseCode.InvalidParameter, (await Broker.InvokeAsync(RequestCode.UpdateAndCreateTopic, create)).Code);
            Assert.Equal(ResponseCode.InvalidParameter, (await Broker.DeleteTopicAsync(topic)).Code);
        }
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1_000_000)]
    public async Task A_topic_with_an_impossible_number_of_queues_is_refused(int queues)
    {
        var create = new CreateTopicRequestHeader { Topic = "orders", ReadQueueNums = queues, WriteQueueNums = queues }.ToExtFields();
        Assert.Equal(ResponseCode.SystemError, (await Broker.InvokeAsync(RequestCode.UpdateAndCreateTopic, create)).Code);
    }

    [Fact]
    public async Task The_probe_topic_is_there_from_the_start_and_asking_for_it_is_no_error()
    {
        await Broker.CreateTopicAsync("RocketAspireProbe", queues: 1);
        await Broker.SentAsync("RocketAspireProbe", "ping");
    }

    [Fact]
    public async Task Attributes_are_set_changed_and_taken_away()
    {
        Assert.Equal((0, null), await AttributesAsync(Broker, "+message.type=FIFO,+reserve.time=5"));
        Assert.Equal("message.type=FIFO reserve.time=5", await ShownAsync());
        // What isn't named stays; queues and permissions alone don't touch them.
        Assert.Equal((0, null), await AttributesAsync(Broker, "+message.type=NORMAL,-reserve.time"));
        await Broker.CreateTopicAsync("orders", queues: 3);
        Assert.Equal("message.type=NORMAL", await ShownAsync());
        async Task<string> ShownAsync() =>
            string.Join(' ', (await ReadAsync(Broker, "orders"))!.Attributes!.Select(static pair => $"{pair.Key}={pair.Value}"));
    }

    /// <summary>The words are AttributeParser's and AttributeUtil's of 5.3.1; newer releases know more kinds.</summary>
    [Fact]
    public async Task Wrong_attributes_are_refused_with_Apaches_words()
    {
        (string Attributes, string Remark)[] refusals =
        [
            ("message.type=FIFO", "add/alter attribute format is wrong: message.type"),
            ("message.type", "delete attribute format is wrong: message.type"),
            ("-message.type", "only add attribute is supported while creating topic. key: message.type"),
            ("+message.type=ODD", "value is not in set: [UNSPECIFIED, NORMAL, FIFO, DELAY, TRANSACTION, MIXED, PRIORITY, LITE]"),
            ("+color=red", "unsupported key: color"), ("+reserve.time=-2", "value is not in range(-1, 9223372036854775807)"),
            ("+message.type=MIXED", "message.type MIXED is not supported by this broker without enableMixedMessageType=true"),
            ("+queue.type=BatchCQ", "queue.type BatchCQ is not supported by this broker"),
        ];

        foreach (var (attributes, remark) in refusals)
        {
            Assert.Equal((ResponseCode.SystemError, remark), await AttributesAsync(Broker, attributes));
            Assert.Null(Broker.Node.Tables.Topics.Find("orders"));
        }
    }

    [Fact]
    public async Task An_attribute_that_never_changes_is_kept()
    {
        Assert.Equal((0, null), await AttributesAsync(Broker, "+queue.type=SimpleCQ"));
        Assert.Equal(
            (ResponseCode.SystemError, "attempt to update an unchangeable attribute. key: queue.type"),
            await AttributesAsync(Broker, "+queue.type=SimpleCQ")
        );
        Assert.Equal(
            (ResponseCode.SystemError, "attempt to delete a nonexistent key: message.type"),
            await AttributesAsync(Broker, "-message.type")
        );
    }

    private static async Task<(int Code, string? Remark)> AttributesAsync(TestBroker broker, string attributes)
    {
        return await broker.InvokeAsync(
            RequestCode.UpdateAndCreateTopic,
            new CreateTopicRequestHeader { Topic = "orders", Attributes = attributes }
        ).OutcomeAsync();
    }

    /// <summary>A topic may be ordered by its own settings, of which name servers know nothing.</summary>
    [Fact]
    public async Task Name_servers_mark_topics_as_ordered_and_never_unmark_them()
    {
        Broker.Node.Tables.Topics.Put(new TopicConfig { TopicName = "own", Order = true });
        await Broker.CreateTopicAsync("listed");

        Broker.Node.Tables.Topics.ApplyOrderTopics(new KvTable(new Dictionary<string, string> { ["listed"] = "broker-a:4" }));

        Assert.Equal((true, true), (Broker.Node.Tables.Topics.Find("own")!.Order, Broker.Node.Tables.Topics.Find("listed")!.Order));
    }

    [Fact]
    public async Task Several_topics_are_created_all_or_none()
    {
        Assert.Equal(0, (await ListAsync(Broker, "a1", "a2")).Code);
        Assert.NotNull(Broker.Node.Tables.Topics.Find("a2"));
        Assert.Equal(ResponseCode.InvalidParameter, (await ListAsync(Broker, "a3", "TBW102")).Code);
        Assert.Null(Broker.Node.Tables.Topics.Find("a3"));
    }

    [Fact]
    public async Task The_whole_table_has_Apaches_start_topics_and_a_version_that_counts()
    {
        var before = await TableAsync(Broker);
        Assert.Equal(
            [
                "BenchmarkTest",
                "DefaultCluster",
                "DefaultCluster_REPLY_TOPIC",
                "OFFSET_MOVED_EVENT",
                "RocketAspireProbe",
                "SCHEDULE_TOPIC_XXXX",
                "SELF_TEST_TOPIC",
                "TBW102",
                "broker-a",
                "rmq_sys_wheel_timer",
            ],
            before.TopicConfigTable.Keys.Order(StringComparer.Ordinal)
        );
        Assert.Equal((7, 8), (before.TopicConfigTable["TBW102"].Perm, before.TopicConfigTable["TBW102"].WriteQueueNums));
        Assert.Equal(
            (18, 1024, 16),
            (
                before.TopicConfigTable["SCHEDULE_TOPIC_XXXX"].ReadQueueNums,
                before.TopicConfigTable["BenchmarkTest"].ReadQueueNums,
                before.TopicConfigTable["DefaultCluster"].ReadQueueNums
            )
        );
        await Broker.CreateTopicAsync("orders");
        Assert.Equal(before.DataVersion.Counter + 1, (await TableAsync(Broker)).DataVersion.Counter);
    }

    [Fact]
    public async Task A_group_is_created_read_listed_and_deleted_with_its_progress()
    {
        var config = new SubscriptionGroupConfig
        {
            GroupName = "consumers",
            RetryMaxTimes = 3,
            RetryQueueNums = 2,
            ConsumeBroadcastEnable = false,
        };
        Assert.Equal(0, (await Broker.InvokeAsync(RequestCode.UpdateAndCreateSubscriptiongroup, null, config.Encode())).Code);
        var read = await Broker.InvokeAsync(RequestCode.GetSubscriptiongroupConfig, new GroupRequestHeader("consumers"));
        Assert.Equal(config, SubscriptionGroupConfig.Decode(read.Body.Span));
        var all = SubscriptionGroupAndVersion.Decode((await Broker.InvokeAsync(RequestCode.GetAllSubscriptiongroupConfig)).Body.Span);
        Assert.Equal(config, all.Groups["consumers"]);
        Assert.Contains("TOOLS_CONSUMER", all.Groups.Keys);

        await Broker.CommittedAsync("consumers", "orders", 0, 9);
        Assert.Equal(0, (await Broker.DeleteGroupAsync("consumers")).Code);
        read = await Broker.InvokeAsync(RequestCode.GetSubscriptiongroupConfig, new GroupRequestHeader("consumers"));
        Assert.Equal(ResponseCode.SubscriptionGroupNotExist, read.Code);
        Assert.Equal(-1, Broker.Node.Tables.ConsumerOffsets.Query("consumers", "orders", 0));
    }

    [Fact]
    public async Task Statistics_of_topics_and_groups_count_messages()
    {
        await Broker.CreateTopicAsync("orders", queues: 2);
        for (var i = 0; i < 3; i++) await Broker.SentAsync("orders", "x", queueId: 1);
        var records = await Broker.PulledAsync("orders", queueId: 1);
        var stats = TopicStatsTable.Decode(
            (await Broker.InvokeAsync(RequestCode.GetTopicStatsInfo, new TopicRequestHeader("orders"))).Body.Span
        );
        Assert.Equal(
            [
                new(new("orders", "broker-a", 0), new(0, 0, 0)),
                new(new("orders", "broker-a", 1), new TopicOffset(0, 3, records[2].StoreTimestamp)),
            ],
            stats.Queues
        );
        Assert.Equal(
            ResponseCode.TopicNotExist,
            (await Broker.InvokeAsync(RequestCode.GetTopicStatsInfo, new TopicRequestHeader("none"))).Code
        );

        await Broker.CommittedAsync("consumers", "orders", 1, 2);
        var fields = new GetConsumeStatsRequestHeader("consumers", null).ToExtFields();
        var answer = await Broker.InvokeAsync(RequestCode.GetConsumeStats, fields);
        var consumed = ConsumeStats.Decode(answer.Body.Span).Queues.ToDictionary();
        Assert.Equal(new ConsumeOffset(3, 2, records[1].StoreTimestamp), consumed[new("orders", "broker-a", 1)]);
        // 5.x asks for several topics at once, also for those that the group has left.
        await Broker.CreateTopicAsync("others", queues: 1);
        await Broker.HeartbeatAsync(Broker.Client, "c1", "consumers", new SubscriptionData { Topic = "others", SubVersion = 1 });
        fields.Add("topicList", "orders;others");
        answer = await Broker.InvokeAsync(RequestCode.GetConsumeStats, fields);
        Assert.Equal(["orders", "orders", "others"], ConsumeStats.Decode(answer.Body.Span).Queues.Select(static queue => queue.Key.Topic));
    }

    [Fact]
    public async Task Maps_with_objects_as_keys_come_as_fastjson_writes_them_unless_asked_otherwise()
    {
        await Broker.CreateTopicAsync("orders", queues: 1);
        var fields = new TopicRequestHeader("orders").ToExtFields();
        var bare = System.Text.Encoding.UTF8.GetString((await Broker.InvokeAsync(RequestCode.GetTopicStatsInfo, fields)).Body.Span);
        Assert.StartsWith(
            "{\"offsetTable\":{{\"brokerName\":\"broker-a\",\"queueId\":0,\"topic\":\"orders\"}:{",
            bare,
            StringComparison.Ordinal
        );
        fields.Add("acceptStandardJsonOnly", true);
        using var standard = System.Text.Json.JsonDocument.Parse((await Broker.InvokeAsync(RequestCode.GetTopicStatsInfo, fields)).Body);
        Assert.Single(standard.RootElement.GetProperty("offsetTable").EnumerateObject());
    }

    [Fact]
    public async Task The_runtime_info_has_what_clusterList_reads()
    {
        await Broker.SentAsync("orders", "x");
        await Broker.PulledAsync("orders");
        var info = KvTable.Decode((await Broker.InvokeAsync(RequestCode.GetBrokerRuntimeInfo)).Body.Span).Table;
        string[] read =
        [
            "brokerVersionDesc",
            "putTps",
            "getTransferedTps",
            "sendThreadPoolQueueHeadWaitTimeMills",
            "pullThreadPoolQueueHeadWaitTimeMills",
            "queryThreadPoolQueueHeadWaitTimeMills",
            "sendThreadPoolQueueSize",
            "pullThreadPoolQueueSize",
            "queryThreadPoolQueueSize",
            "pageCacheLockTimeMills",
            "earliestMessageTimeStamp",
            "commitLogDiskRatio",
            "msgPutTotalYesterdayMorning",
            "msgPutTotalTodayMorning",
            "msgGetTotalYesterdayMorning",
            "msgGetTotalTodayMorning",
            "msgPutTotalTodayNow",
            "msgGetTotalTodayNow",
            "bootTimestamp",
            "runtime",
            "putMessageAverageSize",
            "consumeQueueDiskRatio",
            "dispatchMaxBuffer",
            "getMessageEntireTimeMax",
            "putLatency99",
            "putLatency999",
            // 5.x's clusterList and exportMetrics read these besides.
            "brokerActive", "getTransferredTps", "ackThreadPoolQueueSize", "ackThreadPoolQueueHeadWaitTimeMills",
            "timerReadBehind", "timerOffsetBehind", "timerCongestNum", "timerEnqueueTps", "timerDequeueTps",
        ];
        foreach (var key in read) Assert.True(info.ContainsKey(key), key);
        Assert.Equal(3, info["putTps"].Split(' ').Length);
        Assert.Equal(13, info["putMessageDistributeTime"].Split(' ', StringSplitOptions.RemoveEmptyEntries).Length);
        Assert.Equal(
            1,
            info["putMessageDistributeTime"]
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Sum(static range =>
                    int.Parse(
                        range[(range.IndexOf(':', StringComparison.Ordinal) + 1)..],
                        System.Globalization.CultureInfo.InvariantCulture
                    )
                )
        );
        Assert.Equal(("1", "true", "0"), (info["msgPutTotalTodayNow"], info["brokerActive"], info["timerCongestNum"]));
    }

    [Fact]
    public void The_times_of_puts_are_told_by_range_and_share()
    {
        var times = new PutTimes();
        Assert.Equal((0, 0), (times.Maximum, times.Within(0.99)));
        for (var i = 0; i < 98; i++) times.Add(TimeSpan.FromMilliseconds(0.4));
        times.Add(TimeSpan.FromMilliseconds(120));
        times.Add(TimeSpan.FromSeconds(20));
        Assert.Equal((20_000, 120, 20_000), (times.Maximum, times.Within(0.99), times.Within(0.999)));
        Assert.Equal(
            "[<=0ms]:98 [0~10ms]:0 [10~50ms]:0 [50~100ms]:0 [100~200ms]:1 [200~500ms]:0 [500ms~1s]:0 [1~2s]:0 [2~3s]:0 [3~4s]:0 [4~5s]:0 "
                + "[5~10s]:0 [10s~]:1 ",
            times.ToString());
    }

    [Fact]
    public void Totals_are_told_by_day()
    {
        var counters = new BrokerCounters(new BrokerStats("c", new ManualTimeProvider()));
        var day = new DateOnly(2024, 1, 1);
        counters.TakeSample(0, day);
        counters.Put("t", 5, 50);
        counters.TakeSample(1000, day);
        Assert.Equal((0, 0), (counters.CountsAtMidnight.Yesterday.Put, counters.CountsAtMidnight.Today.Put));
        counters.TakeSample(2000, day.AddDays(1));
        counters.Put("t", 2, 20);
        counters.TakeSample(3000, day.AddDays(2));
        counters.TakeSample(4000, day.AddDays(2));
        Assert.Equal((5, 7), (counters.CountsAtMidnight.Yesterday.Put, counters.CountsAtMidnight.Today.Put));
    }

    [Fact]
    public async Task Several_groups_are_created_at_once_or_none_is()
    {
        var good = """{"groupConfigList":[{"groupName":"a","retryMaxTimes":3},{"groupName":"b","consumeEnable":false}]}""";
        Assert.Equal(0, (await PutAsync(good)).Code);
        Assert.Equal((3, false), (Broker.Node.Tables.Groups.Peek("a")!.RetryMaxTimes, Broker.Node.Tables.Groups.Peek("b")!.ConsumeEnable));
        Assert.Equal(
            ResponseCode.SystemError,
            (await PutAsync("""{"groupConfigList":[{"groupName":"c"},{"groupName":"no blanks"}]}""")).Code
        );
        Assert.Equal(ResponseCode.SystemError, (await PutAsync("nonsense")).Code);
        Assert.Null(Broker.Node.Tables.Groups.Peek("c"));

        Task<RemotingCommand> PutAsync(string body) =>
            Broker.InvokeAsync(RequestCode.UpdateAndCreateSubscriptiongroupList, null, System.Text.Encoding.UTF8.GetBytes(body));
    }

    private static async Task<TopicConfig?> ReadAsync(TestBroker broker, string topic)
    {
        var response = await broker.InvokeAsync(RequestCode.GetTopicConfig, new TopicRequestHeader(topic));
        return response.Code == ResponseCode.TopicNotExist ? null : TopicConfig.Decode(response.Body.Span);
    }

    private static async Task<TopicConfigAndVersion> TableAsync(TestBroker broker) =>
        TopicConfigAndVersion.Decode((await broker.InvokeAsync(RequestCode.GetAllTopicConfig)).Body.Span);

    private static Task<RemotingCommand> ListAsync(TestBroker broker, params string[] names)
    {
        var topics = string.Join(
            ',',
            names
                .Select(static name => new TopicConfig { TopicName = name })
                .Select(static t => System.Text.Encoding.UTF8.GetString(t.Encode()))
        );
        return broker.InvokeAsync(
            RequestCode.UpdateAndCreateTopicList,
            null,
            System.Text.Encoding.UTF8.GetBytes("{\"topicConfigList\":[" + topics + "]}")
        );
    }
}
